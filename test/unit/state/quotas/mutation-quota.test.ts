/** Mutation quotas: the token buckets of clients and their throttle times. */

import { describe, expect, it } from "vitest";
import {
  MutationQuotas,
  QuotaUsage,
  UNLIMITED,
} from "../../../../src/state/quotas/mutation-quota.ts";
import { collectGarbage } from "../../../support/garbage.ts";
import { clusterState } from "../cluster-state.ts";
import { record, type StateUnderTest } from "../records.ts";

const SETTINGS = { windowNum: 11, windowSizeMs: 1000 };
const ALICE = { user: "alice", clientId: "app" };
const NOW_MS = 1_700_000_000_000;

function setRate(state: StateUnderTest, user: string | null, rate: number | null): void {
  const entity = [{ entityType: "user", entityName: user }];
  const data = { entity, key: "controller_mutation_rate", value: rate ?? 0, remove: rate === null };
  state.apply(record("clientQuota", data));
}

/** One partition per second for every user, so that a bucket holds eleven tokens. */
function everybodyHasOne(): StateUnderTest {
  const state = clusterState([]);
  setRate(state, null, 1);
  return state;
}

/** The heap in use after a garbage collection. */
function heapBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

/**
 * Returns the quota of a request `afterMs` after the start of the test. Each accepted topic is
 * charged at once.
 */
function asking(quotas: MutationQuotas, state = everybodyHasOne(), strict = true) {
  return (afterMs = 0, client = ALICE) => {
    const quota = quotas.of(client, state.view(), { strict, nowMs: NOW_MS + afterMs });
    const usage = new QuotaUsage(quota);
    return {
      quota,
      accepts(partitions: number): boolean {
        const isAccepted = usage.accepts(partitions);
        if (isAccepted) quotas.charge(quota, { partitions });
        return isAccepted;
      },
      get throttleTimeMs(): number {
        return usage.throttleTimeMs;
      },
    };
  };
}

describe("strict mutation quota", () => {
  it("a strict mutation quota accepts the topic that overdraws the bucket and refuses later ones", () => {
    const quota = asking(new MutationQuotas(SETTINGS))();
    expect([5, 7, 1, 1].map((partitions) => quota.accepts(partitions))).toEqual([
      true,
      true,
      false,
      false,
    ]);
    expect(quota.throttleTimeMs).toBe(1000);
  });

  it("a strict mutation quota returns no throttle time when nothing was refused", () => {
    const quota = asking(new MutationQuotas(SETTINGS))();
    expect(quota.accepts(100)).toBe(true);
    expect(quota.throttleTimeMs).toBe(0);
  });

  it("a strict mutation quota accepts changes again after the bucket is refilled", () => {
    const of = asking(new MutationQuotas(SETTINGS));
    of().accepts(13);
    expect(of(1999).accepts(1)).toBe(false);
    expect(of(2000).accepts(1)).toBe(true);
    expect(of(2000).accepts(1)).toBe(false);
  });

  it("a strict mutation quota takes no tokens for refused changes", () => {
    const of = asking(new MutationQuotas(SETTINGS));
    of().accepts(12);
    for (let i = 0; i < 5; i++) of(500).accepts(1);
    expect(of(1000).accepts(1)).toBe(true);
  });
});

describe("permissive mutation quota", () => {
  it("a permissive mutation quota accepts everything and returns the time until the bucket is refilled", () => {
    const quota = asking(new MutationQuotas(SETTINGS), everybodyHasOne(), false)();
    expect(quota.accepts(11)).toBe(true);
    expect(quota.throttleTimeMs).toBe(0);
    expect(quota.accepts(3)).toBe(true);
    expect(quota.throttleTimeMs).toBe(3000);
    expect(quota.accepts(1)).toBe(true);
    expect(quota.throttleTimeMs).toBe(4000);
  });

  it("the throttle time of a mutation quota is rounded to milliseconds and fits into the response", () => {
    const state = clusterState([]);
    setRate(state, null, 0.0003);
    const quota = asking(new MutationQuotas(SETTINGS), state, false)();
    quota.accepts(1);
    expect(quota.throttleTimeMs).toBe(Math.round(((1 - 0.0033) / 0.0003) * 1000));
    quota.accepts(1_000_000);
    expect(quota.throttleTimeMs).toBe(2 ** 31 - 1);
  });
});

describe("mutation quota buckets", () => {
  it("a mutation quota bucket keeps its tokens until the usage of a decision is charged", () => {
    const quotas = new MutationQuotas(SETTINGS);
    const of = asking(quotas);
    const { quota } = of();
    const usage = new QuotaUsage(quota);
    usage.accepts(4);
    expect(of().quota.tokens).toBe(11);
    quotas.charge(quota, usage);
    expect(of().quota.tokens).toBe(7);
  });

  it("a mutation quota bucket holds at most the tokens of its windows", () => {
    const of = asking(new MutationQuotas({ windowNum: 3, windowSizeMs: 2000 }));
    of().accepts(1);
    const quota = of(3_600_000);
    expect([quota.accepts(6), quota.accepts(1), quota.accepts(1)]).toEqual([true, true, false]);
    expect(quota.throttleTimeMs).toBe(1000);
  });

  it("each client has its own mutation quota bucket", () => {
    const of = asking(new MutationQuotas(SETTINGS));
    of().accepts(20);
    expect(of(0, { user: "bob", clientId: "app" }).accepts(1)).toBe(true);
    expect(of(0, { user: "alice", clientId: "other" }).accepts(1)).toBe(false);
  });

  it("a clock that goes backwards does not empty a mutation quota bucket", () => {
    const of = asking(new MutationQuotas(SETTINGS));
    of(60_000).accepts(5);
    expect([of().accepts(6), of().accepts(1), of().accepts(1)]).toEqual([true, true, false]);
  });

  it("the least recently used mutation quota bucket is evicted and starts full again", () => {
    const quotas = new MutationQuotas(SETTINGS, { maxBuckets: 2 });
    const of = asking(quotas);
    const clients = ["alice", "bob"].map((user) => ({ user, clientId: "app" }));
    for (const client of clients) of(0, client).accepts(20);
    expect(of(1, ALICE).accepts(1)).toBe(false);
    of(2, { user: "carol", clientId: "app" }).accepts(20);
    expect(quotas.size).toBe(2);
    expect(of(3, ALICE).accepts(1)).toBe(false);
    expect(of(3, { user: "bob", clientId: "app" }).accepts(1)).toBe(true);
  });

  it("a mutation quota bucket takes the same memory whatever the length of the client id", () => {
    const entity = [{ entityType: "client-id", entityName: null }];
    const data = { entity, key: "controller_mutation_rate", value: 1, remove: false };
    const clientsOnly = clusterState([]);
    clientsOnly.apply(record("clientQuota", data));
    const quotas = new MutationQuotas(SETTINGS);
    const of = asking(quotas, clientsOnly);
    const before = heapBytes();
    for (let i = 0; i < 500; i++) of(0, { user: "alice", clientId: `${i}`.padEnd(32_000, "x") });
    expect(quotas.size).toBe(500);
    expect(heapBytes() - before).toBeLessThan(4_000_000);
  });
});

describe("changes of mutation quotas", () => {
  it("a changed mutation quota applies at once, also to the tokens in the bucket", () => {
    const state = everybodyHasOne();
    const of = asking(new MutationQuotas(SETTINGS), state);
    of().accepts(21);
    setRate(state, null, 100);
    expect(of(99).accepts(1)).toBe(false);
    expect(of(101).accepts(1)).toBe(true);
  });

  it("a client whose mutation quota was removed is unlimited", () => {
    const state = everybodyHasOne();
    const of = asking(new MutationQuotas(SETTINGS), state);
    of().accepts(21);
    setRate(state, null, null);
    const request = of();
    expect(request.quota).toBe(UNLIMITED);
    expect([request.accepts(1_000_000), request.throttleTimeMs]).toEqual([true, 0]);
  });
});

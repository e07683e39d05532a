/**
 * Decisions and reads count the work that grows with the cluster or the request, and can pause in
 * it.
 */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../src/base/error-code.ts";
import { Prng } from "../../../src/base/prng.ts";
import { mapSteps } from "../../../src/base/steps.ts";
import { DEFAULT_UNITS } from "../../../src/base/work-budget.ts";
import { GATEWAY } from "../../../src/controller/requests/authorization/callers.ts";
import { configReads } from "../../../src/controller/requests/reads/queries/read-configs.ts";
import type { ReadContext } from "../../../src/controller/requests/reads/queries/read-entry.ts";
import { decideIncrementalAlterConfigs } from "../../../src/state/configs/decide-incremental-alter-configs.ts";
import { decideAlterUserScramCredentials } from "../../../src/state/credentials/decide-alter-user-scram-credentials.ts";
import { decideRemoveExpiredTokens } from "../../../src/state/credentials/decide-token-expiry.ts";
import { TokenHmacs } from "../../../src/state/credentials/token-hmacs.ts";
import { removeTokenRecord } from "../../../src/state/credentials/token-rules.ts";
import { decideUpdateFeatures } from "../../../src/state/features/decide-update-features.ts";
import { ELR_FEATURE } from "../../../src/state/features/features.ts";
import { exceedsSize } from "../../../src/state/model/text-size.ts";
import { ALL_NAMES } from "../../../src/state/model/topic-name.ts";
import { decideElectLeaders } from "../../../src/state/partitions/decide-elect-leaders.ts";
import { listPartitionReassignments } from "../../../src/state/partitions/list-partition-reassignments.ts";
import { decideCreatePartitions } from "../../../src/state/topics/decide-create-partitions.ts";
import { decideCreateTopics } from "../../../src/state/topics/decide-create-topics.ts";
import { addTopic, clusterState, uuid } from "./cluster-state.ts";
import { countedWork } from "./counted-work.ts";
import { NOW_MS, stateWithTokens, token } from "./credentials/delegation-tokens.ts";
import { record } from "./records.ts";

const { POLICY_VIOLATION, NONE } = ErrorCode;
const SHORT_STEP = DEFAULT_UNITS / 4;
const allowed = () => true;
const many = <T>(length: number, create: (i: number) => T): T[] =>
  Array.from({ length }, (_, i) => create(i));

/**
 * `units` pay for `count` items. Below `min` for each, work goes uncounted; above `max`, requests
 * pause without need.
 */
function expectUnitsEach(units: number, count: number, bounds: { min: number; max: number }): void {
  expect(units / count).toBeGreaterThanOrEqual(bounds.min);
  expect(units / count).toBeLessThanOrEqual(bounds.max);
}

describe("topics in a cluster of 128 brokers", () => {
  const brokers = many(128, (id) => ({ id }));
  const state = clusterState(brokers);
  const prng = Prng.fromNumber(1);
  const permissions = { mayCreate: allowed, mayDescribeConfigs: allowed, mayAlter: allowed };
  const context = {
    prng,
    permissions,
    version: 7,
    defaults: { partitions: 1, replicationFactor: 1 },
  };

  function create(count: number, numPartitions: number, replicationFactor: number, within = state) {
    const topics = many(count, (i) => ({
      name: `t${i}`,
      numPartitions,
      replicationFactor,
      assignments: [],
      configs: [],
    }));
    const request = { topics, timeoutMs: 0, validateOnly: false };
    return countedWork(within, (view) => decideCreateTopics(request, view, context));
  }

  it("CreateTopics counts the brokers that it inspects for each topic", () => {
    const extra = (within: typeof state) =>
      create(200, 1, 1, within).units - create(100, 1, 1, within).units;
    expectUnitsEach(extra(state) - extra(clusterState([{ id: 1 }])), 100, { min: 2, max: 16 });
  });

  it("CreatePartitions can pause between topics that it refuses", () => {
    const within = clusterState([{ id: 1 }]);
    const names = many(250, (i) => `t${i}`);
    const assigned = many(127, () => ({ replicas: [1] }));
    for (const [i, name] of names.entries())
      addTopic(within, { name, topicId: uuid(i + 1) }, ...assigned);
    const topics = names.map((name) => ({ name, count: 128, assignments: [] }));
    const { result, longestStep } = countedWork(within, (view) =>
      decideCreatePartitions({ topics, timeoutMs: 0, validateOnly: false }, view, context),
    );
    expect(result.records).toEqual([]);
    expect(longestStep).toBeLessThan(SHORT_STEP / 4);
  });
});

describe("a topic with 5,000 partitions whose leaders are not the preferred ones", () => {
  const state = clusterState([{ id: 1 }, { id: 2 }]);
  addTopic(
    state,
    { name: "large", topicId: uuid(1) },
    ...many(5000, () => ({ replicas: [1, 2], leader: 2 })),
  );

  it("an unclean election for all topics reads none of its partitions", () => {
    const request = { electionType: 1, topicPartitions: null, timeoutMs: 0 };
    const { result, units } = countedWork(state, (view) =>
      decideElectLeaders(request, view, { version: 2 }),
    );
    expect(result.response.replicaElectionResults).toEqual([
      { topic: "large", partitionResult: [] },
    ]);
    expect(units).toBeLessThan(50);
  });

  it("ListPartitionReassignments can pause among the partitions of one topic", () => {
    const request = {
      topics: [{ name: "large", partitionIndexes: many(5000, (i) => i) }],
      timeoutMs: 0,
    };
    const { result, longestStep } = countedWork(state, (view) =>
      listPartitionReassignments(request, view),
    );
    expect(result.topics).toEqual([]);
    expect(longestStep).toBeLessThan(100);
  });
});

describe("a default of all brokers with 10,000 configs", () => {
  const state = clusterState([]);
  const shared = { resourceType: 4, resourceName: "" };
  state.apply(...many(10_000, (i) => record("config", { ...shared, name: `c${i}`, value: "" })));

  function alter(resource: typeof shared, name: string, value: string) {
    const resources = [{ ...resource, configs: [{ name, configOperation: 0, value }] }];
    const context = { permissions: { authorize: allowed }, forwarded: false };
    return countedWork(state, (view) =>
      decideIncrementalAlterConfigs({ resources, validateOnly: false }, view, context),
    );
  }

  it("a further config is refused, and an existing one can be changed", () => {
    const errorOf = (name: string) =>
      alter(shared, name, "1").result.response.responses?.[0]?.errorCode;
    expect([errorOf("further"), errorOf("c1")]).toEqual([POLICY_VIOLATION, NONE]);
  });

  it("UpdateFeatures can pause while it searches them for min.insync.replicas", () => {
    const featureUpdates = [
      { feature: ELR_FEATURE, maxVersionLevel: 1, upgradeType: 1, allowDowngrade: false },
    ];
    const request = { featureUpdates, validateOnly: false, timeoutMs: 0 };
    const context = {
      version: 2,
      controllerId: 1,
      voterIds: [],
      quorumUpgradeProblem: null,
      minInsyncReplicas: "1",
    };
    const { result, longestStep } = countedWork(state, (view) =>
      decideUpdateFeatures(request, view, context),
    );
    expect(result.records.map(({ type }) => type)).toEqual(["config", "featureLevel"]);
    expect(longestStep).toBeLessThan(SHORT_STEP);
  });

  it("the validation of a config counts the length of its value", () => {
    const unitsOf = (value: string) =>
      alter({ resourceType: 16, resourceName: "s" }, "metrics", value).units;
    expectUnitsEach(unitsOf("m".repeat(32_000)) - unitsOf("m"), 32, { min: 16, max: 128 });
  });
});

describe("credentials", () => {
  const idOf = (i: number) => `token-${String(i).padStart(4, "0")}`;
  const state = stateWithTokens(
    ...many(1500, (i) =>
      token({ tokenId: idOf(i), ...(i === 1499 && { expirationTimestampMs: BigInt(NOW_MS - 1) }) }),
    ),
  );

  it("the search for an unknown HMAC can pause among the delegation tokens", () => {
    const hmacs = new TokenHmacs("secret");
    const load = () => countedWork(state, (view) => hmacs.loadingFor(hmacs.of(idOf(7)), view));
    expect(load().longestStep).toBeLessThan(SHORT_STEP);
    expect(load().units).toBe(1);
  });

  it("one step of the removal of expired tokens reads 1,000 tokens, and the next one continues there", () => {
    const first = decideRemoveExpiredTokens(state.view(), NOW_MS);
    expect(first).toEqual({ records: [], atomic: false, again: true, afterId: idOf(999) });
    const second = decideRemoveExpiredTokens(state.view(), NOW_MS, first?.afterId);
    expect(second).toEqual({
      records: [removeTokenRecord(idOf(1499))],
      atomic: false,
      again: false,
    });
  });

  it("AlterUserScramCredentials counts the derivation of the keys", () => {
    const secret = {
      mechanism: 2,
      iterations: 4096,
      salt: Uint8Array.of(1),
      saltedPassword: new Uint8Array(64),
    };
    const unitsOf = (count: number) => {
      const upsertions = many(count, (i) => ({ name: `user-${i}`, ...secret }));
      return countedWork(state, (view) =>
        decideAlterUserScramCredentials({ deletions: [], upsertions }, view),
      ).units;
    };
    expectUnitsEach(unitsOf(11) - unitsOf(1), 10, { min: 5, max: 32 });
  });
});

describe("lists that repeat the defaults of all brokers", () => {
  const shared = { resourceType: 4, resourceName: "" };
  const page = { after: null, limit: 100 };

  it("a page of the configs of all brokers ends after 6,000 configs", () => {
    const state = clusterState(many(8, (id) => ({ id })));
    state.apply(...many(1000, (i) => record("config", { ...shared, name: `c${i}`, value: "" })));
    const read = (after: string | null) =>
      countedWork(state, (view) =>
        configReads["all-broker-configs"].run(
          view,
          { page: { ...page, after } },
          {} as ReadContext,
        ),
      ).result;
    const brokers = many(8, (brokerId) => ({ brokerId }));
    expect(read(null)).toMatchObject({ brokers: brokers.slice(0, 6), next: "[5]" });
    expect(read("[5]")).toMatchObject({ brokers: brokers.slice(6), next: null });
  });

  it("a long default counts for each topic of a page", () => {
    const state = clusterState([{ id: 1 }]);
    const value = "1".padEnd(32_000, "\u0001");
    state.apply(record("config", { ...shared, name: "log.retention.ms", value }));
    for (let i = 0; i < 8; i++)
      addTopic(state, { name: `t${i}`, topicId: uuid(100 + i) }, { replicas: [1] });
    const allowedNames = { of: () => mapSteps([ALL_NAMES], (range) => range) };
    const context = { caller: GATEWAY, allowedNames } as unknown as ReadContext;
    const { result } = countedWork(state, (view) =>
      configReads["all-topic-configs"].run(view, { page }, context),
    );
    expect(result).toMatchObject({ next: '["t5"]' });
  });
});

it("the size of a result counts each repetition of a text, and stops at the limit", () => {
  const texts = Array(1000).fill("x".repeat(992));
  expect([exceedsSize(texts, 1_000_008), exceedsSize(texts, 1_000_007)]).toEqual([false, true]);
  expect(exceedsSize(Array(1e6).fill(texts), 1_000_000)).toBe(true);
});

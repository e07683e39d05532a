/** A copy must not stop the producers of a partition whose original replicas are in sync. */

import { beforeEach, describe, expect, test } from "vitest";
import {
  COPIED,
  COPY,
  change,
  clusterMinimum,
  MinimumHistory,
  minimum,
  SHRINK,
} from "../../min-isr/minimum-histories.ts";
import { GRACE_MS } from "../../world/grace.ts";
import { broken } from "../histories.ts";
import { CopiesSpareProducers } from "./copies-spare-producers.ts";

const REFUSES = "orders-0 refuses acks=all with ISR 1, adding 2 and the minimum 2";
const RECOVER = change(1, { isr: [1, 2], eligibleLeaderReplicas: [] });
const found = (fact: string) => ["copies-spare-producers", fact];

let invariant: CopiesSpareProducers;
let history: MinimumHistory;

beforeEach(() => {
  invariant = new CopiesSpareProducers();
  history = new MinimumHistory(invariant);
});

describe("accepted histories", () => {
  function expectLasting(): void {
    history.spendGrace();
    history.work();
    invariant.onQuiet(history.atMs);
  }

  test("a hold precedes the copy, and ends after it", () => {
    history.commit(minimum("01"), COPY);
    expectLasting();
    history.commit(COPIED);
    history.commit(minimum(null));
  });

  test("a topic with its own value is not held", () => {
    history.commit(minimum("2"));
    history.commit(COPY);
    expectLasting();
  });

  test("a topic with a short partition is not held", () => {
    history.commit(SHRINK);
    history.commit(COPY);
    expectLasting();
  });

  test("a hold ends when a partition becomes short, and returns soon after it has recovered", () => {
    history.commit(minimum("01"), COPY);
    history.commit(change(1, { isr: [1] }));
    history.commit(minimum(null));
    history.commit(RECOVER);
    history.spendGrace();
    history.commit(minimum("01"));
    expectLasting();
  });

  test("a partition that has its minimum without the copy needs no hold", () => {
    history.commit(change(1, { replicas: [1, 2, 3], addingReplicas: [3] }));
    expectLasting();
  });

  test("a new leader gets a new grace", () => {
    history.commit(SHRINK, COPY);
    history.commit(RECOVER);
    history.spendGrace();
    history.epoch += 1;
    history.spendGrace();
  });

  test("a leader that was paused keeps its grace", () => {
    history.commit(SHRINK, COPY);
    history.commit(RECOVER);
    history.atMs += 10 * GRACE_MS;
    history.work();
  });
});

describe("reported histories", () => {
  test.each([
    ["without a hold", [COPY]],
    ["before its hold", [COPY, minimum("01")]],
  ])("a copy starts %s", (_, records) => {
    expect(broken(() => history.commit(...records))).toEqual(
      found(`${REFUSES}, when a copy starts at offset 1`),
    );
  });

  test("two replicas get a third without a hold, although the minimum is 3", () => {
    history.commit(clusterMinimum("3"));
    const raise = change(1, { replicas: [1, 2, 3], addingReplicas: [3] });
    expect(broken(() => history.commit(raise))).toEqual(
      found(
        "orders-1 refuses acks=all with ISR 1,2, adding 3 and the minimum 3, when a copy starts at offset 2",
      ),
    );
  });

  test("an offline partition is no reason to go without a hold", () => {
    history.commit(change(1, { isr: [], eligibleLeaderReplicas: [1, 2], leader: -1 }));
    expect(broken(() => history.commit(COPY))).toEqual(
      found(`${REFUSES}, when a copy starts at offset 2`),
    );
  });

  test("a hold ends during the copy", () => {
    history.commit(minimum("01"), COPY);
    expect(broken(() => history.commit(minimum(null)))).toEqual(
      found(`${REFUSES}, when its hold changes at offset 2`),
    );
  });

  test("a hold does not return after the short partition has recovered", () => {
    history.commit(SHRINK, COPY);
    history.commit(RECOVER);
    history.spendGrace();
    expect(broken(() => history.work())).toEqual(found(`${REFUSES}, and still does at offset 15`));
  });

  test("an idle cluster stays without the hold that a higher minimum needs", () => {
    history.commit(clusterMinimum("1"), COPY);
    history.commit(clusterMinimum("2"));
    invariant.onQuiet(GRACE_MS);
    expect(broken(() => invariant.onQuiet(GRACE_MS + 1))).toEqual(
      found(`${REFUSES}, and still does after the faults`),
    );
  });
});

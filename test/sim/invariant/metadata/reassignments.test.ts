/**
 * A reassignment must keep all replicas until it completes or is cancelled, and nothing else may
 * change them.
 */

import { beforeEach, describe, expect, test } from "vitest";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { broken, committed, record, TOPIC_A } from "../histories.ts";
import { Reassignments } from "./reassignments.ts";

let invariant: Reassignments;
let offset: number;

/** A partition with replicas 1 and 2, both in the ISR. */
beforeEach(() => {
  invariant = new Reassignments();
  offset = 0;
  commit(record("partition", { topicId: TOPIC_A, partitionId: 0, replicas: [1, 2], isr: [1, 2] }));
});

function commit(...records: readonly NewRecord[]): void {
  invariant.onCommitted(committed(records, { baseOffset: offset }));
  offset += records.length;
}

type Data = Extract<NewRecord, { type: "partitionChange" }>["data"];

function change(data: Data): NewRecord {
  return record("partitionChange", { topicId: TOPIC_A, partitionId: 0, ...data });
}

/** A reassignment to 3 and 4. */
const BEGIN = change({
  replicas: [3, 4, 1, 2],
  addingReplicas: [3, 4],
  removingReplicas: [1, 2],
});
const OVER: Data = { addingReplicas: [], removingReplicas: [] };

const ENDED =
  "the replicas or the reassignment changed, but it was neither completed nor cancelled";

function problem(...records: readonly NewRecord[]): string | undefined {
  const [invariantName, fact] = broken(() => commit(...records));
  expect(invariantName).toBe("reassignments");
  return /offset \d+: (.*); before/.exec(fact)?.[1];
}

describe("accepted reassignments", () => {
  test("a reassignment may complete with all new replicas in the ISR", () => {
    commit(BEGIN, change({ isr: [1, 2, 3] }));
    commit(change({ ...OVER, replicas: [3, 4], isr: [3, 4] }));
  });

  test("an unclean election may follow the completion in the same record, but cannot replace it", () => {
    commit(change({ replicas: [3, 1, 2], addingReplicas: [3], removingReplicas: [2] }));
    const election = change({ ...OVER, replicas: [3, 1], isr: [1], leader: 1 });
    commit(change({ isr: [2] }));
    expect(problem(election)).toBe(ENDED);
    commit(change({ isr: [3], leader: 3 }), election);
  });

  test("with unclean elections enabled, one may replace the ISR that completes a reassignment", () => {
    const name = "unclean.leader.election.enable";
    commit(record("config", { resourceType: 4, resourceName: "", name, value: "true" }));
    commit(change({ replicas: [3, 1, 2], isr: [2], addingReplicas: [3], removingReplicas: [2] }));
    commit(change({ ...OVER, replicas: [3, 1], isr: [1], leader: 1 }));
  });

  test("a reassignment may be cancelled", () => {
    commit(BEGIN, change({ ...OVER, replicas: [1, 2] }));
  });

  test("the target of a reassignment may change while it is in progress", () => {
    commit(BEGIN);
    commit(
      change({ replicas: [5, 3, 4, 1, 2], addingReplicas: [5], removingReplicas: [1, 2, 3, 4] }),
    );
  });

  test("a reassignment that only removes replicas may complete at once", () => {
    commit(change({ replicas: [2], isr: [2] }));
  });

  test("a reassignment may only change the order of the replicas", () => {
    commit(change({ replicas: [2, 1] }));
  });
});

describe("reported reassignments", () => {
  test("a reassignment that completes before all new replicas are in the ISR is reported", () => {
    commit(BEGIN);
    expect(problem(change({ ...OVER, replicas: [3, 4], isr: [3] }))).toBe(ENDED);
  });

  test("a reassignment that completes with an empty ISR is reported", () => {
    expect(problem(change({ replicas: [2], isr: [] }))).toBe(ENDED);
  });

  test("a reassignment that removes more replicas than it adds and leaves one outside of the ISR is reported", () => {
    commit(
      record("partition", { topicId: TOPIC_A, partitionId: 0, replicas: [1, 2, 3], isr: [1, 2] }),
    );
    commit(change({ isr: [2] }));
    expect(problem(change({ replicas: [2, 3] }))).toBe(ENDED);
  });

  test("a reassignment that removes a replica before it completes is reported", () => {
    commit(BEGIN);
    expect(problem(change({ replicas: [3, 4, 1], removingReplicas: [1] }))).toBe(
      "a replica is removed before the reassignment is complete",
    );
  });

  test("a cancelled reassignment that keeps an added replica is reported", () => {
    commit(BEGIN);
    expect(problem(change({ ...OVER, replicas: [1, 2, 3] }))).toBe(ENDED);
  });

  test("a reassignment that ends without any change is reported", () => {
    commit(BEGIN);
    expect(problem(change(OVER))).toBe(ENDED);
  });

  test("an adding replica that is not among the replicas is reported", () => {
    expect(problem(change({ addingReplicas: [3] }))).toBe(
      "an adding or removing replica is not among the replicas",
    );
  });

  test("a partition without replicas is reported", () => {
    expect(problem(change({ replicas: [] }))).toBe("no replica is left");
  });
});

test("partitions of a deleted topic are not checked", () => {
  commit(record("removeTopic", { topicId: TOPIC_A }));
  commit(change({ replicas: [] }));
});

test("a broker without a replica may lead only while an operator's election is in flight", () => {
  invariant.onUncleanElectionRequested({ id: 1, partitions: null });
  commit(change({ replicas: [3, 1], isr: [3], leader: 3 }));
  invariant.onUncleanElectionDone(1);
  expect(problem(change({ replicas: [4, 1], isr: [4], leader: 4 }))).toBe(ENDED);
});

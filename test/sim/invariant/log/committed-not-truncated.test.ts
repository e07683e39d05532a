/**
 * A controller must not truncate committed batches, also when it does not know that they are
 * committed.
 */

import { beforeEach, expect, test } from "vitest";
import { broken, committedOf, logOf, truncated, view } from "../histories.ts";
import { CommittedNotTruncated } from "./committed-not-truncated.ts";

const LEADER_LOG = logOf(1, 1, 2);

let invariant: CommittedNotTruncated;

beforeEach(() => {
  invariant = new CommittedNotTruncated();
});

/** Leader 2 commits its whole log in epoch 2. */
function commitAll(): void {
  const leader = view({ id: 2, role: "leader", epoch: 2, log: LEADER_LOG, highWatermark: 3 });
  for (const offset of [0, 1, 2]) invariant.onCommitted(committedOf(LEADER_LOG, offset), leader);
}

test("a truncation at or above the high watermark is accepted", () => {
  invariant.onReplica(view({ highWatermark: 2, log: logOf(1, 1, 1) }));
  invariant.onReplica(view({ highWatermark: 2, log: logOf(1, 1), changes: [truncated(2)] }));
});

test("a truncation below the high watermark is reported", () => {
  invariant.onReplica(view({ highWatermark: 2, log: logOf(1, 1, 1) }));
  const after = view({ highWatermark: 2, log: logOf(1), changes: [truncated(1)] });
  expect(broken(() => invariant.onReplica(after))).toEqual([
    "committed-not-truncated",
    "1 truncates its log to 1, below its high watermark 2",
  ]);
});

test("a restart that has lost the end of the log is accepted", () => {
  commitAll();
  invariant.onReplica(view({ highWatermark: 3, epoch: 2, log: logOf(1, 1, 2) }));
  invariant.onReplica(view({ instance: 2, epoch: 2, log: logOf(1, 1) }));
  invariant.onReplica(view({ instance: 2, epoch: 2, log: logOf(1, 1, 2) }));
});

test("a truncation of batches that others committed in the same epoch is reported, also after a restart", () => {
  commitAll();
  invariant.onReplica(view({ highWatermark: 3, epoch: 2, log: logOf(1, 1, 2) }));
  invariant.onReplica(view({ instance: 2, highWatermark: -1, epoch: 2, log: logOf(1, 1, 2) }));
  const changes = [truncated(1)];
  const after = view({ instance: 2, highWatermark: -1, epoch: 2, log: logOf(1), changes });
  expect(broken(() => invariant.onReplica(after))).toEqual([
    "committed-not-truncated",
    "1 truncates its log to 1 in epoch 2, which was committed in epoch 2",
  ]);
});

test("a truncation of a diverging log tail is accepted", () => {
  commitAll();
  invariant.onReplica(view({ epoch: 2, log: logOf(1, 1, 1) }));
  invariant.onReplica(view({ epoch: 2, log: logOf(1, 1), changes: [truncated(2)] }));
  invariant.onReplica(view({ epoch: 2, log: logOf(1, 1, 2) }));
});

test("a follower of an older epoch may truncate batches that a newer epoch has committed", () => {
  commitAll();
  invariant.onReplica(view({ epoch: 1, log: logOf(1, 1, 2) }));
  invariant.onReplica(view({ epoch: 1, log: logOf(1, 1), changes: [truncated(2)] }));
});

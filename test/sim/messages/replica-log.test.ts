/** A simulated follower truncates its log by leader epochs, as Kafka's does. */

import { expect, test } from "vitest";
import { ReplicaLog } from "./replica-log.ts";

function logOf(leaderEpochs: readonly number[]): ReplicaLog {
  const log = new ReplicaLog("directory");
  for (const leaderEpoch of leaderEpochs) log.append(leaderEpoch);
  return log;
}

test.each([
  { follower: [0, 0], leader: [0, 0, 1], kept: 2 },
  { follower: [0, 0, 0], leader: [0, 1, 1], kept: 1 },
  { follower: [0, 0], leader: [], kept: 0 },
  { follower: [1, 1], leader: [2, 2, 2], kept: 0 },
  // KIP-279: the leader does not know the last epoch of the follower.
  { follower: [0, 2, 2], leader: [0, 0, 1, 3], kept: 1 },
])(
  "a follower with the epochs $follower keeps $kept messages under a leader with $leader",
  ({ follower, leader, kept }) => {
    const log = logOf(follower);
    const removed = log.truncateTo(logOf(leader));
    expect([log.endOffset, removed.length]).toEqual([kept, follower.length - kept]);
  },
);

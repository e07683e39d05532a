/** A controller must act in its stored epoch and must never return to an older one. */

import { beforeEach, expect, test } from "vitest";
import { appended, broken, logOf, view } from "../histories.ts";
import { EpochMonotonic } from "./epoch-monotonic.ts";

let invariant: EpochMonotonic;

beforeEach(() => {
  invariant = new EpochMonotonic();
});

test("growing epochs are accepted, and so is a restart that loses an epoch that was never durable", () => {
  invariant.onReplica(view({ epoch: 1 }));
  invariant.onDurable({ id: 1, epoch: 1 });
  invariant.onReplica(view({ epoch: 1 }));
  invariant.onReplica(view({ epoch: 4 }));
  invariant.onReplica(view({ instance: 2, epoch: 1 }));
  invariant.onReplica(view({ id: 2, epoch: 1 }));
});

test("an epoch that differs from the stored one is reported", () => {
  expect(broken(() => invariant.onReplica(view({ epoch: 3, storedEpoch: 2 })))).toEqual([
    "epoch-monotonic",
    "1 acts in epoch 3 and has stored 2",
  ]);
});

test("an epoch that decreases within an instance is reported", () => {
  invariant.onReplica(view({ epoch: 3 }));
  expect(broken(() => invariant.onReplica(view({ epoch: 2 })))).toEqual([
    "epoch-monotonic",
    "1 goes from epoch 3 to 2",
  ]);
});

test("a durable epoch that is lost in a restart is reported", () => {
  invariant.onReplica(view({ epoch: 3 }));
  invariant.onDurable({ id: 1, epoch: 3 });
  expect(broken(() => invariant.onReplica(view({ instance: 2, epoch: 2 })))).toEqual([
    "epoch-monotonic",
    "1 lost epoch 3 and is in 2",
  ]);
});

test("a lost disk may lose the durable epoch", () => {
  invariant.onReplica(view({ epoch: 3 }));
  invariant.onDurable({ id: 1, epoch: 3 });
  invariant.onDiskLost(1);
  invariant.onReplica(view({ instance: 2, epoch: 0, hasLostDisk: true }));
});

/** Controller 1 has followed a leader in epoch 3, and has entered epoch 4, which has none. */
function loseWrites(isNoticed: boolean): void {
  invariant.onReleased(view({ epoch: 3 }));
  invariant.onReleased(view({ epoch: 4, role: "candidate" }));
  invariant.onDurable({ id: 1, epoch: 4 });
  invariant.onWritesLost({ id: 1, entries: [], isNoticed });
}

test("a repair may lose epochs without a leader, but no others", () => {
  loseWrites(true);
  invariant.onReplica(view({ instance: 2, epoch: 3 }));
  expect(broken(() => invariant.onReplica(view({ instance: 3, epoch: 2 })))).toEqual([
    "epoch-monotonic",
    "1 lost epoch 3 and is in 2",
  ]);
});

test("an older copy may return to any epoch, but does not replicate for a replaced leader", () => {
  loseWrites(false);
  const log = logOf(2);
  invariant.onReplica(view({ instance: 2, epoch: 2, log }));
  const changes = [appended(log, 0)];
  expect(broken(() => invariant.onReplica(view({ instance: 2, epoch: 2, log, changes })))).toEqual([
    "epoch-monotonic",
    "1 appends in epoch 2, and has known the leader of epoch 3",
  ]);
});

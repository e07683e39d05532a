/** How long the gateway waits for a snapshot. */

import { expect, test } from "vitest";
import type { SnapshotClient } from "../../../../workers/gateway/quorum/quorum-client.ts";
import { createSnapshot } from "../../../../workers/gateway/streams/snapshot-stream.ts";
import { VirtualTimers } from "../http/virtual-timers.ts";

/**
 * Waits for a snapshot that is complete after `readyMs`. The clock is set forward by an hour during
 * the first pause.
 */
function waitAcrossStep(readyMs: number) {
  const elapsed = new VirtualTimers();
  const timers = {
    nowMs: () => elapsed.nowMs() + (elapsed.nowMs() > 0 ? 3_600_000 : 0),
    after: elapsed.after.bind(elapsed),
  };
  const snapshots = async () => ({
    snapshots: elapsed.nowMs() < readyMs ? [] : [{ endOffset: 7 }],
  });
  return createSnapshot({ timers, snapshots } as unknown as SnapshotClient, 7, 20_000);
}

test("a step of the clock does not end the wait for a snapshot, but its time limit does", async () => {
  expect(await waitAcrossStep(10_000)).toEqual({ endOffset: 7 });
  expect(await waitAcrossStep(21_000)).toBeNull();
});

test("an older snapshot does not end the wait, and a new leader is asked to create one too", async () => {
  const latestOffsets = [6, 3, 8];
  const requests: unknown[] = [];
  const snapshots = async (request: unknown) => ({
    snapshots: [{ endOffset: 1 }, { endOffset: latestOffsets[requests.push(request) - 1] }],
  });
  const client = { timers: new VirtualTimers(), snapshots } as unknown as SnapshotClient;
  expect(await createSnapshot(client, 7, 20_000)).toEqual({ endOffset: 8 });
  expect(requests).toEqual(Array(3).fill({ what: "create", endOffset: 7 }));
});

/**
 * A high watermark must not decrease within an instance, and must not exceed the end of the log.
 */

import { expect, test } from "vitest";
import { broken, logOf, view } from "../histories.ts";
import { HighWatermarkMonotonic } from "./high-watermark-monotonic.ts";

const LOG = logOf(1, 1, 1);

test("a high watermark that grows up to the end of the log is accepted", () => {
  const invariant = new HighWatermarkMonotonic();
  for (const highWatermark of [-1, 0, 2, 2, 3])
    invariant.onReplica(view({ log: LOG, highWatermark }));
});

test("a restart may begin with an unknown high watermark", () => {
  const invariant = new HighWatermarkMonotonic();
  invariant.onReplica(view({ log: LOG, highWatermark: 3 }));
  invariant.onReplica(view({ instance: 2, log: LOG, highWatermark: -1 }));
});

test("a high watermark beyond the end of the log is reported", () => {
  const invariant = new HighWatermarkMonotonic();
  expect(broken(() => invariant.onReplica(view({ log: LOG, highWatermark: 4 })))).toEqual([
    "high-watermark-monotonic",
    "1 has committed 4 of 3",
  ]);
});

test("a high watermark that decreases is reported", () => {
  const invariant = new HighWatermarkMonotonic();
  invariant.onReplica(view({ id: 2, log: LOG, highWatermark: 3 }));
  expect(broken(() => invariant.onReplica(view({ id: 2, log: LOG, highWatermark: 2 })))).toEqual([
    "high-watermark-monotonic",
    "the high watermark of 2 goes from 3 to 2",
  ]);
});

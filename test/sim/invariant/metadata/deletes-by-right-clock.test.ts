import { expect, test } from "vitest";
import { broken, committed, record, view } from "../histories.ts";
import { DeletesByRightClock } from "./deletes-by-right-clock.ts";

const invariant = new DeletesByRightClock();
const latestRightTimeMs = 1000;

test("stored responses expire up to the latest time of a right clock", () => {
  const forget = (throughTimestamp: bigint) => {
    const entry = committed([record("forgetAnswers", { throughTimestamp, maxAnswers: 1 })]);
    invariant.onCommitted(entry, view({ latestRightTimeMs }));
  };
  forget(1000n);
  expect(broken(() => forget(1001n))).toEqual([
    "deletes-by-right-clock",
    "offset 0 deletes responses by a time 1 ms after that of every right clock",
  ]);
});

test("snapshots expire up to the latest time of a right clock", () => {
  const expire = (snapshotExpiryMs: number) =>
    invariant.onReplica(view({ latestRightTimeMs, snapshotExpiryMs }));
  expire(1000);
  expect(broken(() => expire(1500))).toEqual([
    "deletes-by-right-clock",
    "1 deletes a snapshot by a time 500 ms after that of every right clock",
  ]);
});

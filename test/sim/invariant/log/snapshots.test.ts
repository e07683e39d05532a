import { expect, test } from "vitest";
import { broken, finalWorld, view } from "../histories.ts";
import { Snapshots } from "./snapshots.ts";

const invariant = new Snapshots();

test("a log starts at 0 or at the oldest snapshot", () => {
  const show = (logStartOffset: number) =>
    invariant.onReplica(view({ logStartOffset, oldestSnapshotOffset: 7 }));
  show(0);
  show(7);
  expect(broken(() => show(5))).toEqual([
    "snapshots",
    "the log of 1 starts at 5, its oldest snapshot ends at 7",
  ]);
});

test("a snapshot that differs from the state is reported", () => {
  invariant.onEnd(finalWorld());
  expect(broken(() => invariant.onEnd(finalWorld({ wrongSnapshots: ["lacks a row"] })))).toEqual([
    "snapshots",
    "lacks a row",
  ]);
});

import type { WriteBehindStore } from "../../../../src/state/table/write-behind-store.ts";

/** Commits and writes all rows. A write must be due. */
export function writeAll(store: WriteBehindStore): void {
  store.onCommit(Number.POSITIVE_INFINITY);
  while (store.isWriteDue) store.writeDue();
  store.onCommit(-1);
}

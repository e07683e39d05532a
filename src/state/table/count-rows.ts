/** Maintains rows that count other rows, such as tokens, so that a read need not scan them all. */

import { assert } from "../../base/assert.ts";
import type { RowEdits } from "./row-edits.ts";
import type { RowKey } from "./rows/row-key.ts";
import { countRow } from "./rows/small-rows.ts";

/** Adds `added` to a count. A count of 0 has no row. */
export function addToCount(edits: RowEdits, key: RowKey, added: number): void {
  const count = (edits.get(key, countRow) ?? 0) + added;
  assert(count >= 0, `Cannot count ${key} down to ${count}`);
  edits.set(key, countRow, count === 0 ? null : count);
}

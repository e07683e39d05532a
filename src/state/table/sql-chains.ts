/**
 * The two tables of the state, each with its own chain of versions. Most rows are small, and
 * `state` stores them without a rowid, so that an insert writes one row. In such a table SQLite
 * loads a whole row for each comparison of its key. The growing rows have kilobytes, so they are in
 * `state_page`, which has a rowid and a separate index.
 */

import type { Sql } from "../../base/sql.ts";
import { GROWING_RANGES, isGrowing } from "./rows/growing-rows.ts";
import type { KeyRange, RowKey } from "./rows/row-key.ts";

export const STATE_TABLES = ["state", "state_page"] as const;
export type StateTable = (typeof STATE_TABLES)[number];

/** The database, and the table whose chain is read or written. */
export interface ChainSql extends Sql {
  readonly table: StateTable;
}

/** Creates a value, such as a statement, for each table. */
export function perTable<T>(create: (table: StateTable) => T): Readonly<Record<StateTable, T>> {
  return { state: create("state"), state_page: create("state_page") };
}

export function tableOf(key: RowKey): StateTable {
  return isGrowing(key) ? "state_page" : "state";
}

const BORDERS = GROWING_RANGES.flatMap(({ start, end }) => [start, end]);

/** Divides a range into consecutive parts, each of which belongs to the table of its start. */
export function partsByTable({ start, end }: KeyRange): KeyRange[] {
  const starts = [start, ...BORDERS.filter((key) => start < key && key < end)];
  return starts.map((key, i) => ({ start: key, end: starts[i + 1] ?? end }));
}

/**
 * Where a pass over both tables continues when it has finished the table of `key`; null at the end.
 */
export function startOfNextTable(key: RowKey): RowKey | null {
  return isGrowing(key) ? null : GROWING_RANGES[0].start;
}

/**
 * The state is split over two SQLite tables, each with its own chain of versions
 * (`linked-version.ts`). This file decides which key goes where.
 *
 * Most rows are small, and go in `state`. It has no rowid, so an insert writes only one row, but
 * SQLite then loads a whole row to compare its key. That is too slow for the growing rows, which
 * hold kilobytes. They go in `state_page`, which has a rowid and a separate index.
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

/** Splits a range into consecutive parts, so that each part lies in one table. */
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

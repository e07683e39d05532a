/**
 * Deletes versions from the state table in small parts. A range of keys alone does not limit the work, because one row can
 * have any number of versions.
 */

import type { Sql } from "../../base/sql.ts";
import { KEYS_END, type RowKey } from "./rows/row-key.ts";

/** Skips the versions of one part. */
const NEXT_PART = "LIMIT 1 OFFSET 256";

/** Up to the oldest offset: the versions that a newer one hides, and tombstones. */
const UNREADABLE = `offset <= ? AND (value IS NULL OR EXISTS (
  SELECT 1 FROM state AS newer WHERE newer.key = state.key AND newer.offset > state.offset AND newer.offset <= ?
))`;

/** Implements `VersionedStore.prune`. */
export function pruneWindow(sql: Sql, start: RowKey, oldestOffset: number): RowKey | null {
  const [kept] = sql.all(
    `SELECT offset FROM state WHERE key = ? AND offset <= ? ORDER BY offset ${NEXT_PART}`,
    start,
    oldestOffset,
  );
  if (kept !== undefined) {
    sql.exec("DELETE FROM state WHERE key = ? AND offset < ?", start, Number(kept.offset));
    return start;
  }
  const [next] = sql.all(`SELECT key FROM state WHERE key > ? ORDER BY key ${NEXT_PART}`, start);
  const end = next === undefined ? null : String(next.key);
  const offsets = [oldestOffset, oldestOffset];
  sql.exec(`DELETE FROM state WHERE key = ? AND ${UNREADABLE}`, start, ...offsets);
  sql.exec(
    `DELETE FROM state WHERE key > ? AND key < ? AND ${UNREADABLE}`,
    start,
    end ?? KEYS_END,
    ...offsets,
  );
  return end;
}

/** Deletes the newest versions of a row that has more than one part from `endOffset` on. False if it has not. */
export function deleteNewest(sql: Sql, key: RowKey, endOffset: number): boolean {
  const [kept] = sql.all(
    `SELECT offset FROM state WHERE key = ? AND offset >= ? ORDER BY offset DESC ${NEXT_PART}`,
    key,
    endOffset,
  );
  if (kept === undefined) return false;
  sql.exec("DELETE FROM state WHERE key = ? AND offset > ?", key, Number(kept.offset));
  return true;
}

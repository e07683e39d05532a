/**
 * Reads many rows of the state table with one statement, and one seek for each. In workerd a row of a result costs about as much
 * as that seek, so SQLite joins all values into one blob.
 */

import { present } from "../../base/assert.ts";
import { copyOf } from "../../base/byte-slab.ts";
import type { Sql } from "../../base/sql.ts";
import type { RowKey } from "./rows/row-key.ts";
import type { Row } from "./versioned-store.ts";

/** Together these keep a result below the limit of 2 MB for a blob. */
const KEYS_PER_READ = 128;
const MAX_READ_VALUE_BYTES = 8192;

/** For each live row: "<index of the key> <offset> <length> <value>". A large value is left out. */
const READ = `SELECT CAST(group_concat((
  SELECT wanted.key || ' ' || offset || ' ' || length(value) || ' ' || iif(length(value) > ${MAX_READ_VALUE_BYTES}, '', value)
  FROM state WHERE key = wanted.value AND offset <= ? ORDER BY offset DESC LIMIT 1
), '') AS BLOB) AS packed FROM json_each(?) AS wanted`;

const SPACE = 0x20;
const ZERO = 0x30;

/** For each key its newest version at or below `atOffset`, null without a live one, or "large" if it has to be read alone. */
export function readVersions(
  sql: Sql,
  keys: readonly RowKey[],
  atOffset: number,
): (Row | null | "large")[] {
  const rows = keys.map((): Row | null | "large" => null);
  for (let first = 0; first < keys.length; first += KEYS_PER_READ) {
    const packed = sql.all(
      READ,
      atOffset,
      JSON.stringify(keys.slice(first, first + KEYS_PER_READ)),
    )[0]?.packed;
    if (!(packed instanceof Uint8Array)) continue;
    let at = 0;
    const nextNumber = (): number => {
      let value = 0;
      while (packed[at] !== SPACE)
        value = 10 * value + present(packed[at++], "a space follows") - ZERO;
      at += 1;
      return value;
    };
    while (at < packed.length) {
      const index = first + nextNumber();
      const offset = nextNumber();
      const length = nextNumber();
      if (length > MAX_READ_VALUE_BYTES) {
        rows[index] = "large";
        continue;
      }
      // A copy, because a cached row would keep the whole result in memory.
      const value = copyOf(packed.subarray(at, at + length));
      rows[index] = { key: present(keys[index], "the key was requested"), offset, value };
      at += length;
    }
  }
  return rows;
}

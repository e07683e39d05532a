/** Functions that the controller's tables share for detecting damage to their columns and rows. */

import { crc32c } from "./crc32c.ts";
import { DamageError, type StoragePart } from "./damage-error.ts";
import type { Row, Sql, SqlValue } from "./sql.ts";

export interface Table {
  readonly name: string;
  readonly part: StoragePart;
  /** Each definition begins with the name and the type of its column. */
  readonly columns: readonly string[];
  readonly constraint?: string;
}

/**
 * Creates the table if it is missing. Throws DamageError unless an existing table begins with the
 * expected columns.
 */
export function openTable(sql: Sql, { name, part, columns, constraint }: Table): void {
  const found = sql.all(`PRAGMA table_info(${name})`);
  if (found.length === 0) {
    const definitions = constraint === undefined ? columns : [...columns, constraint];
    sql.exec(`CREATE TABLE ${name} (${definitions.join(", ")})`);
    return;
  }
  const isFound = (definition: string, i: number): boolean =>
    `${definition} `.startsWith(`${found[i]?.name} ${found[i]?.type} `);
  if (!columns.every(isFound)) throw new DamageError(part, `table ${name} has unexpected columns`);
}

/**
 * Reads a table that has at most one row, with ID 0. We do not search for that ID, because a row
 * with a damaged ID would then look absent.
 */
export function onlyRow(sql: Sql, { name, part }: Table): Row | null {
  const [row, other] = sql.all(`SELECT * FROM ${name} LIMIT 2`);
  if (row === undefined) return null;
  if (row.id !== 0 || other !== undefined)
    throw new DamageError(part, `table ${name} has a row with a wrong id`);
  return row;
}

const ENCODER = new TextEncoder();
const MAX_VALUES = 16;
const VALUE_BYTES = 9;
const SCRATCH = new Uint8Array(MAX_VALUES * VALUE_BYTES);
const SCRATCH_VIEW = new DataView(SCRATCH.buffer);

/**
 * The CRC-32C of the types and contents of at most 16 values. It is signed, because SQLite stores
 * that in 4 bytes.
 */
export function checksumOf(values: readonly (SqlValue | undefined)[]): number {
  let position = 0;
  for (const value of values) {
    if (typeof value === "number") put(position, 1, value);
    else if (typeof value === "string") put(position, 2, crc32c(ENCODER.encode(value)));
    else if (value === null || value === undefined) put(position, 0, 0);
    else put(position, 3, crc32c(value));
    position += VALUE_BYTES;
  }
  return crc32c(SCRATCH, 0, position) | 0;
}

function put(position: number, type: number, content: number): void {
  SCRATCH[position] = type;
  // SQLite returns -0 as 0.
  SCRATCH_VIEW.setFloat64(position + 1, content + 0);
}

/** The object in a column of JSON text. Throws DamageError for any other value. */
export function parseObject(value: SqlValue | undefined, { name, part }: Table): object {
  let parsed: unknown = null;
  try {
    if (typeof value === "string") parsed = JSON.parse(value);
  } catch {
    // Do not pass on the parser's message. It quotes the text, which may contain secrets.
  }
  if (typeof parsed === "object" && parsed !== null) return parsed;
  throw new DamageError(part, `table ${name} has a row that is not a JSON object`);
}

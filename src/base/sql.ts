/**
 * The core's interface to SQL. Statements run inside the host's transaction; the core never opens
 * one. SQLite receives numbers as REAL and returns them as REAL or INTEGER, so declare columns of
 * integers as INTEGER, and store values beyond 2^53 as BLOB or TEXT.
 */

import { DamageError, type StoragePart } from "./damage-error.ts";

/** A value that can be bound to a statement or read from a row. */
export type SqlValue = string | number | Uint8Array | null;

/** One row of a result, by column name. */
export type Row = Record<string, SqlValue>;

/** The size of a database. Freed pages count as free, although the file does not shrink. */
export interface DatabaseSpace {
  readonly usedBytes: number;
  /** The room up to the size limit of the database; Infinity if only the disk limits it. */
  readonly freeBytes: number;
}

/** Something that can report its database's size. The in-memory stores of tests cannot. */
export interface Measurable {
  space?(): DatabaseSpace;
}

export function spaceOf(database: Measurable): DatabaseSpace {
  return database.space?.() ?? { usedBytes: 0, freeBytes: Number.POSITIVE_INFINITY };
}

/** Synchronous SQL over one database. */
export interface Sql extends Measurable {
  /**
   * Runs a statement and ignores its rows. Without parameters, `statement` may contain several
   * statements.
   */
  exec(statement: string, ...params: SqlValue[]): void;
  /** Runs one statement and returns all its rows. The caller must limit their number. */
  all(statement: string, ...params: SqlValue[]): Row[];
}

/**
 * SQLite's errors for a damaged page or header of a row, and for a required index whose definition
 * is damaged.
 */
const DAMAGE_MESSAGES = /database disk image is malformed|no query solution/;

/**
 * Wraps `sql` so that SQLite's own corruption errors become a DamageError for `part`, and are
 * repaired like any other damage. If more than that part is corrupt, dropping its tables will fail
 * with SQLite's error.
 */
export function reportingDamage(sql: Sql, part: StoragePart): Sql {
  const reporting = <T>(run: () => T): T => {
    try {
      return run();
    } catch (error) {
      if (!DAMAGE_MESSAGES.test(String(error))) throw error;
      throw new DamageError(part, "SQLite finds a malformed row or page");
    }
  };
  return {
    exec: (statement, ...params) => reporting(() => sql.exec(statement, ...params)),
    all: (statement, ...params) => reporting(() => sql.all(statement, ...params)),
  };
}

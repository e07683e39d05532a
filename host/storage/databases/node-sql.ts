// The core's SQL interface on node:sqlite, for repairs and tests: the same dialect and limits as in
// a Durable Object. The caller opens the transactions.

import { DatabaseSync, type StatementSync } from "node:sqlite";
import type { DatabaseSpace, Row, Sql, SqlValue } from "../../../src/base/sql.ts";
import { checkSqlLimits } from "../../../workers/controller/platform/sql-limits.ts";

const MAX_STATEMENTS = 500;
const BUSY_TIMEOUT_MS = 5000;
const SCHEMA_CHANGE = /^\s*(ALTER|DROP) TABLE/;

/** Makes a consistent copy of a database, even while another process is using it. */
export function copyOpenDatabase(from: string, to: string): void {
  using database = new DatabaseSync(from, { readOnly: true });
  database.exec(`PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}`);
  database.prepare("VACUUM INTO ?").run(to);
}

/** A database in memory, or in a file. */
export class NodeSql implements Sql {
  readonly #database: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();

  constructor(path = ":memory:") {
    this.#database = new DatabaseSync(path);
  }

  exec(statement: string, ...params: SqlValue[]): void {
    checkSqlLimits(statement, params);
    // Drop the cached statements after a schema change. node:sqlite would use their old column
    // count, because it reads the count before SQLite recompiles them.
    if (SCHEMA_CHANGE.test(statement)) this.#statements.clear();
    if (params.length === 0) this.#database.exec(statement);
    else this.#prepared(statement).run(...params);
  }

  all(statement: string, ...params: SqlValue[]): Row[] {
    checkSqlLimits(statement, params);
    try {
      return this.#prepared(statement).all(...params) as Row[];
    } catch (error) {
      if ((error as { code?: unknown }).code !== "ERR_OUT_OF_RANGE") throw error;
      return this.#allRounded(statement, params);
    }
  }

  space(): DatabaseSpace {
    const read = (name: string) => Number(this.#prepared(`PRAGMA ${name}`).get()?.[name]);
    const pageBytes = read("page_size");
    const usedBytes = (read("page_count") - read("freelist_count")) * pageBytes;
    return { usedBytes, freeBytes: read("max_page_count") * pageBytes - usedBytes };
  }

  /** Runs `step` in a transaction; an exception rolls it back. Transactions do not nest. */
  transactionSync<T>(step: () => T): T {
    this.#database.exec("BEGIN");
    try {
      const result = step();
      this.#database.exec("COMMIT");
      return result;
    } catch (error) {
      // SQLite rolls back by itself after some errors, such as a full disk.
      if (this.#database.isTransaction !== false) this.#database.exec("ROLLBACK");
      throw error;
    }
  }

  close(): void {
    this.#statements.clear();
    this.#database.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /**
   * Rounds integers beyond 2^53, as a Durable Object does. Only damage produces them, and the
   * stores report it.
   */
  #allRounded(statement: string, params: SqlValue[]): Row[] {
    const prepared = this.#database.prepare(statement);
    prepared.setReadBigInts(true);
    const rounded = (value: unknown) => (typeof value === "bigint" ? Number(value) : value);
    return prepared
      .all(...params)
      .map(
        (row) =>
          Object.fromEntries(
            Object.entries(row).map(([name, value]) => [name, rounded(value)]),
          ) as Row,
      );
  }

  #prepared(statement: string): StatementSync {
    let prepared = this.#statements.get(statement);
    if (prepared === undefined) {
      if (this.#statements.size >= MAX_STATEMENTS) this.#statements.clear();
      prepared = this.#database.prepare(statement);
      this.#statements.set(statement, prepared);
    }
    return prepared;
  }
}

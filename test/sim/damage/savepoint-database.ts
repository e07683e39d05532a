/**
 * A real SQLite database in memory, on a simulated disk. Each transaction that writes is a
 * savepoint, which stays open as long as the disk can lose the transaction.
 */

import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import type { Row, Sql, SqlValue } from "../../../src/base/sql.ts";

export class SavepointDatabase {
  /** Access without a savepoint and without an owner. */
  readonly sql = new NodeSql();
  #savepoints = 0;

  constructor() {
    // Damage does not respect constraints.
    this.sql.exec("PRAGMA ignore_check_constraints = ON");
  }

  /** Opens a savepoint. Returns the function that undoes all writes since. */
  savepoint(): () => void {
    const level = this.#savepoints++;
    this.sql.exec(`SAVEPOINT s${level}`);
    return () => {
      this.sql.exec(`ROLLBACK TO s${level}; RELEASE s${level}`);
      this.#savepoints = level;
    };
  }

  /** No write so far will be undone. */
  release(): void {
    if (this.#savepoints > 0) this.sql.exec("RELEASE s0");
    this.#savepoints = 0;
  }

  tables(): string[] {
    const rows = this.sql.all("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name");
    return rows.map(({ name }) => String(name));
  }

  /** The database for a user that must pass `beforeAccess` for each statement. */
  guarded(beforeAccess: (isWrite: boolean) => void): Sql {
    const { sql } = this;
    return {
      exec(statement: string, ...params: SqlValue[]): void {
        beforeAccess(true);
        sql.exec(statement, ...params);
      },
      all(statement: string, ...params: SqlValue[]): Row[] {
        beforeAccess(statement.includes("RETURNING"));
        return sql.all(statement, ...params);
      },
    };
  }
}

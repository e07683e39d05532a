// Implements the core's SQL interface on the SQLite database of a Durable Object.

import type { Row, Sql, SqlValue } from "../../../src/base/sql.ts";
import { errorText, logLine } from "../../bindings/log.ts";
import { checkSqlLimits } from "./sql-limits.ts";

/**
 * The SQL interface of an object's database. It logs each error, from which a local host learns of
 * a damaged file.
 */
export function durableSql(
  storage: SqlStorage,
  controllerId: number,
  maxBytes = Number.POSITIVE_INFINITY,
): Sql {
  const logged = (error: unknown): unknown => {
    logLine("database-failed", { controllerId, reason: errorText(error) });
    return error;
  };
  return {
    exec(statement: string, ...params: SqlValue[]): void {
      checkSqlLimits(statement, params);
      try {
        storage.exec(statement, ...params);
      } catch (error) {
        throw logged(error);
      }
    },
    all(statement: string, ...params: SqlValue[]): Row[] {
      checkSqlLimits(statement, params);
      try {
        return storage
          .exec(statement, ...params)
          .toArray()
          .map(toRow);
      } catch (error) {
        throw logged(error);
      }
    },
    space() {
      try {
        const usedBytes = storage.databaseSize;
        return { usedBytes, freeBytes: Math.max(maxBytes - usedBytes, 0) };
      } catch (error) {
        throw logged(error);
      }
    },
  };
}

/**
 * Tests the disk with a write, and resolves when it is durable. The write leaves nothing behind and
 * needs no new page, so it also works in a database at its size limit. Throws synchronously if the
 * database refuses it.
 */
export function writeProbe(storage: DurableObjectStorage, controllerId: number): Promise<void> {
  const sql = durableSql(storage.sql, controllerId);
  sql.exec("CREATE VIEW write_probe AS SELECT 1; DROP VIEW write_probe");
  return storage.sync();
}

function toRow(values: Record<string, SqlStorageValue>): Row {
  const row: Row = {};
  for (const name in values) {
    const value = values[name];
    row[name] = value instanceof ArrayBuffer ? new Uint8Array(value) : (value ?? null);
  }
  return row;
}

/**
 * Imitates the state of a Durable Object, for rules about exact times and the order of calls. The
 * tests in test/process show that workerd reacts to these calls as we expect.
 */

import { onTestFinished, vi } from "vitest";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import type { SqlValue } from "../../../src/base/sql.ts";

export class ObjectState {
  readonly ctx: DurableObjectState;
  readonly sql = new NodeSql();
  readonly values = new Map<string, unknown>();
  /** The calls that decide what is kept, in order. A sync counts when it has completed. */
  readonly calls: ("put" | "deleteAll" | "sync" | "abort")[] = [];
  alarmMs: number | null = null;

  constructor(name: string) {
    const { sql, values, calls } = this;
    const exec = (statement: string, ...params: SqlValue[]) => {
      const isQuery = /^\s*(SELECT|WITH|PRAGMA)|RETURNING/.test(statement);
      if (!isQuery) sql.exec(statement, ...params);
      const rows = isQuery ? sql.all(statement, ...params) : [];
      return Object.assign([...rows], { toArray: () => rows, one: () => rows[0] });
    };
    const storage = {
      sql: { exec, databaseSize: 4096 },
      kv: {
        get: (key: string) => values.get(key),
        delete: (key: string) => values.delete(key),
        put(key: string, value: unknown) {
          calls.push("put");
          values.set(key, value);
        },
      },
      async deleteAll() {
        calls.push("deleteAll");
        values.clear();
      },
      sync: () => Promise.resolve().then(() => calls.push("sync")),
      transactionSync: (run: () => unknown) => sql.transactionSync(run),
      getAlarm: async () => this.alarmMs,
      setAlarm: (alarmMs: number | null) => {
        this.alarmMs = alarmMs;
      },
      deleteAlarm: () => storage.setAlarm(null),
    };
    this.ctx = {
      id: { name },
      storage,
      abort: () => calls.push("abort"),
      blockConcurrencyWhile: (run: () => unknown) => run(),
    } as unknown as DurableObjectState;
  }
}

/** Hides the Worker's log lines until the test ends. */
export function muteLog(): void {
  const log = vi.spyOn(console, "log").mockReturnValue();
  onTestFinished(() => log.mockRestore());
}

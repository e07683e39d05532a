/**
 * The SQL stores of one instance. Each write also goes to the stores in memory, which no fault
 * damages. The invariants read those, and each read of a SQL store must give the same result or
 * throw a DamageError (`reads-verified`).
 */

import type { Sql } from "../../../src/base/sql.ts";
import type { WorkBudget } from "../../../src/base/work-budget.ts";
import type { FormatStore } from "../../../src/controller/storage/format-store.ts";
import type { Database, NodeStores } from "../../../src/controller/storage/node-stores.ts";
import type { ElectionStore } from "../../../src/raft/storage/election-store.ts";
import type { Disk } from "../storage/disk.ts";
import type { Surroundings } from "../storage/owned-snapshots.ts";
import { type OwnedStores, ownedStores } from "../storage/owned-stores.ts";
import { InvariantBroken } from "../world/observation.ts";

export interface MirrorOptions extends Surroundings {
  /** Creates the stores of the build that the instance runs. */
  readonly open: (sql: Sql) => Database;
  /** Called before the controller discards data. */
  readonly beforeDiscard: (what: "state" | "all") => void;
}

type Method = (...args: unknown[]) => unknown;

export class MirroredDatabase implements Database {
  readonly #disk: Disk;
  readonly #instance: number;
  readonly #options: MirrorOptions;
  readonly #real: Database;
  #model: OwnedStores;

  constructor(disk: Disk, instance: number, options: MirrorOptions) {
    const { database } = disk;
    if (database === null) throw new Error("this disk has no database");
    this.#disk = disk;
    this.#instance = instance;
    this.#options = options;
    this.#model = ownedStores(disk, instance, null, options);
    this.#real = options.open(
      database.guarded((isWrite) => {
        disk.touch(instance);
        if (isWrite) disk.beforeSqlWrite();
      }),
    );
  }

  /** Counts the accesses of the log and the state. */
  get work(): WorkBudget {
    return this.#model.work;
  }

  formats(): FormatStore {
    return this.#mirror(this.#real.formats(), this.#model.formats, ["save"], []);
  }

  elections(): ElectionStore {
    return this.#mirror(this.#real.elections(), this.#model.elections, ["save"], []);
  }

  stores(): NodeStores {
    const real = this.#real.stores();
    // The buffered rows of the previous instance are lost, and this one applies their records
    // again.
    const { replayFrom = 0 } = real.state;
    if (replayFrom <= this.#disk.state.lastOffset) this.#disk.truncateState(replayFrom);
    const model = this.#model;
    // A snapshot whose entry is missing is as good as deleted. The invariant `snapshots` checks
    // that the log did not need it.
    const keys = real.snapshots.entries().map(({ key }) => key);
    for (const { key } of this.#disk.retention.rows.entries) {
      if (!keys.includes(key)) model.snapshots.deleteEntry(key);
    }
    return {
      ...real,
      formats: this.#mirror(real.formats, model.formats, ["save"], ["load"]),
      elections: this.#mirror(real.elections, model.elections, ["save"], ["load"]),
      log: this.#mirror(
        real.log,
        model.log,
        ["append", "truncate", "reset", "advanceStart"],
        ["read", "epochAt", "endOffsetForEpoch"],
      ),
      snapshots: this.#mirror(
        real.snapshots,
        model.snapshots,
        ["putEntry", "deleteEntry", "putBatch", "deleteBatch"],
        [],
      ),
      state: this.#mirror(
        real.state,
        model.state,
        ["putAll", "truncate", "setOldestOffset"],
        ["get", "getAll", "scan"],
      ),
    };
  }

  discard(what: "state" | "all"): void {
    this.#disk.touch(this.#instance);
    this.#options.beforeDiscard(what);
    this.#real.discard(what);
    this.#disk.discard(what);
    this.#model = ownedStores(this.#disk, this.#instance, null, this.#options, this.work);
  }

  /** A replaced instance continues from its memory, so it neither changes nor reads the model. */
  #mirror<T extends object>(real: T, model: T, writes: (keyof T)[], reads: (keyof T)[]): T {
    const methods = new Map<PropertyKey, Method>();
    const mirrored = (name: keyof T): Method => {
      const method = (real[name] as Method).bind(real);
      const isRead = reads.includes(name);
      if (!isRead && !writes.includes(name)) return method;
      return (...args) => {
        const result = method(...args);
        if (this.#disk.owner !== this.#instance) return result;
        const expected = (model[name] as Method)(...args);
        if (isRead && !isSame(result, expected))
          compare(`${String(name)}(${textOf(args)})`, result, expected);
        return result;
      };
    };
    return new Proxy(real, {
      get(_, name) {
        const value = real[name as keyof T];
        if (typeof value !== "function") return value;
        if (!methods.has(name)) methods.set(name, mirrored(name as keyof T));
        return methods.get(name);
      },
    });
  }
}

/** Breaks `reads-verified` unless a store has returned what was written. */
export function compare(what: string, read: unknown, written: unknown): void {
  if (isSame(read, written)) return;
  const fact = `${what} returns ${textOf(read)}, written was ${textOf(written)}`;
  throw new InvariantBroken("reads-verified", fact);
}

/** Ignores the order of properties, and the difference between a Buffer and a Uint8Array. */
function isSame(a: unknown, b: unknown): boolean {
  if (a instanceof Uint8Array && b instanceof Uint8Array) return Buffer.compare(a, b) === 0;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  const entries = Object.entries(a);
  if (entries.length !== Object.keys(b).length) return false;
  return entries.every(([name, value]) => isSame(value, Reflect.get(b, name)));
}

function textOf(value: unknown): string {
  const text = JSON.stringify(value, (_, each) =>
    each instanceof Uint8Array ? Buffer.from(each).toString("hex") : each,
  );
  return text.length > 300 ? `${text.slice(0, 300)}… (${text.length} characters)` : text;
}

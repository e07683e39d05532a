/**
 * Damages the bytes of a database file with a state table, and compares reads and writes of it with
 * a model.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { DamageError } from "../../../../src/base/damage-error.ts";
import { Prng } from "../../../../src/base/prng.ts";
import type { Row } from "../../../../src/base/sql.ts";
import { isGrowing, withChunk } from "../../../../src/state/table/rows/growing-rows.ts";
import { onlyKey } from "../../../../src/state/table/rows/row-key.ts";
import { tableOf } from "../../../../src/state/table/sql-chains.ts";
import { discardState } from "../../../../src/state/table/sql-state-end.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import type { NewRow, VersionedStore } from "../../../../src/state/table/versioned-store.ts";
import { MemoryVersionedStore, pruneAll } from "../../../support/memory-versioned-store.ts";

/** Small pages give a b-tree of three levels. */
const PAGE_BYTES = 512;
const END_OFFSET = 8;

/** The b-trees of the state. */
export const TREES = ["state", "state_page", "sqlite_autoindex_state_page_1"] as const;
type Tree = (typeof TREES)[number];

/** Many keys differ in one bit, so that a damaged key often equals another one. */
function keysOf(tree: Tree): string[] {
  const kind = tree === "state" ? "k" : "page";
  return Array.from({ length: 96 }, (_, i) => `${kind}/${i.toString(4).padStart(4, "0")}`);
}

const EVERYTHING = { start: "", end: "~" };

type Damage = "key or offset" | "any byte of a row" | "page header" | "missing rows";

interface Plan {
  readonly tree: Tree;
  readonly damage: Damage;
  readonly seed: number;
}

function batch(keys: readonly string[], random: Prng, oneIn: number): NewRow[] {
  return keys
    .filter(() => random.below(oneIn) === 0)
    .map((key) => {
      const bytes = () => Uint8Array.from({ length: random.below(5) }, () => random.below(256));
      if (random.below(4) === 0) return { key, value: null };
      return {
        key,
        value: isGrowing(key) ? withChunk(null, 0, (writer) => writer.raw(bytes())) : bytes(),
      };
    });
}

function fill(store: VersionedStore, { tree, seed }: Plan): void {
  const random = Prng.fromNumber(seed);
  for (let offset = 0; offset < END_OFFSET; offset++)
    store.putAll(offset, batch(keysOf(tree), random, 3));
}

function open(path: string): NodeSql {
  const sql = new NodeSql(path);
  sql.exec(
    `PRAGMA page_size = ${PAGE_BYTES}; PRAGMA synchronous = OFF; PRAGMA journal_mode = MEMORY`,
  );
  return sql;
}

/**
 * The position of a byte in a page of the tree. `pages` are rows of `dbstat`, on whose number the
 * recorded seeds depend.
 */
function chooseByte(
  file: Buffer,
  pages: readonly Row[],
  { tree, damage }: Plan,
  random: Prng,
): number {
  for (;;) {
    const { name, pageno, pagetype } = pages[random.below(pages.length)]!;
    const [page, isLeaf] = [PAGE_BYTES * (Number(pageno) - 1), pagetype === "leaf"];
    // Interior pages are few, but every search passes them.
    if (name !== tree || (isLeaf && random.below(8) > 0)) continue;
    const [pointersAt, count] = [isLeaf ? 8 : 12, file.readUint16BE(page + 3)];
    const rowsAt = file.readUint16BE(page + 5);
    if (damage === "page header") return page + random.below(pointersAt + 2 * count);
    if (damage === "any byte of a row") return page + rowsAt + random.below(PAGE_BYTES - rowsAt);
    const pointer = page + pointersAt + 2 * random.below(count);
    const cell = page + file.readUint16BE(pointer);
    // Such a cell has only a child page and a rowid.
    if (tree === "state_page" && !isLeaf) return cell + 4;
    // After the child page and the size: the types of the columns, the key, the offset, and any
    // rowid.
    const sizeAt = cell + (isLeaf ? 0 : 4);
    return sizeAt + 1 + random.below(Math.min(tree === "state" ? 12 : 16, file[sizeAt]!));
  }
}

function damagedTable(path: string, plan: Plan, random: Prng): NodeSql {
  writeFileSync(path, "");
  const sql = open(path);
  sql.transactionSync(() => fill(new SqlVersionedStore(sql), plan));
  if (plan.damage === "missing rows") {
    const table = tableOf(keysOf(plan.tree)[0]!);
    const rows = `SELECT key, offset FROM ${table} ORDER BY key, offset LIMIT ? OFFSET ?`;
    const count = Number(sql.all(`SELECT count(*) AS count FROM ${table}`)[0]?.count);
    const first = [0, count - 1][random.below(20)] ?? random.below(count);
    sql.exec(`DELETE FROM ${table} WHERE (key, offset) IN (${rows})`, 1 + random.below(3), first);
    return sql;
  }
  const pages = sql.all(
    "SELECT name, pageno, pagetype FROM dbstat WHERE name IN (?, 'state_end') ORDER BY pageno",
    plan.tree,
  );
  sql.close();
  const file = readFileSync(path);
  file[chooseByte(file, pages, plan, random)]! ^= 1 << random.below(8);
  writeFileSync(path, file);
  return open(path);
}

class Trial {
  /** The details of the DamageErrors so far. */
  readonly findings = new Set<string>();
  readonly #sql: NodeSql;
  readonly #keys: readonly string[];
  readonly #random: Prng;
  readonly #model = new MemoryVersionedStore();
  #store: SqlVersionedStore;

  constructor(sql: NodeSql, plan: Plan, random: Prng) {
    this.#keys = keysOf(plan.tree);
    this.#sql = sql;
    this.#random = random;
    this.#store = new SqlVersionedStore(sql);
    fill(this.#model, plan);
  }

  scrub(): void {
    this.#succeeds(() => {
      for (let start: string | null = ""; start !== null;) start = this.#store.scrub(start);
    });
  }

  /**
   * A write that fails is rolled back, and the trial goes on, although a controller would discard
   * its state.
   */
  write(): void {
    const { endOffset, oldestOffset } = this.#store;
    const offset = oldestOffset + 1 + this.#random.below(endOffset - oldestOffset);
    const rows = batch(this.#keys, this.#random, 2 + this.#random.below(30));
    const writes: ((store: VersionedStore) => void)[] = [
      (store) => store.putAll(endOffset, rows),
      (store) => store.putAll(offset, rows),
      (store) => store.truncate(offset),
      (store) => pruneAll(store, offset - 1),
    ];
    const write = writes[this.#random.below(writes.length)]!;
    const run = () => this.#sql.transactionSync(() => write(this.#store));
    if (this.#succeeds(run)) write(this.#model);
    else this.#store = new SqlVersionedStore(this.#sql);
  }

  read(): void {
    const { endOffset, oldestOffset } = this.#store;
    const random = this.#random;
    const at = oldestOffset + random.below(endOffset - oldestOffset + 2);
    this.#compare((store) => store.scan(EVERYTHING, at, 1000));
    for (const [i, key] of this.#keys.entries()) {
      this.#compare((store) => store.get(key, at));
      if (random.below(4) > 0) continue;
      const range = { start: key, end: this.#keys[i + random.below(12)] ?? "~" };
      const limit = 1 + random.below(6);
      const keys = [this.#keys[random.below(this.#keys.length)]!, key];
      this.#compare((store) => store.scan(range, at, limit));
      this.#compare((store) => store.getAll(keys, at));
      this.#compare((store) => store.lastWriteOffset(onlyKey(key), at));
      this.#succeeds(() => {
        const next = this.#model.firstKeyAfter(key);
        expect(this.#store.seek(key, at)).toEqual(this.#model.get(key, at) ?? next);
        const end = this.#store.windowEnd({ start: key, end: "~" });
        expect(end > key && end <= "~").toBe(true);
      });
    }
  }

  #compare(read: (store: VersionedStore) => unknown): void {
    this.#succeeds(() => {
      const [actual, expected] = [read(this.#store), read(this.#model)];
      if (!isDeepStrictEqual(actual, expected)) expect(actual).toEqual(expected);
    });
  }

  #succeeds(action: () => void): boolean {
    try {
      action();
      return true;
    } catch (error) {
      if (!(error instanceof DamageError && error.part === "state")) throw error;
      this.findings.add(error.detail);
      return false;
    }
  }
}

/**
 * Throws if a read returns a wrong result, or finds damage of a row that a scrub has missed. True
 * if the scrub has found some.
 */
export function runTrial(
  folder: string,
  damage: Damage,
  seed: number,
  tree: Tree = "state",
): boolean {
  const plan = { tree, damage, seed };
  const random = Prng.fromNumber(~seed);
  const sql = damagedTable(join(folder, "state.sqlite"), plan, random);
  try {
    const trial = new Trial(sql, plan, random);
    trial.scrub();
    const isDetected = trial.findings.size > 0;
    // A damaged pointer can lead to an old copy of a row in the free space of its page. Only a
    // scrub notices that.
    if (isDetected && damage === "page header") return true;
    trial.read();
    // A larger number of cells in a page adds cells that are no rows. A scrub can skip them, and
    // SQLite rejects them in a read.
    if (damage === "page header") trial.findings.delete("SQLite finds a malformed row or page");
    expect(trial.findings.size > 0).toBe(isDetected);
    for (let round = 0; round < 2; round++) {
      for (let i = 0; i < 4; i++) trial.write();
      trial.read();
    }
    // SQLite cannot drop a table whose pages do not form a tree.
    if (damage === "key or offset" || damage === "missing rows")
      sql.transactionSync(() => discardState(sql));
    return isDetected;
  } finally {
    sql.close();
  }
}

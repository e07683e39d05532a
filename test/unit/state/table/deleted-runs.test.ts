/** Scans skip long runs of deleted rows that an earlier scan has found. */

import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { NodeSql } from "../../../../host/storage/databases/node-sql.ts";
import { WorkBudget, WorkCost } from "../../../../src/base/work-budget.ts";
import { CountedStore } from "../../../../src/state/table/counted-store.ts";
import { windowsOf } from "../../../../src/state/table/row-scans.ts";
import { SqlVersionedStore } from "../../../../src/state/table/sql-versioned-store.ts";
import type { Row } from "../../../../src/state/table/versioned-store.ts";
import { WriteBehindStore } from "../../../../src/state/table/write-behind-store.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";

const KEYS = 400;
const VALUE = Uint8Array.of(1);
const keyOf = (index: number) => `k${String(index).padStart(3, "0")}`;
const ALL = { start: keyOf(0), end: keyOf(KEYS) };

/** All keys are deleted, except three. */
const FIRST_ROWS = Array.from({ length: KEYS }, (_, index) => ({
  key: keyOf(index),
  value: [0, 150, 300].includes(index) ? VALUE : null,
}));

function createStore() {
  const table = new SqlVersionedStore(new NodeSql());
  const store = new WriteBehindStore(table);
  function write(endOffset: number): void {
    store.onCommit(endOffset);
    store.requestWrite(endOffset);
    while (store.isWriteDue) store.writeDue();
  }
  store.putAll(0, FIRST_ROWS);
  write(1);
  return { table, store, write };
}

/** Continues `scanFirst` until it has a result. */
function firstRow(store: WriteBehindStore, range: typeof ALL, atOffset: number): Row[] {
  const first = store.scanFirst(range, atOffset);
  if (typeof first === "string") return firstRow(store, { ...range, start: first }, atOffset);
  return first === null ? [] : [first];
}

test("a second scan does not step over the deleted rows between live ones", () => {
  const { table, store } = createStore();
  const rows = store.scan(ALL, 0, 10);
  const scan = vi.spyOn(table, "scan");
  expect(store.scan(ALL, 0, 10)).toEqual(rows);
  expect(scan.mock.calls.map(([{ start, end }]) => `${start}-${end}`)).toEqual([
    "k000-k001",
    "k150-k151",
    "k300-k301",
  ]);
});

test("a run is skipped although its keys are long", () => {
  const { store, write } = createStore();
  const long = FIRST_ROWS.map(({ key, value }) => ({ key: `l${"x".repeat(2000)}${key}`, value }));
  store.putAll(1, long);
  write(2);
  const counts = [1, 2].map(() => {
    expect(store.scan({ start: "l", end: "m" }, 1, 10)).toHaveLength(3);
    return store.scannedDeletions;
  });
  expect(counts).toEqual([KEYS - 3, KEYS - 3]);
});

test.each([
  { keyBytes: 10, valueBytes: 10, windows: 1 },
  { keyBytes: 1500, valueBytes: 10, windows: 13 },
  { keyBytes: 10, valueBytes: 1024, windows: 13 },
])("400 keys of $keyBytes bytes with values of $valueBytes are $windows windows", (sizes) => {
  const table = new SqlVersionedStore(new NodeSql());
  const value = new Uint8Array(sizes.valueBytes);
  table.putAll(
    0,
    FIRST_ROWS.map(({ key }) => ({ key: key.padEnd(sizes.keyBytes, "x"), value })),
  );
  expect([...windowsOf(table, ALL)]).toHaveLength(sizes.windows);
});

test("deleted rows count against the work budget in the scan that steps over them", () => {
  const { store } = createStore();
  const units = [1, 2].map(() => {
    const budget = new WorkBudget();
    new CountedStore(store, budget).scan(ALL, 0, 10);
    return budget.spent;
  });
  expect((units[0] ?? 0) - (units[1] ?? 0)).toBeCloseTo((KEYS - 3) * WorkCost.DELETED_ROW);
});

test.each([
  { deleted: 0, versions: 16 },
  { deleted: 100, versions: 16 + 1024 },
])("a search behind $deleted deleted rows reads and pays for $versions versions", (expected) => {
  const table = new SqlVersionedStore(new NodeSql());
  const rows = Array.from({ length: 3000 }, (_, index) => ({
    key: `k${1000 + index}`,
    value: index < expected.deleted ? null : VALUE,
  }));
  table.putAll(0, rows);
  const windowEnd = vi.spyOn(table, "windowEnd");
  const budget = new WorkBudget();
  const store = new CountedStore(new WriteBehindStore(table), budget);
  expect(store.scanFirst({ start: "k", end: "l" }, 0)).toMatchObject(rows[expected.deleted]!);
  expect(windowEnd.mock.calls.reduce((sum, [, count]) => sum + count!, 0)).toBe(expected.versions);
  const scanCost = WorkCost.SCAN + WorkCost.READ_ROW + WorkCost.DELETED_ROW * expected.deleted;
  expect(budget.spent).toBeCloseTo(scanCost + (WorkCost.WINDOW * expected.versions) / 1024, 1);
});

test("a row with many versions is found from memory after the first search", () => {
  const table = new SqlVersionedStore(new NodeSql());
  for (let offset = 0; offset < 40; offset++) table.putAll(offset, [{ key: "k9", value: VALUE }]);
  const store = new WriteBehindStore(table);
  const firstFrom = (start: string) => store.scanFirst({ start, end: "l" }, 39);
  const row = { key: "k9", offset: 39 };
  expect(firstFrom("k1")).toMatchObject(row);
  const reads = [vi.spyOn(table, "windowEnd"), vi.spyOn(table, "scan")];
  expect(["k1", "k2", "k8"].map(firstFrom)).toMatchObject([row, row, row]);
  expect(reads.map(({ mock }) => mock.calls.length)).toEqual([0, 0]);
});

test("scans find the rows that are written into such runs, or return with a truncation", async () => {
  const index = fc.nat({ max: KEYS });
  const step = fc.record({
    what: fc.constantFrom("put", "put", "delete", "write", "write", "scan", "scan", "truncate"),
    from: index,
    to: index,
    limit: fc.integer({ min: 1, max: 6 }),
  });
  const steps = fc.array(step, { minLength: 20, maxLength: 30 });
  await fc.assert(
    fc.property(steps, (taken) => {
      const { table, store, write } = createStore();
      table.windowEnd = ({ start, end }) =>
        FIRST_ROWS.find(({ key }, i) => i % 64 === 0 && key > start && key < end)?.key ?? end;
      const model = new MemoryVersionedStore();
      model.putAll(0, FIRST_ROWS);
      let endOffset = 1;
      for (const { what, from, to, limit } of taken) {
        const range = { start: keyOf(Math.min(from, to)), end: keyOf(Math.max(from, to)) };
        if (what === "write") write(endOffset);
        else if (what === "truncate") {
          endOffset = Math.max(endOffset - limit, 1);
          for (const each of [store, model]) each.truncate(endOffset);
        } else if (what !== "scan") {
          const live = model.scan(range, endOffset - 1, 1)[0]?.key;
          const row = { key: what === "put" ? keyOf(from) : (live ?? keyOf(from)) };
          const rows = [{ ...row, value: what === "put" ? VALUE : null }];
          for (const each of [store, model]) each.putAll(endOffset, rows);
          endOffset += 1;
        }
        for (const scanned of [range, ALL]) {
          const at = endOffset - 1;
          expect(store.scan(scanned, at, limit)).toEqual(model.scan(scanned, at, limit));
          for (const offset of [at, Math.max(at - limit, 0)])
            expect(firstRow(store, scanned, offset)).toEqual(model.scan(scanned, offset, 1));
        }
      }
    }),
    { numRuns: 20 },
  );
});

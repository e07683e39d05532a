/**
 * The write-behind state must equal the applied rows; any difference breaks
 * `write-behind-consistent`.
 */

import { beforeEach, describe, expect, test } from "vitest";
import type { VersionedStore } from "../../../src/state/table/versioned-store.ts";
import { WriteBehindStore } from "../../../src/state/table/write-behind-store.ts";
import { CURRENT_BUILD } from "../tool/build.ts";
import type { Counts } from "../tool/coverage.ts";
import { InvariantBroken } from "../world/observation.ts";
import { Disk, StaleInstance } from "./disk.ts";
import type { WriteBehindOptions } from "./write-behind-options.ts";
import { WriteBehindState } from "./write-behind-state.ts";

const VALUE = Uint8Array.of(7);
const OTHER = Uint8Array.of(8);

let disk: Disk;
let counts: Counts;

beforeEach(() => {
  disk = new Disk();
  counts = {};
  disk.begin();
});

function writeBehindOptions(
  records: number,
  code = CURRENT_BUILD.writeBehindCode,
): WriteBehindOptions {
  const count = (what: string): void => {
    counts[what] = (counts[what] ?? 0) + 1;
  };
  return { code, limits: { rows: 99, bytes: 9999, records, tailBytes: 0 }, count };
}

/** An instance that has replayed missing batches with `replay`. */
function started(instance: number, records: number, replay = (_: VersionedStore): void => {}) {
  disk.owner = instance;
  const state = new WriteBehindState(disk, instance, writeBehindOptions(records));
  replay(state);
  state.started();
  return state;
}

/** Writes the rows below `endOffset`, which are due. */
function flush(state: WriteBehindState, endOffset: number): void {
  state.onCommit(endOffset);
  while (state.isWriteDue) state.writeDue();
}

describe("after a start", () => {
  beforeEach(() => {
    const state = started(1, 2);
    state.putAll(0, [{ key: "a", value: VALUE }]);
    state.putAll(1, [{ key: "b", value: VALUE }]);
    flush(state, 2);
    state.putAll(2, [{ key: "a", value: null }]);
    expect(counts).toEqual({ "write-behind: flush when due": 1 });
    expect(disk.table.endOffset).toBe(2);
  });

  test("buffered rows must be replayed, and then read as before", () => {
    const state = started(2, 2, (again) => again.putAll(2, [{ key: "a", value: null }]));
    expect(counts["write-behind: replay at a start"]).toBe(1);
    expect(state.get("a", 2)).toBe(null);
    expect(state.get("a", 1)?.value).toEqual(VALUE);
    expect(counts["write-behind: read at an old offset"]).toBe(1);
  });

  test.each<[string, string, (again: VersionedStore) => void]>([
    [
      "nothing",
      "the batch applied at 2 is not replayed",
      (on) => (on as WriteBehindState).readAll(),
    ],
    ["another row", "b is replayed at 2", (on) => on.putAll(2, [{ key: "b", value: null }])],
    ["another value", "a is replayed at 2", (on) => on.putAll(2, [{ key: "a", value: OTHER }])],
    ["fewer rows", "different rows are replayed at 2", (on) => on.putAll(2, [])],
    ["a batch that the table has", "1 is replayed, expected 2", (on) => on.putAll(1, [])],
  ])("replaying %s breaks write-behind-consistent", (_, fact, replay) => {
    expect(() => started(2, 2, replay)).toThrow(InvariantBroken);
    expect(() => started(2, 2, replay)).toThrow(`write-behind-consistent: ${fact}`);
  });

  test("the replay may continue after the start, and reads return what is replayed so far", () => {
    const state = started(2, 2);
    expect(counts["write-behind: replay continues after the start"]).toBe(1);
    expect(state.get("a", 2)?.value).toEqual(VALUE);
    state.putAll(2, [{ key: "a", value: null }]);
    expect(state.get("a", 2)).toBe(null);
    state.readAll();
  });

  test("a truncation before the end of the replay removes the missing batches", () => {
    const state = started(2, 2);
    state.truncate(2);
    expect(counts["write-behind: truncation before the end of the replay"]).toBe(1);
    state.putAll(2, [{ key: "c", value: VALUE }]);
    state.readAll();
  });

  test("a table whose end offset is too high breaks write-behind-consistent", () => {
    disk.putVersions([], 3);
    expect(() => started(2, 2)).toThrow(
      "write-behind-consistent: the table at 2: 2 rows are read, 1 were applied",
    );
  });
});

describe("reads of the write-behind store", () => {
  /** Buffers nothing and finds nothing. */
  class Forgetful extends WriteBehindStore {
    override get = () => null;
    override scan = () => [];
  }

  function forgetful(): WriteBehindState {
    disk.owner = 1;
    const code = { ...CURRENT_BUILD.writeBehindCode, WriteBehindStore: Forgetful };
    const state = new WriteBehindState(disk, 1, writeBehindOptions(9, code));
    state.started();
    state.putAll(0, [{ key: "a", value: VALUE }]);
    return state;
  }

  test("a missing row breaks write-behind-consistent", () => {
    const state = forgetful();
    expect(() => state.get("a", 0)).toThrow("a at 0: nothing is read, a of 0 (1 bytes)");
    expect(() => state.readAll()).toThrow("0 rows are read, 1 were applied");
  });

  test("an inspection reads the expected rows and writes nothing", () => {
    const state = started(1, 9);
    state.putAll(0, [{ key: "a", value: VALUE }]);
    const range = { start: "a", end: "b" };
    expect(state.whileInspected(() => state.scan(range, 0, 9))).toHaveLength(1);
    expect(disk.table.endOffset).toBe(0);
    expect(counts).toEqual({});
    state.scan(range, 0, 9);
    expect(counts).toEqual({ "write-behind: scan of buffered rows": 1 });
  });
});

test("a stale instance reads buffered rows, and is ended when it reads the table", () => {
  const state = started(1, 9);
  state.putAll(0, [{ key: "a", value: VALUE }]);
  disk.owner = 2;
  expect(state.get("a", 0)?.value).toEqual(VALUE);
  expect(counts).toEqual({ "write-behind: read from memory by a stale instance": 1 });
  expect(() => state.get("b", 0)).toThrow(StaleInstance);
});

test("a stale instance applies further batches in memory only", () => {
  const state = started(1, 9);
  state.putAll(0, [{ key: "a", value: VALUE }]);
  disk.owner = 2;
  state.putAll(1, [{ key: "a", value: OTHER }]);
  expect(state.get("a", 1)?.value).toEqual(OTHER);
  expect(disk.state.lastOffset).toBe(0);
});

test("a rolled back transaction undoes its flush", () => {
  const state = started(1, 2);
  state.putAll(0, [{ key: "a", value: VALUE }]);
  disk.commit();
  disk.begin();
  state.putAll(1, [{ key: "b", value: VALUE }]);
  flush(state, 2);
  expect([disk.table.endOffset, disk.state.lastOffset]).toEqual([2, 1]);
  disk.rollback();
  expect([disk.table.endOffset, disk.state.lastOffset]).toEqual([0, 0]);
});

test("truncations are counted by whether they reach below the flushed offset", () => {
  const state = started(1, 2);
  for (const offset of [0, 1]) state.putAll(offset, [{ key: "a", value: VALUE }]);
  flush(state, 2);
  state.putAll(2, [{ key: "a", value: VALUE }]);
  state.truncate(2);
  expect(counts["write-behind: truncation of buffered rows"]).toBe(1);
  expect(disk.table.endOffset).toBe(2);
  state.truncate(1);
  expect(counts["write-behind: truncation below the flushed offset"]).toBe(1);
  expect([disk.table.endOffset, state.get("a", 9)?.offset]).toEqual([1, 0]);
});

/** A controller never continues after a storage failure, and keeps nothing of the transaction. */

import { beforeEach, expect, test, vi } from "vitest";
import { DamageError } from "../../../src/base/damage-error.ts";
import type { ControllerNode, NodeFactory } from "../../../src/controller/node/node-event.ts";
import type { Env } from "../../../workers/bindings/env.ts";
import { HOST_VARIABLE } from "../../../workers/bindings/host.ts";
import { HostFaults } from "../../../workers/bindings/host-faults.ts";
import { abortObject } from "../../../workers/controller/faults/abort-object.ts";
import { durableSql, writeProbe } from "../../../workers/controller/platform/durable-sql.ts";
import { MAX_DATABASE_BYTES } from "../../../workers/controller/platform/sql-limits.ts";
import { startNode } from "../../../workers/controller/start-node.ts";
import { muteLog, ObjectState } from "./object-state.ts";

const LOCAL = { [HOST_VARIABLE]: "single-process" };
const LOST_OFFSETS = { firstOffset: 5, endOffset: 9 };
const LOSS = new DamageError("committed-records", "the leader lacks them", LOST_OFFSETS);

beforeEach(muteLog);

function fail(): never {
  throw new Error("disk I/O error");
}

/** Controller 2, on Cloudflare unless the variables describe another host. */
function controller(variables = {}) {
  const object = new ObjectState("controller-2");
  const faults = new HostFaults(2);
  const context = { ctx: object.ctx, env: variables as Env, controllerId: 2, faults, log() {} };
  faults.onStart(0);
  return {
    object,
    faults,
    abort: (error: Error) => expect(() => abortObject(context, error)).toThrow(error),
    /** Returns what the new node was given. */
    start(create: NodeFactory = () => ({}) as ControllerNode) {
      const createNode = vi.fn(create);
      startNode(context, createNode, { nowMs: 0, properties: {} });
      const [sql, options] = createNode.mock.lastCall!;
      return { sql, ...options };
    },
  };
}

test.each(["disk I/O error", "database or disk is full: SQLITE_FULL"])(
  "a failed write or read throws, and is not retried: %s",
  (message) => {
    const exec = vi.fn().mockThrow(new Error(message));
    const sql = durableSql({ exec } as unknown as SqlStorage, 2);
    expect(() => sql.exec("DELETE FROM votes")).toThrow(message);
    expect(() => sql.all("SELECT * FROM votes")).toThrow(message);
    expect(exec).toHaveBeenCalledTimes(2);
  },
);

test("a read that fails among its rows, or at the size of the database, returns no result", () => {
  const storage = { exec: () => ({ toArray: fail }) };
  Object.defineProperty(storage, "databaseSize", { get: fail });
  const sql = durableSql(storage as unknown as SqlStorage, 2);
  expect(() => sql.all("SELECT * FROM votes")).toThrow("disk I/O error");
  expect(() => sql.space?.()).toThrow("disk I/O error");
});

test("a stored zero or empty text is not read as null", () => {
  const rows = controller().start().sql.all("SELECT 0 AS zero, '' AS text, NULL AS none");
  expect(rows).toEqual([{ zero: 0, text: "", none: null }]);
});

test("the write probe succeeds only if its write has reached the disk", async () => {
  const probe = async (exec: () => void, flush: () => void) =>
    writeProbe({ sql: { exec }, sync: async () => flush() } as unknown as DurableObjectStorage, 2);
  await expect(probe(fail, () => {})).rejects.toThrow("disk I/O error");
  await expect(probe(() => {}, fail)).rejects.toThrow("disk I/O error");
});

test.each([
  new Error("a bug"),
  new Error("SQLITE_FULL"),
  new DamageError("snapshot", "a flipped bit"),
  LOSS,
])("the object is aborted at once, before the platform can commit: %s", (error) => {
  for (const { object, abort } of [controller(), controller(LOCAL)]) {
    abort(error);
    expect(object.calls).toEqual(["abort"]);
  }
});

test("the next start learns of damage once, although no code runs after the abort", () => {
  const { object, abort, start } = controller();
  const damage = new DamageError("snapshot", "a flipped bit");
  vi.spyOn(object.ctx, "abort").mockThrow(damage);
  abort(damage);
  expect(start().damage).toEqual({ part: "snapshot", detail: "a flipped bit" });
  expect(start().damage).toBeUndefined();
});

test.each([
  [{}, true],
  [{ 1: { lostOffsets: LOST_OFFSETS } }, true],
  [{ 2: { lostOffsets: { ...LOST_OFFSETS, endOffset: 8 } } }, true],
  [{ 2: { lostOffsets: { ...LOST_OFFSETS, firstOffset: 6 } } }, true],
  [{ 2: { lostOffsets: LOST_OFFSETS } }, false],
])("committed records are discarded only after the host has copied them: %j", (copies, waits) => {
  const { abort, faults } = controller({ ...LOCAL, QUARANTINED_LOGS: JSON.stringify(copies) });
  abort(LOSS);
  expect(faults.isAwaitingQuarantine).toBe(waits);
});

test("a failed start leaves the database unchanged", () => {
  const { object, start } = controller();
  const migrate: NodeFactory = (sql) => {
    sql.exec("CREATE TABLE half_migrated (id INTEGER)");
    return fail();
  };
  expect(() => start(migrate)).toThrow("disk I/O error");
  expect(object.sql.all("SELECT name FROM sqlite_schema")).toEqual([]);
});

test("a controller learns that its own storage was lost, salvaged or full", () => {
  const { abort, start } = controller({
    ...LOCAL,
    LOST_STORAGE: JSON.stringify({ 1: "other", 2: "lost" }),
    SALVAGED: JSON.stringify({ 1: "other", 2: "salvaged" }),
  });
  expect(start()).toMatchObject({ lostStorage: "lost", salvaged: "salvaged", wasFull: false });
  abort(new Error("database or disk is full: SQLITE_FULL"));
  expect(start().wasFull).toBe(true);
});

test("only on Cloudflare does the free space end at the platform's limit", () => {
  expect(controller().start().sql.space?.().freeBytes).toBe(MAX_DATABASE_BYTES - 4096);
  expect(controller(LOCAL).start().sql.space?.().freeBytes).toBe(Number.POSITIVE_INFINITY);
});

test("each start gets new random seeds, and the seed for secrets is a separate one", () => {
  const { start } = controller();
  const seeds = [start(), start()].flatMap(({ seed, secretSeed }) => [seed, secretSeed]);
  expect(new Set(seeds.map((bytes) => bytes?.subarray(0, 16).join())).size).toBe(4);
});

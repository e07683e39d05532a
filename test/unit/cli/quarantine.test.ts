// The quarantine of damaged databases, and the host's decisions about it.

import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, test } from "vitest";
import {
  databasePaths,
  incompletenessOf,
  singleFolder,
} from "../../../host/storage/databases/controller-databases.ts";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import {
  completeQuarantine,
  DATABASE_FILES,
  endLoss,
  lossOf,
  quarantine,
} from "../../../host/storage/databases/quarantine.ts";
import { Recoveries } from "../../../host/workerd/recoveries.ts";
import { StorageGuard } from "../../../host/workerd/storage-guard.ts";
import { NO_ELECTION, SqlElectionStore } from "../../../src/raft/storage/election-store.ts";
import type { Env } from "../../../workers/bindings/env.ts";
import { HOST_VARIABLE } from "../../../workers/bindings/host.ts";
import { needsQuarantine } from "../../../workers/controller/faults/log-quarantine.ts";
import { testFolder } from "../../support/command.ts";

const CORRUPT = "database disk image is malformed: SQLITE_CORRUPT";

/** A data folder with a database of controller 2 in the layout for one process. */
function newFolder() {
  const data = testFolder();
  const [database = ""] = databasePaths(data, 2);
  mkdirSync(dirname(database), { recursive: true });
  const write = (text: string): void => {
    for (const suffix of ["", "-wal"]) writeFileSync(database + suffix, text + suffix);
  };
  write("original");
  return { data, database, write, copies: join(singleFolder(data), "quarantine") };
}

/** The guard of a process with three controllers that have a role. */
function newGuard(data: string) {
  const guard = new StorageGuard({
    folder: singleFolder(data),
    controllerIds: [1, 2, 3],
    recoveries: new Recoveries([1, 2, 3], undefined),
    print: () => {},
  });
  const send = (event: string, controllerId: number, fields: object = {}) =>
    guard.onLine(JSON.stringify({ event, controllerId, ...fields }));
  guard.beforeStart();
  for (const id of [1, 2, 3]) send("role-changed", id);
  return { guard, send };
}

test("the first copy of an unfinished recovery is kept, and besides it the newest two", () => {
  const { database, write, copies } = newFolder();
  for (let count = 1; count <= 11; count++) {
    quarantine(database, 2, `damage ${count}`);
    write("partial");
  }
  expect(readdirSync(copies)).toEqual(["controller-2.1", "controller-2.10", "controller-2.11"]);
  expect(readFileSync(join(copies, "controller-2.1", basename(database)), "utf8")).toBe("original");
  endLoss(database);
  quarantine(database, 2, "later damage");
  expect(readdirSync(copies)).toEqual(["controller-2.11", "controller-2.12"]);
});

test("a crash during the move leaves no half database", () => {
  const { database, copies } = newFolder();
  const copy = join(copies, "controller-2.1", basename(database));
  writeFileSync(`${database}-lost`, "controller-2.1\ncontroller-2.1\ndamage\n");
  mkdirSync(dirname(copy), { recursive: true });
  renameSync(`${database}-wal`, `${copy}-wal`);
  completeQuarantine(database);
  expect([existsSync(database), lossOf(database)]).toEqual([false, "damage"]);
  expect(readdirSync(dirname(copy))).toEqual([basename(copy), `${basename(copy)}-wal`]);
});

test("the marker exists before any file is moved", () => {
  const { database, copies } = newFolder();
  symlinkSync("absent", copies);
  expect(() => quarantine(database, 2, "damage")).toThrow();
  expect([lossOf(database), existsSync(`${database}-wal`)]).toEqual(["damage", true]);
});

test("a database that fails while it is used is moved before the next start", () => {
  const { data, database } = newFolder();
  const { guard, send } = newGuard(data);
  expect(send("database-failed", 2, { reason: CORRUPT })).toBe(
    "the database of controller 2 is damaged",
  );
  expect(guard.beforeStart()).toEqual({
    LOST_STORAGE: JSON.stringify({ 2: CORRUPT }),
    QUARANTINED_LOGS: "{}",
  });
  send("storage-lost", 2);
  send("role-changed", 2);
  expect([existsSync(database), lossOf(database)]).toEqual([false, CORRUPT]);
  send("fault-cleared", 2, { fault: "storage-lost" });
  expect(guard.beforeStart()).toEqual({ LOST_STORAGE: "{}", QUARANTINED_LOGS: "{}" });
});

test("committed records are copied before the next start, which fails without the copy, and later damage does not delete them", () => {
  const { data, database, write, copies } = newFolder();
  const { guard, send } = newGuard(data);
  const lostOffsets = { firstOffset: 5, endOffset: 10 };
  expect(send("quarantine-requested", 2, { detail: "offsets 5 to 9", ...lostOffsets })).toBe(
    "the log of controller 2 is copied into quarantine",
  );
  symlinkSync("absent", copies);
  expect(() => guard.beforeStart()).toThrow("quarantine");
  unlinkSync(copies);
  const folder = join(copies, "committed-2.1");
  expect(guard.beforeStart()).toEqual({
    LOST_STORAGE: "{}",
    QUARANTINED_LOGS: JSON.stringify({
      2: { detail: `offsets 5 to 9; they are kept in ${folder}`, lostOffsets },
    }),
  });
  expect(guard.beforeStart().QUARANTINED_LOGS).toBe("{}");
  for (let count = 0; count < 4; count++) {
    quarantine(database, 2, "damage");
    write("later");
  }
  expect(readFileSync(join(folder, `${basename(database)}-wal`), "utf8")).toBe("original-wal");
});

const VOTE = { ...NO_ELECTION, leaderEpoch: 7, votedId: 3 };

/** Gives the controllers the files of a process that was killed after a vote and more commits. */
function writeDatabases(data: string, ...controllerIds: number[]): void {
  const source = join(testFolder(), "source");
  const sql = new NodeSql(source);
  sql.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF");
  new SqlElectionStore(sql).save(VOTE);
  sql.exec("CREATE TABLE later (n); PRAGMA wal_checkpoint(TRUNCATE)");
  for (const n of [1, 2, 3]) sql.exec("INSERT INTO later VALUES (?)", n);
  const databases = controllerIds.map((id) => databasePaths(data, id)[0]!);
  for (const database of databases)
    for (const suffix of DATABASE_FILES) copyFileSync(source + suffix, database + suffix);
  sql.close();
}

function flipBit(path: string, position: number): void {
  const bytes = readFileSync(path);
  const index = position < 0 ? bytes.length + position : position;
  bytes[index]! ^= 1;
  writeFileSync(path, bytes);
}

test("storage counts as complete only if the last run had caught up, and no controller lost a commit", () => {
  const { data, database } = newFolder();
  writeDatabases(data, 1, 2, 3);
  const { guard } = newGuard(data);
  const isComplete = () => guard.beforeStart().IS_STORAGE_COMPLETE;
  guard.onCaughtUp();
  expect([isComplete(), isComplete()]).toEqual(["true", undefined]);
  guard.onCaughtUp();
  flipBit(`${database}-wal`, -1);
  expect(isComplete()).toBeUndefined();
});

test("a rescued vote reaches only the next start, because the controller may vote again", () => {
  const { data, database } = newFolder();
  const { guard } = newGuard(data);
  writeDatabases(data, 2);
  flipBit(`${database}-wal`, 1000);
  expect(JSON.parse(guard.beforeStart().SALVAGED!)).toMatchObject({ 2: { election: VOTE } });
  expect(guard.beforeStart().SALVAGED).toBeUndefined();
});

test("the same committed records are copied only once, also under another leader", () => {
  const copied = { 2: { detail: "of leader 1", lostOffsets: { firstOffset: 5, endOffset: 10 } } };
  const env = {
    [HOST_VARIABLE]: "single-process",
    QUARANTINED_LOGS: JSON.stringify(copied),
  } as Env;
  const needsCopy = (firstOffset: number, endOffset: number) =>
    needsQuarantine(env, 2, {
      part: "committed-records",
      detail: "of leader 3",
      lostOffsets: { firstOffset, endOffset },
    });
  expect(needsCopy(5, 10)).toBe(false);
  expect([needsCopy(5, 91), needsCopy(4, 10), needsCopy(-1, 10)]).toEqual([true, true, true]);
});

test("a failing database stays in place while another controller is repaired", () => {
  const { send } = newGuard(newFolder().data);
  send("log-damaged", 1);
  expect(send("database-failed", 2, { reason: CORRUPT })).toBeNull();
  send("fault-cleared", 1, { fault: "log-damaged" });
  expect(send("database-failed", 2, { reason: CORRUPT })).not.toBeNull();
});

test("the end of one controller's repair does not end that of another", () => {
  const { send } = newGuard(newFolder().data);
  for (const id of [1, 3]) send("log-damaged", id);
  send("fault-cleared", 1, { fault: "log-damaged" });
  send("role-changed", 3);
  expect(send("database-failed", 2, { reason: CORRUPT })).toBeNull();
});

test("a failing database is replaced once the other repair has ended, and then holds up the next", () => {
  const { guard, send } = newGuard(newFolder().data);
  send("log-damaged", 1);
  send("database-failed", 2, { reason: CORRUPT });
  expect(guard.reconsider()).toBeNull();
  send("fault-cleared", 1, { fault: "log-damaged" });
  expect(guard.reconsider()).toBe("the database of controller 2 is damaged");
  expect(send("database-failed", 3, { reason: CORRUPT })).toBeNull();
});

test("an error that may not be damage counts only when one controller has it three times in one run", () => {
  const { guard, send } = newGuard(testFolder());
  const fail = (id: number) => send("database-failed", id, { reason: "no table: SQLITE_ERROR" });
  expect([1, 2, 3, 2].map(fail)).toEqual([null, null, null, null]);
  guard.beforeStart();
  for (const id of [1, 2, 3]) send("role-changed", id);
  expect([2, 2, 2].map(fail)).toEqual([null, null, "the database of controller 2 is damaged"]);
});

const ROLE = { event: "role-changed" };
const LOST = { event: "storage-lost" };
const DAMAGED = { event: "log-damaged" };
const REPAIRED = { event: "fault-cleared", fault: "storage-lost" };
const FAILED = { event: "database-failed", reason: CORRUPT };

test.each([
  [
    "is repaired after it has a role",
    [ROLE, LOST, ROLE, REPAIRED],
    "intact repairing repairing intact",
  ],
  ["starts without its storage", [LOST, ROLE, REPAIRED], "closed repairing intact"],
  ["starts with a damaged log", [DAMAGED, REPAIRED, LOST], "repairing intact closed"],
  ["clears another fault", [DAMAGED, { ...REPAIRED, fault: "disk-full" }], "repairing"],
  ["is needed, and fails before it has a role", [DAMAGED, FAILED], "repairing closed"],
  ["is needed, and fails after it has a role", [ROLE, FAILED], "intact"],
])("the conditions of a controller that %s", (_, events, expected) => {
  const conditions: string[] = [];
  const guard = new StorageGuard({
    folder: singleFolder(testFolder()),
    controllerIds: [2],
    recoveries: { set: (_id, condition) => conditions.push(condition), canSpare: () => false },
    print: () => {},
  });
  for (const event of events) guard.onLine(JSON.stringify({ ...event, controllerId: 2 }));
  expect(conditions.join(" ")).toBe(expected);
});

test("a full disk and text from a client are no damage", () => {
  const { send } = newGuard(newFolder().data);
  for (let count = 0; count < 5; count++) {
    expect(
      send("database-failed", 2, { reason: "database or disk is full: SQLITE_FULL" }),
    ).toBeNull();
    expect(send("controller-aborted", 2, { reason: CORRUPT })).toBeNull();
  }
});

test.each([true, false])(
  "an error of workerd is attributed by its reference, in either order",
  (isEventFirst) => {
    const { guard } = newGuard(newFolder().data);
    const event =
      '{"event":"internal-error","controllerId":3,"reason":"internal error; reference = a1"}';
    const messages = [
      `workerd/jsg/util.c++:415: error: e = failed: SQLite failed; dbErrorMessage(err, db) = ${CORRUPT}`,
      "details: 0x0d3b1bbd08ecf715",
      "stack: workerd@28a3c60; sentryErrorContext = jsgInternalError; wdErrId = a1; sentryTag = SENTRY_DO",
    ];
    const lines = isEventFirst ? [event, ...messages] : [...messages, event];
    expect(lines.map((line) => guard.onLine(line))).toEqual([
      null,
      null,
      null,
      "the database of controller 3 is damaged",
    ]);
  },
);

test("a write-ahead log without its database makes the storage incomplete", () => {
  const { data, database } = newFolder();
  expect(incompletenessOf(data, 2)).toBeNull();
  renameSync(database, `${database}-away`);
  expect(incompletenessOf(data, 2)).toBe("a write-ahead log has no database");
});

/** Storage: responses wait for the write, writes are atomic, and damaged data is detected. */

import { expect, test } from "vitest";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import type { Row, Sql, SqlValue } from "../../../src/base/sql.ts";
import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import { createControllerNode } from "../../../src/controller/controller-node.ts";
import type { ApiReply, ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { ControllerNode } from "../../../src/controller/node/node-event.ts";
import { sqlStores } from "../../../src/controller/storage/node-stores.ts";
import { readBatch } from "../../../src/protocol/record-batch.ts";
import { SqlElectionStore } from "../../../src/raft/storage/election-store.ts";
import { SqlLog } from "../../../src/raft/storage/sql-log.ts";
import { Cluster } from "../../harness/controller/cluster.ts";
import { damageRow } from "../../support/damage-row.ts";
import { storeState } from "../../support/store-state.ts";
import { creation, joinBroker, registration } from "../controller/kafka/requests.ts";
import { dataBatch } from "../raft/lone-replica.ts";

/** A disk on which every write fails after a given number of writes. */
class FailingDisk implements Sql {
  readonly sql = new NodeSql();
  writesLeft = Number.POSITIVE_INFINITY;

  exec(statement: string, ...params: SqlValue[]): void {
    if (this.writesLeft === 0) throw new Error("disk full");
    this.writesLeft -= 1;
    this.sql.exec(statement, ...params);
  }

  all(statement: string, ...params: SqlValue[]): Row[] {
    return this.sql.all(statement, ...params);
  }
}

/** A sole controller on such a disk, formatted and leading its first epoch. */
class SoleController {
  readonly disk = new FailingDisk();
  readonly cluster = new Cluster({ seed: 5, controllers: 1 });
  #node: ControllerNode | null = null;
  #calls = 0;

  constructor() {
    this.start();
    expect(this.api({ kind: "format", document: this.document })).toMatchObject({
      kind: "formatted",
    });
  }

  get document(): FormatDocument {
    return this.cluster.document;
  }

  start(): void {
    const properties = { "quorate.start.wait.ms": "0" };
    const options = { controllerId: 1, seed: new Uint8Array(16).fill(3), nowMs: 0, properties };
    this.#node = this.disk.sql.transactionSync(() => createControllerNode(this.disk, options));
  }

  /** Starts the controller, which must stay closed. Returns the detail of its fault. */
  startDamaged(): string | undefined {
    this.start();
    const reply = this.api({ kind: "status" });
    expect(reply).toMatchObject({ status: { role: "recovering" } });
    return reply.kind === "status" ? reply.status.faults[0]?.detail : undefined;
  }

  /**
   * Handles an event and returns the response. If it throws, the transaction is rolled back and the
   * controller stops.
   */
  api(request: ApiRequest): ApiReply {
    const node = this.#node!;
    const callId = this.#calls++;
    this.#node = null;
    const event = { kind: "api", callId, request } as const;
    const effects = this.disk.sql.transactionSync(() => node.handle([event], 0));
    this.#node = node;
    const response = effects.find((effect) => effect.kind === "api-reply");
    return response?.reply as ApiReply;
  }

  register(brokerId: number): ApiReply {
    const body = registration(this.cluster, brokerId);
    return this.api({ kind: "write", sender: null, api: "brokerRegistration", body });
  }

  brokers(): number[] {
    const reply = this.api({ kind: "read", sender: null, read: { what: "brokers" } });
    if (reply.kind !== "result" || reply.result.what !== "brokers") throw new Error(reply.kind);
    return reply.result.brokers.map(({ brokerId }) => brokerId);
  }

  status() {
    const reply = this.api({ kind: "status" });
    if (reply.kind !== "status") throw new Error(reply.kind);
    const { role, epoch, highWatermark, logEndOffset } = reply.status;
    return { role, epoch, highWatermark, logEndOffset };
  }
}

test("etcd-14370: a sole voter does not respond before it has stored a change, whichever write fails", () => {
  let failures = 0;
  for (let writes = 0; ; writes++) {
    const sole = new SoleController();
    sole.disk.writesLeft = writes;
    let answered = false;
    try {
      expect(sole.register(101)).toMatchObject({ kind: "written", body: { errorCode: 0 } });
      answered = true;
    } catch (error) {
      expect((error as Error).message).toBe("disk full");
      failures += 1;
    }
    sole.disk.writesLeft = Number.POSITIVE_INFINITY;
    sole.start();
    expect(sole.status()).toMatchObject({ role: "leader", epoch: 2 });
    expect(sole.brokers()).toEqual(answered ? [101] : []);
    if (answered) break;
  }
  // Only the log is written before the response. The state is derived from it later.
  expect(failures).toBe(1);
});

test("KAFKA-13104: a controller that has aborted does not lead the same epoch again", () => {
  const sole = new SoleController();
  const before = sole.status();
  expect(before).toMatchObject({ role: "leader", epoch: 1 });
  sole.disk.writesLeft = 0;
  expect(() => sole.register(101)).toThrow("disk full");
  expect(() => sole.status()).toThrow();
  sole.disk.writesLeft = Number.POSITIVE_INFINITY;
  sole.start();
  const { logEndOffset } = before;
  expect(sole.status()).toEqual({
    role: "leader",
    epoch: 2,
    highWatermark: logEndOffset + 1,
    logEndOffset: logEndOffset + 1,
  });
  expect(sole.register(101)).toMatchObject({ body: { brokerEpoch: BigInt(logEndOffset + 2) } });
});

test("KAFKA-14273: a stored election is replaced as a whole or not at all", () => {
  const sole = new SoleController();
  const stored = () => new SqlElectionStore(sole.disk.sql).load();
  for (let writes = 0; stored()?.leaderEpoch === 1; writes++) {
    const before = stored();
    sole.disk.writesLeft = writes;
    try {
      sole.start();
    } catch {
      expect(stored()).toEqual(before);
      continue;
    }
    expect(stored()).toMatchObject({ leaderId: 1, leaderEpoch: 2, votedId: 1 });
  }
  sole.disk.writesLeft = Number.POSITIVE_INFINITY;
  expect(sole.status()).toMatchObject({ role: "leader", epoch: 2 });
});

test("KAFKA-15412: a controller does not start with a stored election in an unknown format", () => {
  const sole = new SoleController();
  sole.disk.sql.exec("UPDATE raft_election SET format_version = 3");
  expect(sole.startDamaged()).toBe("election: the row fails its checksum");
  sole.disk.sql.exec("UPDATE raft_election SET format_version = 2");
  sole.start();
  expect(sole.status().epoch).toBe(2);
});

test("KAFKA-13884: a follower stores fetched records before its next fetch", () => {
  const cluster = new Cluster({ seed: 7 });
  cluster.format();
  const leader = cluster.leader();
  const follower = cluster.ids.find((id) => id !== leader)!;
  const stream = cluster.connect(leader);
  joinBroker(cluster, stream);
  stream.post("createTopics", creation("t"));
  const { logEndOffset } = cluster.status(leader);
  const holds = () => cluster.status(follower).logEndOffset === logEndOffset;
  cluster.runUntil(holds, "the follower holds the topic");
  cluster.kill(follower);
  cluster.start(follower);
  expect(cluster.status(follower)).toMatchObject({ role: "follower", logEndOffset });
});

test("KAFKA-14104: a controller does not start with a damaged control record", () => {
  const sole = new SoleController();
  sole.register(101);
  const { logEndOffset } = sole.status();
  damageRow(sole.disk.sql, logEndOffset - 1);
  // The record is not in the stored state yet, so the start has to apply it.
  expect(sole.startDamaged()).toContain(`row at offset ${logEndOffset - 1} has a damaged batch`);
  damageRow(sole.disk.sql, logEndOffset - 1);
  sole.start();
  expect(sole.status()).toMatchObject({ role: "leader", epoch: 2 });
  expect(sole.brokers()).toEqual([101]);
  storeState(sole.disk.sql);
  damageRow(sole.disk.sql, logEndOffset - 1);
  sole.start();
  expect(sole.status()).toMatchObject({ role: "leader", epoch: 3 });
  const range = { fromOffset: 0, maxRecords: 1000, maxWaitMs: 0 };
  expect(() => sole.api({ kind: "log", sender: null, form: "records", ...range })).toThrow(
    "has a damaged batch",
  );
  damageRow(sole.disk.sql, 0);
  expect(sole.startDamaged()).toContain("row at offset 0 has a damaged batch");
});

test("KAFKA-14104: a leader does not send damaged batches to other replicas", () => {
  const sql = new NodeSql();
  const before = new SqlLog(sql);
  for (const offset of [0, 1, 2]) before.append(readBatch(dataBatch(offset, 1))!);
  before.flush();
  // All three batches are in one row.
  damageRow(sql, 0);
  const log = new SqlLog(sql);
  expect(() => log.read(1, 1000, 3)).toThrow(
    "Damaged log: the row at offset 0 has a damaged batch",
  );
});

test("a log that ends before the state is damaged", () => {
  const sole = new SoleController();
  sole.register(101);
  const { sql } = sole.disk;
  const { logEndOffset } = sole.status();
  storeState(sql);
  sql.exec("DELETE FROM raft_batch WHERE last_offset = ?", logEndOffset - 1);
  expect(() => sqlStores(sql)).toThrow(
    `Damaged log: the records from ${logEndOffset - 1} to ${logEndOffset} are missing`,
  );
});

/**
 * The removal of a broker from its partitions can take many events. Brokers still see one batch
 * with Apache's records, and whatever arrives meanwhile takes effect either before it or after it.
 */

import { describe, expect, test, vi } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { WORK } from "../../../../src/limits/limits.ts";
import type { ApiName, RequestInit } from "../../../../src/protocol/apis.ts";
import { APIS } from "../../../../src/protocol/apis.ts";
import { decodeRecord, type MetadataRecord } from "../../../../src/protocol/metadata-record.ts";
import { readRecords } from "../../../../src/protocol/record-batch.ts";
import { decodeResponse } from "../../../../src/protocol/request-frame.ts";
import { creation, heartbeat } from "../kafka/requests.ts";
import { MonitoredBrokers, TRIMMED_LOG } from "./monitored-brokers.ts";

const [LED, FOLLOWED] = [
  [101, 102, 103],
  [102, 103, 101],
];
const NO_LEADER_CHANGE = -2;
/** Broker 101 has 43 replicas, and leads 21 of them. */
const REPLICAS = 43;

/** With the default budget of 1, each step of a decision takes an event of its own. */
class Brokers extends MonitoredBrokers {
  readonly #startOffset: number;

  constructor(workBudget = 1, properties = {}) {
    super({ workBudget, properties, metadataVersion: 27 });
    for (const name of ["events", "__transaction_state"])
      this.createTopic(name, [...Array(10).fill(LED), ...Array(10).fill(FOLLOWED)]);
    this.pass(500);
    this.#startOffset = this.parts.log.endOffset;
  }

  get view() {
    return this.parts.metadata.committedView();
  }

  /** Sends a request on a new connection. The result returns the response, if there is one yet. */
  post<N extends ApiName>(api: N, body: RequestInit<N>) {
    const stream = this.open(1);
    stream.post(api, body);
    const version = APIS[api].request.maxVersion;
    return () => stream.frames[0] && decodeResponse(api, version, stream.frames[0]).body;
  }

  beat(id: number, fields: Partial<RequestInit<"brokerHeartbeat">> = {}) {
    const request = heartbeat(id, BigInt(this.view.broker(id)!.epoch));
    return this.post("brokerHeartbeat", { ...request, currentMetadataOffset: 10_000n, ...fields });
  }

  /** The batches since the topics were created, without causes and idle batches. */
  batches(): MetadataRecord[][] {
    const { log } = this.parts.metadata;
    const batches: MetadataRecord[][] = [];
    for (let batch = log.batchAt(this.#startOffset); batch !== null;) {
      const records = batch.control ? [] : readRecords(batch).map((one) => decodeRecord(one.value));
      batches.push(records.filter(({ type }) => type !== "noOp"));
      batch = log.batchAt(batch.lastOffset + 1);
    }
    return batches.filter((records) => records.length > 0);
  }

  /** Runs until a removal has been interrupted ten times in a row. It has written nothing yet. */
  untilCollecting(): void {
    const { scheduler, log } = this.parts;
    for (let interruptions = 0, nextMs = 0; interruptions < 10;) {
      if (this.cluster.nowMs >= nextMs) {
        for (const id of this.running) this.sendHeartbeat(id);
        nextMs = this.cluster.nowMs + 500;
      }
      this.cluster.step();
      interruptions = scheduler.isInterrupted("change") && log.isApplied ? interruptions + 1 : 0;
    }
    expect(this.batches()).toEqual([]);
  }
}

type Removal = (brokers: Brokers) => unknown;

const expire: Removal = (brokers) => brokers.running.delete(101);
const crash: Removal = (brokers) => brokers.crash(101);
const ask =
  (fields: Partial<RequestInit<"brokerHeartbeat">>): Removal =>
  (brokers) => [expire(brokers), brokers.beat(101, fields)];
const failDirectory: Removal = (brokers) =>
  brokers.beat(101, { offlineLogDirs: brokers.view.broker(101)!.logDirs });
const unregister: Removal = (brokers) => brokers.post("unregisterBroker", { brokerId: 101 });
const restart: Removal = (brokers) => {
  brokers.running.delete(101);
  while (brokers.register(101) !== ErrorCode.NONE) brokers.pass(10);
};

describe.each<[string, Removal, string]>([
  ["a crash", crash, "brokerRegistrationChange"],
  ["an expired session", expire, "brokerRegistrationChange"],
  ["a requested fencing", ask({ wantFence: true }), "brokerRegistrationChange"],
  ["a controlled shutdown", ask({ wantShutDown: true }), "brokerRegistrationChange"],
  ["a failed directory", failDirectory, "brokerRegistrationChange"],
  ["an unregistration", unregister, "unregisterBroker"],
  ["the registration of a new process", restart, "registerBroker"],
])("after %s", (_, remove, brokerRecord) => {
  function firstBatch(workBudget: number): MetadataRecord[] {
    const brokers = new Brokers(workBudget);
    remove(brokers);
    brokers.pass(11_000);
    return brokers.batches()[0]!;
  }

  test("one batch has all changes, and only the partitions that the broker led get new epochs", () => {
    const records = firstBatch(1);
    const leaders = records.flatMap((one) =>
      one.type === "partitionChange" ? one.data.leader : [],
    );
    expect(leaders.toSorted((a, b) => a - b)).toEqual([
      ...Array(22).fill(NO_LEADER_CHANGE),
      ...Array(21).fill(102),
    ]);
    expect(records.map(({ type }) => type).filter((type) => type !== "partitionChange")).toEqual([
      brokerRecord,
    ]);
    expect(records).toEqual(firstBatch(100_000));
  });
});

describe.each([
  ["an expired session", expire],
  ["a crash", crash],
])("while a broker is being fenced after %s", (_, fail) => {
  function collecting(properties = {}): Brokers {
    const brokers = new Brokers(1, properties);
    fail(brokers);
    brokers.untilCollecting();
    return brokers;
  }

  test("another broker's heartbeat is answered at once", () => {
    expect(collecting().beat(102)()).toMatchObject({ errorCode: 0, isFenced: false });
  });

  test("its own heartbeat waits for the fencing, and then unfences it", () => {
    const brokers = collecting();
    const response = brokers.beat(101);
    expect(response()).toBeUndefined();
    brokers.pass(100);
    expect(response()).toMatchObject({ errorCode: 0, isFenced: false });
    expect(brokers.batches().map((records) => [records.length, records.at(-1)])).toMatchObject([
      [REPLICAS + 1, { data: { brokerId: 101, fenced: 1 } }],
      [1, { data: { brokerId: 101, fenced: -1 } }],
    ]);
  });

  test("its next process registers after the fencing, at the first attempt", () => {
    const brokers = collecting();
    expect(brokers.register(101)).toBe(ErrorCode.NONE);
    expect(brokers.batches().map((records) => [records.length, records.at(-1)?.type])).toEqual([
      [REPLICAS + 1, "brokerRegistrationChange"],
      [1, "registerBroker"],
    ]);
  });

  test("a new topic waits for the fencing, and gets other brokers as its leaders", () => {
    const brokers = collecting();
    const topics = [{ name: "new", numPartitions: 4, replicationFactor: 1 }];
    brokers.admin.call("createTopics", { ...creation("new"), topics });
    expect(brokers.leaders("new").toSorted()).toEqual([102, 102, 103, 103]);
  });

  test("a failover leaves nothing behind, so the broker keeps its partitions if it returns", () => {
    const brokers = collecting();
    brokers.listeners.clear();
    brokers.restartController();
    for (const id of [101, 102, 103]) brokers.connect(id);
    brokers.pass(11_000);
    expect([brokers.verdicts, brokers.leaders()]).toEqual([[], [101, 102, 103]]);
  });
});

test("the old process of a broker is refused if its heartbeat arrives while the new one registers", () => {
  const brokers = new Brokers();
  const { epoch } = brokers.view.broker(101)!;
  brokers.running.delete(101);
  const { sessions } = brokers.parts.leadership.active!.scope;
  while (sessions.hasValidSession(101, epoch, brokers.cluster.nowMs)) brokers.pass(10);
  const registered = brokers.post("brokerRegistration", brokers.registrationOf(101));
  brokers.untilCollecting();
  const late = brokers.beat(101);
  brokers.pass(100);
  expect([registered()?.errorCode, late()?.errorCode]).toEqual([0, ErrorCode.STALE_BROKER_EPOCH]);
});

test("a removal that takes longer than a session fences neither the other brokers nor the one that asked", () => {
  const brokers = new Brokers(1, TRIMMED_LOG);
  const { cluster, parts } = brokers;
  const response = failDirectory(brokers) as () => unknown;
  const startMs = cluster.nowMs;
  // Only the collection is slow. The broker sends no other heartbeat while it waits.
  for (let i = 0; i < REPLICAS; i++) {
    cluster.nowMs += 250;
    for (const id of [102, 103]) expect(brokers.beat(id)()).toMatchObject({ isFenced: false });
    cluster.step();
    if (!parts.scheduler.isInterrupted("change")) break;
  }
  expect([cluster.nowMs - startMs > 9000, response()]).toEqual([true, undefined]);
  brokers.running.delete(101);
  brokers.pass(2000);
  expect([brokers.verdicts, brokers.leaders()]).toEqual([[], [102, 102, 103]]);
});

test("an unregistration is never refused for the work that it takes", () => {
  const brokers = new Brokers();
  using _limit = vi.spyOn(WORK, "requestUnits", "get").mockReturnValue(10 as never);
  expect(brokers.admin.call("unregisterBroker", { brokerId: 101 }).errorCode).toBe(ErrorCode.NONE);
});

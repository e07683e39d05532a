/**
 * A new process of a stock broker reports its directories under its predecessor's epoch, even
 * before it has registered. If it has lost a disk, such a report must not count as a move.
 */

import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { ELR_FEATURE } from "../../../../src/state/features/features.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { ClusterOptions } from "../../../harness/controller/cluster-options.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { uuid } from "../../state/cluster-state.ts";
import { heartbeat, registration } from "./requests.ts";

const [KEPT, LOST] = [uuid(1001), uuid(1002)];
const { NONE, STALE_BROKER_EPOCH } = ErrorCode;
const HEARTBEAT_MS = 2000;

/** A partition on the brokers 1, 2 and 3. Broker 3 has two disks, and its replica is on `LOST`. */
class Site {
  readonly cluster: Cluster;
  leaderId: number;
  readonly #topicId: string;
  /** The connections on which the running processes send their heartbeats, by broker ID. */
  readonly running = new Map<number, Stream>();
  #processes = 0;

  constructor({ elr = false, ...options }: Partial<ClusterOptions> & { elr?: boolean } = {}) {
    this.cluster = new Cluster({ seed: 1, metadataVersion: 27, ...options });
    Object.assign(this.cluster.document.features, { [ELR_FEATURE]: Number(elr) });
    this.cluster.format();
    this.leaderId = this.cluster.leader();
    this.start(1);
    this.start(2);
    this.start(3, [KEPT, LOST]);
    const assignments = [{ partitionIndex: 0, brokerIds: [1, 2, 3] }];
    const configs = [{ name: "min.insync.replicas", value: "2" }];
    const topic = { name: "t", numPartitions: -1, replicationFactor: -1, assignments, configs };
    const { topics } = this.connect().call("createTopics", { topics: [topic], timeoutMs: 5000 });
    this.#topicId = topics[0]!.topicId;
    expect(this.report(this.connect(), LOST)).toBe(NONE);
    this.pass(2 * HEARTBEAT_MS);
  }

  get view() {
    return this.cluster.parts(this.leaderId).metadata.view();
  }

  get partition() {
    return this.view.partition(this.#topicId, 0)!;
  }

  connect(): Stream {
    return this.cluster.connect(this.leaderId);
  }

  /** Registers a new process, and makes it active. */
  start(id: number, logDirs = [uuid(2000 + id)]): void {
    const request = registration(this.cluster, id, uuid(3000 + this.#processes++));
    const stream = this.connect();
    const response = stream.call("brokerRegistration", { ...request, logDirs });
    expect(response.errorCode).toBe(NONE);
    this.running.set(id, stream);
    this.beat(id);
  }

  beat(id: number, stream = this.running.get(id)!): void {
    const request = heartbeat(id, BigInt(this.view.broker(id)!.epoch));
    const currentMetadataOffset = BigInt(this.view.offset);
    const response = stream.call("brokerHeartbeat", { ...request, currentMetadataOffset });
    expect(response).toMatchObject({ errorCode: NONE, isFenced: false });
  }

  pass(ms: number): void {
    for (let leftMs = ms; leftMs > 0; leftMs -= HEARTBEAT_MS) {
      this.cluster.run(HEARTBEAT_MS);
      for (const id of this.running.keys()) this.beat(id);
    }
  }

  /** Restarts all controllers. The running brokers reconnect. */
  restartControllers(downMs: number): void {
    for (const id of this.cluster.ids) this.cluster.kill(id);
    this.cluster.run(downMs);
    for (const id of this.cluster.ids) this.cluster.start(id);
    this.leaderId = this.cluster.leader();
    for (const id of this.running.keys()) this.running.set(id, this.connect());
  }

  /** Reports the directory of broker 3 under the epoch in the metadata. Returns the error code. */
  report(stream: Stream, id: string): number {
    const brokerEpoch = BigInt(this.view.broker(3)!.epoch);
    const topics = [{ topicId: this.#topicId, partitions: [{ partitionIndex: 0 }] }];
    const request = { brokerId: 3, brokerEpoch, directories: [{ id, topics }] };
    const { directories } = stream.call("assignReplicasToDirs", request);
    return directories[0]!.topics[0]!.partitions[0]!.errorCode;
  }

  /**
   * Broker 3 starts with one disk, and keeps reporting it until its predecessor's session ends. It
   * then registers, after the other returning brokers.
   */
  returnWithOneDisk(...otherIds: number[]): void {
    const stream = this.connect();
    for (let round = 0; round < 6; round++) {
      this.report(stream, KEPT);
      this.pass(HEARTBEAT_MS);
    }
    for (const id of otherIds) this.start(id);
    this.start(3, [KEPT]);
    expect(this.report(stream, KEPT)).toBe(NONE);
  }

  electUncleanly(): void {
    const request = { electionType: 1, topicPartitions: null, timeoutMs: 5000 };
    this.connect().call("electLeaders", request);
  }
}

describe.each([{ elr: false }, { elr: true }])("with ELR $elr", ({ elr }) => {
  test("after an outage of the whole site, the replica of a lost disk is not elected", () => {
    const site = new Site({ elr });
    site.running.clear();
    site.restartControllers(3_600_000);
    site.returnWithOneDisk(1, 2);
    expect(site.partition.leader).toBe(-1);
    site.electUncleanly();
    expect([1, 2]).toContain(site.partition.leader);
  });

  test.each([0, 12_000])(
    "the last in-sync replica is not elected if it returns without its disk after %i ms",
    (downMs) => {
      const site = new Site({ elr });
      for (const id of [1, 2]) site.running.delete(id);
      site.pass(12_000);
      site.running.delete(3);
      site.pass(downMs);
      site.returnWithOneDisk(1, 2);
      expect(site.partition.leader).toBe(-1);
    },
  );
});

test("an unclean election passes over a follower that lost its disk outside the ISR", () => {
  const site = new Site();
  const replicas = [{ partitionIndex: 0, replicas: [3, 2, 1] }];
  const reorder = { timeoutMs: 5000, topics: [{ name: "t", partitions: replicas }] };
  site.connect().call("alterPartitionReassignments", reorder);
  for (const id of [2, 3]) site.running.delete(id);
  site.pass(12_000);
  site.returnWithOneDisk(2);
  site.running.delete(1);
  site.pass(12_000);
  site.electUncleanly();
  expect(site.partition).toMatchObject({ replicas: [3, 2, 1], leader: 2 });
});

test("a heartbeat that arrives after its process has crashed does not vouch for the successor", () => {
  const site = new Site();
  const successor = site.connect();
  site.report(successor, KEPT);
  site.cluster.run(500);
  site.beat(3);
  expect(site.report(successor, KEPT)).toBe(STALE_BROKER_EPOCH);
});

test("a successor cannot move a replica over a spare connection that a bridge opened before the crash", () => {
  const site = new Site();
  const spare = site.connect();
  site.pass(3 * HEARTBEAT_MS);
  site.cluster.run(100);
  expect(site.report(spare, KEPT)).toBe(STALE_BROKER_EPOCH);
});

test("a successor cannot move a replica to a repaired disk that had failed under its predecessor", () => {
  const site = new Site();
  const request = heartbeat(3, BigInt(site.view.broker(3)!.epoch));
  site.running.get(3)!.call("brokerHeartbeat", { ...request, offlineLogDirs: [KEPT] });
  expect(site.view.broker(3)!.failedLogDirs).toEqual([KEPT]);
  for (const id of [1, 2]) site.running.delete(id);
  site.pass(12_000);
  site.running.clear();
  site.restartControllers(3_600_000);
  site.returnWithOneDisk(1, 2);
  expect(site.partition.leader).toBe(-1);
});

describe("a real move between two disks", () => {
  /** Reports the move on a new connection, and again after each of the next two heartbeats. */
  function move(site: Site, pause = () => site.cluster.run(HEARTBEAT_MS)): number[] {
    const stream = site.connect();
    const errors = [site.report(stream, KEPT)];
    while (errors.length < 3) {
      pause();
      site.beat(3);
      errors.push(site.report(stream, KEPT));
    }
    return errors;
  }
  const AFTER_TWO_HEARTBEATS = [STALE_BROKER_EPOCH, STALE_BROKER_EPOCH, NONE];

  test("is recorded after two heartbeats, and the replica can still lead", () => {
    const site = new Site();
    expect(move(site)).toEqual(AFTER_TWO_HEARTBEATS);
    for (const id of [1, 2]) site.running.delete(id);
    site.pass(12_000);
    expect([site.partition.leader, site.partition.directories[2]]).toEqual([3, KEPT]);
  });

  test("is recorded after a failover", () => {
    const site = new Site();
    site.restartControllers(100);
    expect(move(site)).toEqual(AFTER_TWO_HEARTBEATS);
  });

  test("is recorded by a sole controller that sleeps between the heartbeats", () => {
    const site = new Site({ controllers: 1 });
    const { cluster } = site;
    const sleep = (): void => {
      cluster.nowMs += HEARTBEAT_MS;
      cluster.parts(1).leadership.active!.brokers.onSleepEnd(cluster.nowMs);
      cluster.deliver(1, { kind: "tick" });
    };
    expect(move(site, sleep)).toEqual(AFTER_TWO_HEARTBEATS);
  });

  test("is recorded even if each heartbeat needs a new connection", () => {
    const site = new Site();
    const reconnect = (): void => {
      site.cluster.run(HEARTBEAT_MS);
      site.running.set(3, site.connect());
    };
    expect(move(site, reconnect).at(-1)).toBe(NONE);
  });

  test("does not wait on a connection that is older than two heartbeats, or carries them", () => {
    const site = new Site();
    const stream = site.connect();
    site.report(stream, LOST);
    site.pass(2 * HEARTBEAT_MS);
    expect([site.report(stream, KEPT), site.partition.directories[2]]).toEqual([NONE, KEPT]);
    site.running.set(3, site.connect());
    site.beat(3);
    expect(site.report(site.running.get(3)!, LOST)).toBe(NONE);
  });

  test("does not wait if elections follow Apache's rules", () => {
    const site = new Site({ properties: { "quorate.survivor.election.enable": "false" } });
    expect(site.report(site.connect(), KEPT)).toBe(NONE);
  });
});

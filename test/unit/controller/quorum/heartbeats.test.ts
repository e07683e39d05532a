/** Heartbeats while other tasks are interrupted, and while the state trails the log. */

import { describe, expect, it } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import type { Steps } from "../../../../src/base/steps.ts";
import type { Idempotency } from "../../../../src/controller/call-data/idempotency.ts";
import {
  AclOperation,
  CLUSTER_NAME,
  Permission,
  ResourceType,
} from "../../../../src/protocol/acl-vocabulary.ts";
import { APIS, type ApiName, type RequestInit } from "../../../../src/protocol/apis.ts";
import { decodeResponse } from "../../../../src/protocol/request-frame.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { acl, aclFilter } from "../../state/acls/acls.ts";
import { guardedCluster, HttpClient, joinBroker, verdict } from "../gateway-calls/http-client.ts";
import { heartbeat } from "../kafka/requests.ts";

const SESSION_MS = 9000;
const CLUSTER_ACTION = acl({
  resourceType: ResourceType.CLUSTER,
  resourceName: CLUSTER_NAME,
  principal: "User:broker",
  operation: AclOperation.CLUSTER_ACTION,
});

/**
 * A sole voter with brokers 101 and 102, whose principal has its permission from an ACL. An event
 * applies few records.
 */
function started() {
  const cluster = guardedCluster({ workBudget: 20 });
  const admin = new HttpClient(cluster);
  const broker = admin.newClient("User:broker");
  admin.allow(CLUSTER_ACTION);
  for (const brokerId of [101, 102]) joinBroker(cluster, 1, brokerId);
  cluster.run(10);
  const parts = cluster.parts(1);
  const { credentials } = broker.sender;
  const epochs = new Map(
    parts.metadata
      .view()
      .brokers()
      .map((one) => [one.brokerId, one.epoch]),
  );
  const beat = (brokerId = 101) => heartbeat(brokerId, BigInt(epochs.get(brokerId) ?? -1));
  return {
    cluster,
    parts,
    admin,
    broker,
    beat,
    connect: () =>
      cluster.connect(1, undefined, credentials && { ...credentials, principal: "User:broker" }),
    /** Interrupts a task until the returned function is called. */
    occupy(lane: "broker" | "client" | "read") {
      let isEnded = false;
      function* run(): Steps<void> {
        while (!isEnded) yield;
      }
      parts.scheduler.schedule({ lane, run });
      return () => {
        isEnded = true;
      };
    },
    /** Handles deadlines without a pause, as the host does while a task is interrupted. */
    work(ms: number) {
      for (let passedMs = 0; passedMs < ms; passedMs += 100) {
        cluster.nowMs += 100;
        cluster.deliver(1, { kind: "tick" });
      }
    },
    /** Returns when the change is acknowledged, which is before its records are applied. */
    write<N extends "createAcls" | "deleteAcls" | "createTopics" | "unregisterBroker">(
      api: N,
      body: RequestInit<N>,
    ) {
      const reply = cluster.call(1, admin.writing(api, body));
      while (reply() === null) cluster.deliver(1, { kind: "tick" });
      expect([reply()?.kind, parts.log.isApplied]).toEqual(["written", false]);
    },
    fenced: () =>
      parts.metadata
        .view()
        .brokers()
        .flatMap((one) => (one.fenced ? [one.brokerId] : [])),
  };
}

/** Removes and decodes the responses that have arrived. */
function responses(stream: Stream, api: ApiName = "brokerHeartbeat"): object[] {
  const version = APIS[api].request.maxVersion;
  return stream.frames.splice(0).map((frame) => decodeResponse(api, version, frame).body);
}

const ACCEPTED = { errorCode: ErrorCode.NONE, isFenced: false };
const TOPIC_ACLS = Array.from({ length: 100 }, (_, i) => acl({ resourceName: `topic-${i}` }));

describe("during an interrupted change", () => {
  it("a heartbeat that changes nothing is answered in the event in which it arrives", () => {
    const { parts, connect, occupy, beat } = started();
    const stream = connect();
    const { endOffset } = parts.log;
    occupy("client");
    stream.post("brokerHeartbeat", beat());
    expect(responses(stream)).toMatchObject([ACCEPTED]);
    expect([parts.scheduler.isInterrupted("change"), parts.log.endOffset]).toEqual([
      true,
      endOffset,
    ]);
  });

  it("an HTTP heartbeat is answered at once, unless its response is stored", () => {
    const { cluster, parts, broker, occupy, beat, work } = started();
    const send = (idempotency?: Idempotency) =>
      cluster.call(1, {
        kind: "write",
        sender: broker.sender,
        api: "brokerHeartbeat",
        body: beat(),
        ...(idempotency && { idempotency }),
      });
    const key = { key: "k", fingerprint: new Uint8Array(32), retentionMs: 1000 };
    const { endOffset } = parts.log;
    const finish = occupy("client");
    const replies = [send(), send(key)];
    expect(replies.map((reply) => reply()?.kind)).toEqual(["written", undefined]);
    expect(parts.log.endOffset).toBe(endOffset);
    finish();
    work(100);
    expect(replies[1]?.()?.kind).toBe("written");
  });

  it("a heartbeat without permission is refused and renews no session", () => {
    const { cluster, parts, admin, occupy, beat, work } = started();
    const stranger = admin.newClient("User:stranger");
    cluster.run(10);
    occupy("client");
    work(1000);
    const { sessions } = parts.leadership.active!.scope;
    const age = () => sessions.sinceContactMs(parts.metadata.view().broker(101)!, cluster.nowMs);
    const before = age();
    const reply = cluster.call(1, stranger.writing("brokerHeartbeat", beat()))();
    expect([reply && verdict(reply), age()]).toEqual(["CLUSTER_AUTHORIZATION_FAILED", before]);
  });

  it("a heartbeat that changes something waits, and only later ones of its broker wait for it", () => {
    const { connect, occupy, beat, work } = started();
    const [first, second, other] = [connect(), connect(), connect()] as const;
    const finish = occupy("client");
    first.post("brokerHeartbeat", { ...beat(), wantFence: true });
    second.post("brokerHeartbeat", beat());
    other.post("brokerHeartbeat", beat(102));
    expect([first, second, other].map((one) => responses(one))).toMatchObject([[], [], [ACCEPTED]]);
    finish();
    work(1000);
    expect([first, second].flatMap((one) => responses(one))).toMatchObject([
      { isFenced: true },
      ACCEPTED,
    ]);
  });

  it("a broker that sends heartbeats stays unfenced, and a silent one is fenced when the change ends", () => {
    const { connect, occupy, beat, work, fenced } = started();
    const stream = connect();
    const finish = occupy("client");
    for (let passedMs = 0; passedMs < 3 * SESSION_MS; passedMs += 2000) {
      stream.post("brokerHeartbeat", beat());
      work(2000);
    }
    finish();
    work(1000);
    expect(fenced()).toEqual([102]);
  });

  it("a broker is not fenced while its heartbeat waits for longer than a session", () => {
    const { connect, occupy, beat, work, fenced } = started();
    const stream = connect();
    const finish = occupy("client");
    stream.post("brokerHeartbeat", { ...beat(), cordonedLogDirs: [] });
    work(2 * SESSION_MS);
    expect(responses(stream)).toEqual([]);
    finish();
    work(1000);
    expect([responses(stream), fenced()]).toMatchObject([[ACCEPTED], [102]]);
  });

  it("a pause of the process fences no broker", () => {
    const { cluster, occupy, work, fenced } = started();
    const finish = occupy("client");
    work(2000);
    cluster.nowMs += 2 * SESSION_MS;
    work(1000);
    finish();
    work(1000);
    expect(fenced()).toEqual([]);
  });
});

describe("while the state trails the log", () => {
  it("a heartbeat is answered at once while topics and their ACLs are applied", () => {
    const { cluster, parts, connect, write, beat } = started();
    const stream = connect();
    const topics = [{ name: "orders", numPartitions: 200, replicationFactor: 1 }];
    const filters = [aclFilter({ resourceTypeFilter: ResourceType.TOPIC })];
    for (const change of [
      () => write("createTopics", { topics, timeoutMs: 5000 }),
      () => write("createAcls", { creations: TOPIC_ACLS }),
      () => write("deleteAcls", { filters }),
    ]) {
      change();
      stream.post("brokerHeartbeat", beat());
      expect([responses(stream), parts.log.isApplied]).toMatchObject([[ACCEPTED], false]);
      cluster.run(10);
    }
  });

  it("a heartbeat is refused as soon as a DENY or the removal of its permission is acknowledged", () => {
    const denied = { ...CLUSTER_ACTION, permissionType: Permission.DENY };
    for (const isRemoved of [false, true]) {
      const { cluster, admin, broker, connect, write, beat } = started();
      const stream = connect();
      if (isRemoved) {
        admin.allow(...TOPIC_ACLS);
        write("deleteAcls", { filters: [aclFilter()] });
      } else write("createAcls", { creations: [...TOPIC_ACLS, denied] });
      stream.post("brokerHeartbeat", beat());
      const reply = cluster.api(1, broker.writing("brokerHeartbeat", beat()));
      expect(verdict(reply)).toBe("CLUSTER_AUTHORIZATION_FAILED");
      expect(responses(stream)).toMatchObject([
        { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED },
      ]);
    }
  });

  it("a heartbeat is refused as soon as the removal of its broker is acknowledged", () => {
    const { cluster, connect, write, beat } = started();
    const stream = connect();
    const assignments = [0, 1, 2, 3].map((partitionIndex) => ({
      partitionIndex,
      brokerIds: [101],
    }));
    const topics = [{ name: "orders", numPartitions: -1, replicationFactor: -1, assignments }];
    cluster.callAsPeer(1, "createTopics", { topics, timeoutMs: 5000 });
    write("unregisterBroker", { brokerId: 101 });
    expect(stream.call("brokerHeartbeat", beat()).errorCode).toBe(ErrorCode.STALE_BROKER_EPOCH);
  });

  it("a heartbeat that waits for a change of permissions does not wait for an interrupted read", () => {
    const { parts, connect, occupy, write, beat, work } = started();
    const stream = connect();
    occupy("read");
    write("createAcls", {
      creations: [...TOPIC_ACLS, { ...CLUSTER_ACTION, principal: "User:new" }],
    });
    stream.post("brokerHeartbeat", beat());
    expect(responses(stream)).toEqual([]);
    while (!parts.log.isApplied) work(100);
    expect(responses(stream)).toMatchObject([ACCEPTED]);
  });

  it("a heartbeat that waits for a change of permissions does not wait for the changes of other brokers", () => {
    const { cluster, parts, broker, occupy, write, beat, work, fenced } = started();
    const send = (body: RequestInit<"brokerHeartbeat">) =>
      cluster.call(1, broker.writing("brokerHeartbeat", body));
    write("createAcls", {
      creations: [...TOPIC_ACLS, { ...CLUSTER_ACTION, principal: "User:new" }],
    });
    const finish = occupy("broker");
    const replies = [send({ ...beat(), wantFence: true }), send(beat()), send(beat(102))];
    const kinds = () => replies.map((reply) => reply()?.kind);
    expect(kinds()).toEqual([undefined, undefined, undefined]);
    while (!parts.log.isApplied) work(100);
    expect(kinds()).toEqual([undefined, undefined, "written"]);
    finish();
    work(1000);
    expect([kinds(), fenced()]).toEqual([["written", "written", "written"], []]);
  });
});

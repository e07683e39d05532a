/** A supervisor reports that an HTTP broker's process has exited. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import type { WrittenReply } from "../../../../src/controller/call-data/api.ts";
import { heartbeat } from "../kafka/requests.ts";
import { HttpBrokers } from "./http-brokers.ts";

const DUPLICATE = ErrorCode.DUPLICATE_BROKER_REGISTRATION;
const UNCLEAN = { "unclean.leader.election.enable": "true" };

test("a reported broker is fenced without waiting for the next heartbeats, and its next process registers", () => {
  const brokers = new HttpBrokers();
  const startMs = brokers.cluster.nowMs;
  brokers.silence(101);
  expect(brokers.report(101)).toBe("fenced");
  expect(brokers.cluster.nowMs - startMs).toBeLessThan(100);
  expect(brokers.fencings).toEqual(["101 crash-reported"]);
  expect(brokers.partition()).toMatchObject({ leader: 102, isr: [102, 103] });
  expect(brokers.register(101)).toBe(ErrorCode.NONE);
});

test("a report waits for brokers with plain heartbeats, and a repetition does not start the wait again", () => {
  const brokers = new HttpBrokers();
  brokers.silence(101, 102, 103);
  const first = brokers.beginReport(101);
  brokers.pass(100);
  brokers.sendHeartbeat(102);
  brokers.pass(100);
  const second = brokers.beginReport(101);
  brokers.pass(100);
  expect(brokers.fencings).toEqual([]);
  brokers.sendHeartbeat(103);
  expect([first(), second(), brokers.fencings]).toEqual([
    "fenced",
    "fenced",
    ["101 crash-reported"],
  ]);
});

test("a heartbeat whose response waits for a commit during the roll call does not delay the fencing", () => {
  const brokers = new HttpBrokers({}, undefined, { controllers: 3 });
  const { cluster } = brokers;
  cluster.hopMs = 20;
  brokers.silence(101);
  brokers.beginUnseenChange();
  brokers.sendNextHeartbeat(102);
  brokers.pass(10);
  const startMs = cluster.nowMs;
  expect(brokers.report(101)).toBe("fenced");
  expect(cluster.nowMs - startMs).toBeLessThan(300);
  // The roll call is over, so the heartbeats wait for updates again.
  brokers.pass(500);
  const { heartbeatCount } = brokers;
  brokers.pass(4000);
  expect(brokers.heartbeatCount - heartbeatCount).toBe(4);
});

test("a heartbeat that arrives in the millisecond of the roll call gets its updates right after the commit", () => {
  const brokers = new HttpBrokers({}, undefined, { controllers: 3 });
  const { cluster, admin } = brokers;
  const { target } = admin;
  const { epoch } = cluster.parts(target).metadata.view().broker(102)!;
  const write = admin.writing("brokerHeartbeat", heartbeat(102, BigInt(epoch)));
  const waiting = (position: string | null) => ({ ...write, watch: { position, maxWaitMs: 2000 } });
  const { position } = admin.ask(waiting(null)) as WrittenReply;
  brokers.silence(101, 102);
  cluster.hopMs = 20;
  brokers.beginUnseenChange();
  const reply = cluster.call(target, waiting(position!));
  brokers.beginReport(101);
  cluster.run(150);
  expect(reply()).toMatchObject({ kind: "written", position: expect.any(String) });
  expect(new TextDecoder().decode((reply() as WrittenReply).events)).not.toContain("orders");
});

test("a broker that lost its power earlier is fenced before the reported one", () => {
  const brokers = new HttpBrokers();
  brokers.createTopic("pair", [101, 102]);
  brokers.silence(102);
  brokers.pass(2500);
  brokers.silence(101);
  expect([brokers.report(101), brokers.register(101)]).toEqual(["waiting", DUPLICATE]);
  brokers.pass(9000);
  expect(brokers.fencings).toEqual(["102 session-expired", "101 session-expired"]);
  expect(brokers.partition("pair").isr).toEqual([101]);
});

test("a repeated report changes nothing, and a late one does not touch the next process", () => {
  const brokers = new HttpBrokers();
  brokers.silence(101);
  expect([brokers.report(101), brokers.report(101)]).toEqual(["fenced", "fenced"]);
  brokers.register(101);
  brokers.sendHeartbeat(101);
  brokers.pass(10);
  expect([brokers.report(101), brokers.report(104)]).toEqual(Array(2).fill("STALE_BROKER_EPOCH"));
  brokers.pass(1000);
  expect(brokers.fencings).toEqual(["101 crash-reported"]);
  expect(brokers.register(101, "third")).toBe(DUPLICATE);
});

test("a report about a broker that answers the roll call is ignored, and a later one still counts", () => {
  const brokers = new HttpBrokers();
  expect(brokers.report(101)).toBe("still-running");
  brokers.pass(6000);
  expect([brokers.fencings, brokers.register(101)]).toEqual([[], DUPLICATE]);
  brokers.silence(101);
  expect(brokers.report(101)).toBe("fenced");
});

test.each([false, true])(
  "after a wrong report, the last in-sync replica is awaited, and a second report has no effect (failover: %s)",
  (hasFailover) => {
    const brokers = new HttpBrokers(UNCLEAN);
    brokers.createTopic("pair", [101, 102]);
    brokers.sendHeartbeat(102, { wantFence: true });
    brokers.silence(101);
    brokers.pass(500);
    expect(brokers.report(101)).toBe("fenced");
    if (hasFailover) brokers.restartController();
    brokers.pass(3000);
    expect(brokers.partition("pair").leader).toBe(-1);
    brokers.sendHeartbeat(101);
    brokers.pass(100);
    expect(brokers.partition("pair").leader).toBe(101);
    // The next leader does not know that the first fencing was a mistake, only that it is recent.
    expect(brokers.report(101)).toBe(hasFailover ? "waiting" : "flapping");
  },
);

test("the report of a process that was still fenced lets the next one register", () => {
  const brokers = new HttpBrokers();
  brokers.register(104, "first");
  brokers.sendHeartbeat(104, { wantFence: true });
  expect(brokers.register(104)).toBe(DUPLICATE);
  expect([brokers.report(104), brokers.register(104)]).toEqual(["fenced", ErrorCode.NONE]);
});

test("a report after a clean shutdown writes nothing", () => {
  const brokers = new HttpBrokers();
  const { log } = brokers.cluster.parts(1);
  brokers.silence(101);
  brokers.sendHeartbeat(101, { wantFence: true, wantShutDown: true });
  const { endOffset } = log;
  expect(brokers.report(101)).toBe("fenced");
  brokers.pass(10_000);
  expect([brokers.fencings, log.endOffset]).toEqual([["101 shut-down"], endOffset]);
});

test("without early fencing, a reported broker keeps its session", () => {
  const brokers = new HttpBrokers({ "quorate.broker.disconnect.grace.ms": "0" });
  brokers.silence(101);
  expect(brokers.report(101)).toBe("turned-off");
  brokers.pass(1000);
  expect([brokers.fencings, brokers.register(101)]).toEqual([[], DUPLICATE]);
});

test("a waiting report is referred to the next leader when this one resigns", () => {
  const brokers = new HttpBrokers();
  brokers.silence(101, 102);
  const outcome = brokers.beginReport(101);
  brokers.pass(100);
  brokers.cluster.parts(1).replica.resign(brokers.cluster.nowMs);
  expect(outcome()).toBe("not-controller");
});

test("a new leader acts on a report, although it already misses that broker", () => {
  const brokers = new HttpBrokers();
  brokers.silence(101);
  brokers.restartController();
  expect([brokers.report(101), brokers.fencings]).toEqual(["fenced", ["101 crash-reported"]]);
});

test("a leader that is cut off does not claim to have fenced the broker", () => {
  const brokers = new HttpBrokers({}, { waitMs: 2000 }, { controllers: 3 });
  brokers.silence(101, 102, 103);
  const outcome = brokers.beginReport(101);
  brokers.pass(10);
  for (const id of [102, 103]) brokers.sendHeartbeat(id);
  brokers.cluster.route = () => "lose";
  expect([outcome(), brokers.fencings]).toEqual(["not-controller", ["101 crash-reported"]]);
});

test("a report costs each waiting broker one more heartbeat", () => {
  const brokers = new HttpBrokers();
  const before = brokers.heartbeatCount;
  brokers.report(101);
  brokers.pass(1000);
  expect(brokers.heartbeatCount - before).toBe(3);
});

test("a second broker that is reported within one session keeps its session", () => {
  const brokers = new HttpBrokers();
  brokers.silence(101);
  brokers.report(101);
  brokers.silence(102);
  expect([brokers.report(102), brokers.fencings]).toEqual(["waiting", ["101 crash-reported"]]);
});

test("a report during a hold fences nobody, and does not claim to", () => {
  const brokers = new HttpBrokers({ "quorate.broker.silence.hold.ms": "900000" });
  brokers.silence(101, 102, 103);
  brokers.pass(10_000);
  expect([brokers.report(101), brokers.fencings]).toEqual(["waiting", []]);
});

test.each([
  ["Broker:101", "fenced", ["101 crash-reported"]],
  ["Broker:102", "CLUSTER_AUTHORIZATION_FAILED", []],
  ["Broker:1010", "CLUSTER_AUTHORIZATION_FAILED", []],
  ["User:alice", "CLUSTER_AUTHORIZATION_FAILED", []],
])("a report about broker 101 with the token of %s: %s", (principal, outcome, fencings) => {
  const brokers = new HttpBrokers();
  brokers.silence(101);
  expect(brokers.report(101, "first", brokers.admin.newClient(principal))).toBe(outcome);
  brokers.pass(200);
  expect(brokers.fencings).toEqual(fencings);
});

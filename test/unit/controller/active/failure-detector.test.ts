/**
 * When the active controller fences a broker: early, at the end of its session, or after a hold.
 */

import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import { ownFormat } from "../../../harness/controller/cluster-options.ts";
import { damageRow } from "../../../support/damage-row.ts";
import { storeState } from "../../../support/store-state.ts";
import { BROKER_IDS, MonitoredBrokers, TRIMMED_LOG } from "./monitored-brokers.ts";

const DUPLICATE = ErrorCode.DUPLICATE_BROKER_REGISTRATION;
const HOLD = { "quorate.broker.silence.hold.ms": "60000" };

/** Until the controller has given up a proof. */
const SUSPECTED_MS = 5100;
const BRIDGED = { isBridged: true };
const AUTHORIZED = {
  "authorizer.class.name": STANDARD_AUTHORIZER,
  "super.users": "User:ANONYMOUS",
  "controller.listener.names": "SSL",
  listeners: "SSL://:9093",
};
const MALLORY = { listener: "SSL", certificatePrincipal: "User:mallory" };

function canCheck({ cluster }: MonitoredBrokers): unknown {
  const reply = cluster.api(1, { kind: "read", sender: null, read: { what: "heartbeats" } });
  return reply.kind === "result" && reply.result.what === "heartbeats" && reply.result.canCheck;
}

describe("checks of listeners", () => {
  test("the host checks the registered addresses every 30 s, and more often after a failure", () => {
    const brokers = new MonitoredBrokers();
    const address = { host: "broker-101", port: 9092 };
    expect(brokers.checks[0]).toMatchObject({ bridgeId: null, request: { addresses: [address] } });
    brokers.checks.length = 0;
    brokers.listeners.set(102, "refused");
    brokers.pass(40_000);
    expect(brokers.checks.map(({ request }) => request.brokerId)).toEqual([
      101, 102, 103, 102, 102, 102, 102, 102,
    ]);
    expect(canCheck(brokers)).toEqual({ 101: true, 102: false, 103: true });
  });

  test.each([
    ["on a machine", {}],
    ["behind a bridge", BRIDGED],
  ])("a broker %s with 17 listeners is not checked, and not fenced early", (_, source) => {
    const brokers = new MonitoredBrokers({}, source);
    brokers.listenerCounts.set(101, 16).set(102, 17);
    for (const id of [101, 102]) brokers.running.delete(id);
    brokers.pass(11_000);
    for (const id of [101, 102]) {
      expect(brokers.register(id)).toBe(0);
      brokers.connect(id);
    }
    brokers.pass(3000);
    expect(canCheck(brokers)).toEqual({ 101: true, 102: false, 103: true });
    const addressCountOf = (id: number) =>
      brokers.checks.findLast(({ request }) => request.brokerId === id)?.request.addresses.length;
    expect([addressCountOf(101), addressCountOf(102)]).toEqual([16, 0]);
    const earlier = brokers.verdicts.length;
    brokers.crash(102);
    brokers.pass(SUSPECTED_MS);
    expect(brokers.verdicts.slice(earlier)).toEqual(["102 no-proof"]);
  });

  test.each([
    ["the only broker with it", "127.0.0.1", {}, [101], true],
    ["two brokers", "127.0.0.1", {}, [101, 102], false],
    ["a broker of a controller on the network", "10.0.0.1", {}, [101], false],
    ["two brokers behind bridges", "10.0.0.1", BRIDGED, [101, 102], true],
  ])(
    "a loopback address of %s is checked only if it can mean nothing else",
    (_, host, source, ids, isChecked) => {
      const brokers = new MonitoredBrokers(
        {
          ownFormat: (shared, id) => {
            const controllers = shared.controllers.map((one) => ({ ...one, host }));
            return ownFormat({ ...shared, controllers }, id, "initial");
          },
        },
        source,
      );
      for (const id of ids) {
        brokers.hosts.set(id, "localhost");
        brokers.running.delete(id);
      }
      brokers.pass(11_000);
      for (const id of ids) brokers.register(id);
      for (const id of ids) brokers.connect(id);
      brokers.pass(2000);
      expect(canCheck(brokers)).toMatchObject({ 101: isChecked, 103: true });
    },
  );

  test("a bridge is asked on the connection with the heartbeats of its broker, and again on the next one", () => {
    const brokers = new MonitoredBrokers({}, BRIDGED);
    const { contacts } = brokers.parts.leadership.active!.scope.detector;
    const expected = () =>
      BROKER_IDS.map((brokerId) => [brokerId, contacts.heartbeatsOf(brokerId)?.connectionId]);
    const first = expected();
    brokers.connect(101);
    brokers.pass(1000);
    expect(brokers.checks.map(({ request, bridgeId }) => [request.brokerId, bridgeId])).toEqual([
      ...first,
      expected()[0],
    ]);
  });
});

describe("closed connections", () => {
  test("a crashed broker is fenced after the grace period, and its next process registers", () => {
    const brokers = new MonitoredBrokers();
    brokers.crash(101);
    brokers.pass(10);
    brokers.pass(39);
    expect([brokers.verdicts, brokers.leaders()]).toEqual([[], [101, 102, 103]]);
    brokers.pass(20);
    expect(brokers.verdicts).toEqual(["101 connections-closed"]);
    expect(brokers.leaders()).toEqual([102, 102, 103]);
    expect(brokers.parts.metrics.fencings.get("connections-closed")).toBe(1);
    expect(brokers.register(101)).toBe(ErrorCode.NONE);
  });

  test("a crashed broker is also fenced if its grace period ends at a check of the sessions", () => {
    const brokers = new MonitoredBrokers();
    const { cluster, parts } = brokers;
    const { brokers: monitor, scope } = parts.leadership.active!;
    const graceMs = scope.settings.config.brokerDisconnectGraceMs;
    brokers.pass(monitor.nextDeadlineMs() - graceMs - cluster.nowMs);
    brokers.crash(101);
    brokers.pass(10);
    brokers.pass(100);
    expect(brokers.verdicts).toEqual(["101 connections-closed"]);
  });

  test("a proof ends the waiting fetches of the other brokers, whose next ones show that they run", () => {
    const brokers = new MonitoredBrokers();
    brokers.running.clear();
    const responses = brokers.fetch(102, 500);
    responses.length = 0;
    brokers.crash(101);
    brokers.pass(100);
    expect([responses.length, brokers.verdicts]).toEqual([1, []]);
    for (const id of [102, 103]) brokers.fetch(id);
    brokers.pass(20);
    expect(brokers.verdicts).toEqual(["101 connections-closed"]);
  });

  test("a listener that closes after the connections is checked again", () => {
    const brokers = new MonitoredBrokers();
    brokers.disconnect(101);
    brokers.pass(100);
    brokers.listeners.set(101, "refused");
    brokers.pass(100);
    expect(brokers.verdicts).toEqual(["101 connections-closed"]);
  });

  test("without a grace period nothing is checked, and a crashed broker keeps its session", () => {
    const brokers = new MonitoredBrokers({
      properties: { "quorate.broker.disconnect.grace.ms": "0" },
    });
    brokers.crash(101);
    brokers.pass(8000);
    expect([brokers.verdicts, brokers.register(101), brokers.checks]).toEqual([[], DUPLICATE, []]);
    expect(canCheck(brokers)).toEqual({ 101: null, 102: null, 103: null });
  });

  test.each(["accepted", "failed"] as const)(
    "a broker without connections keeps its session if a connection to its listener has %s",
    (outcome) => {
      const brokers = new MonitoredBrokers();
      brokers.listeners.set(101, outcome);
      brokers.disconnect(101);
      brokers.pass(SUSPECTED_MS);
      expect([brokers.verdicts, brokers.register(101)]).toEqual([["101 no-proof"], DUPLICATE]);
    },
  );

  test.each(["heartbeats", "fetches"] as const)(
    "a broker whose listener refuses keeps its session if only its %s have ended",
    (kind) => {
      const brokers = new MonitoredBrokers();
      brokers.listeners.set(101, "refused");
      brokers.disconnect(101, [kind]);
      brokers.report(101, "closed");
      brokers.pass(SUSPECTED_MS);
      expect([brokers.verdicts, brokers.register(101)]).toEqual([[], DUPLICATE]);
    },
  );

  test("a broker that returns within the grace period stays, although its listener has refused", () => {
    const brokers = new MonitoredBrokers({
      properties: { "quorate.broker.disconnect.grace.ms": "3000" },
    });
    brokers.crash(101);
    brokers.pass(2900);
    brokers.listeners.clear();
    brokers.connect(101);
    brokers.pass(500);
    brokers.disconnect(101);
    brokers.pass(4000);
    expect(brokers.verdicts).toEqual([]);
  });

  test.each([
    ["accepts again", "accepted", []],
    ["still refuses", "refused", ["101 connections-closed"]],
  ] as const)(
    "after a firewall has rejected all brokers, the last one to return is checked again, and its listener %s",
    (_, outcome, verdicts) => {
      const brokers = new MonitoredBrokers();
      for (const id of BROKER_IDS) brokers.crash(id);
      brokers.pass(1000);
      brokers.listeners.clear();
      brokers.listeners.set(101, outcome);
      for (const id of [102, 103]) brokers.connect(id);
      brokers.pass(200);
      expect(brokers.verdicts).toEqual(verdicts);
    },
  );

  test("a broker whose listener accepts again within the grace period stays, although it has not reconnected", () => {
    const brokers = new MonitoredBrokers({
      properties: { "quorate.broker.disconnect.grace.ms": "3000" },
    });
    brokers.crash(101);
    brokers.pass(2000);
    brokers.listeners.clear();
    brokers.pass(2000);
    expect(brokers.verdicts).toEqual([]);
  });

  test("a broker that has survived an early fencing keeps its session at its next disconnection", () => {
    const brokers = new MonitoredBrokers();
    brokers.crash(101);
    brokers.pass(600);
    brokers.listeners.clear();
    brokers.connect(101);
    brokers.pass(12_000);
    const { leadership, metadata } = brokers.parts;
    expect(
      leadership.active?.scope.detector.monitoredCount(metadata.view(), brokers.cluster.nowMs),
    ).toBe(2);
    brokers.crash(101);
    brokers.pass(1000);
    expect([brokers.verdicts, brokers.register(101)]).toEqual([
      ["101 connections-closed", "101 flapping"],
      DUPLICATE,
    ]);
  });

  test.each([
    [10, "101 several-brokers"],
    [3000, "101 connections-closed"],
  ])("a broker that crashes %i ms after another one keeps its session", (apartMs, first) => {
    const brokers = new MonitoredBrokers();
    brokers.crash(101);
    brokers.pass(1);
    brokers.pass(apartMs);
    brokers.crash(102);
    brokers.pass(SUSPECTED_MS);
    expect(brokers.verdicts).toEqual([first, "102 several-brokers"]);
  });

  test.each([
    [1000, 1000, "several-brokers"],
    [1000, 9000, "connections-closed"],
    [6000, 1000, "connections-closed"],
  ])(
    "with a failover %i ms after an early fencing, a crash %i ms later ends in %s",
    (beforeMs, afterMs, verdict) => {
      const brokers = new MonitoredBrokers();
      brokers.crash(101);
      brokers.pass(beforeMs);
      // This batch shows the next leader how much time has passed.
      brokers.createTopic("later", [[103]]);
      brokers.restartController();
      for (const id of [102, 103]) brokers.connect(id);
      brokers.pass(afterMs);
      brokers.crash(102);
      brokers.pass(SUSPECTED_MS);
      expect(brokers.verdicts).toEqual(["101 connections-closed", `102 ${verdict}`]);
    },
  );

  test("after a failover, a fencing at the end of a session does not delay an early one", () => {
    const brokers = new MonitoredBrokers();
    brokers.running.delete(101);
    brokers.pass(11_000);
    brokers.restartController();
    for (const id of [102, 103]) brokers.connect(id);
    brokers.pass(1000);
    brokers.crash(102);
    brokers.pass(SUSPECTED_MS);
    expect(brokers.verdicts).toEqual(["101 session-expired", "102 connections-closed"]);
  });

  test("a new active controller finds an early fencing behind the record of another fenced broker", () => {
    const brokers = new MonitoredBrokers();
    brokers.crash(101);
    brokers.pass(1000);
    expect(brokers.register(104)).toBe(ErrorCode.NONE);
    brokers.restartController();
    for (const id of [102, 103]) brokers.connect(id);
    brokers.pass(1000);
    brokers.crash(102);
    brokers.pass(SUSPECTED_MS);
    expect(brokers.verdicts).toEqual(["101 connections-closed", "102 several-brokers"]);
  });

  test("an early fencing that is dated after the end of the log delays the next one for only a session", () => {
    const brokers = new MonitoredBrokers();
    brokers.crash(101);
    brokers.pass(1000);
    brokers.cluster.setClock(1, -3_600_000);
    brokers.restartController();
    brokers.createTopic("earlier", [[103]]);
    brokers.restartController();
    for (const id of [102, 103]) brokers.connect(id);
    brokers.pass(9000);
    brokers.crash(102);
    brokers.pass(SUSPECTED_MS);
    expect(brokers.verdicts).toEqual(["101 connections-closed", "102 connections-closed"]);
  });

  test("a new leader that cannot read how a broker was fenced assumes a recent early fencing", () => {
    const brokers = new MonitoredBrokers();
    const sql = brokers.cluster.database(1);
    brokers.running.delete(101);
    brokers.pass(11_000);
    const [fencing] = sql.all("SELECT max(base_offset) AS offset FROM raft_batch");
    brokers.createTopic("later", [[103]]);
    storeState(sql);
    damageRow(sql, Number(fencing!.offset));
    brokers.restartController();
    for (const id of [102, 103]) brokers.connect(id);
    brokers.pass(1000);
    brokers.crash(102);
    brokers.pass(1000);
    expect(brokers.verdicts).toEqual(["101 session-expired"]);
    // A repair would have restarted the controller, which also delays a fencing.
    expect(brokers.cluster.logged.map(({ event }) => event)).not.toContain("log-damaged");
  });

  test("a broker that crashes after another one was lost with the active controller is fenced last, as in Kafka", () => {
    const brokers = new MonitoredBrokers();
    brokers.createTopic("pair", [[101, 102]]);
    brokers.listeners.set(102, "failed");
    brokers.restartController();
    for (const id of [101, 103]) brokers.connect(id);
    brokers.pass(2500);
    brokers.crash(101);
    brokers.pass(11_000);
    // After two unclean restarts the last leader is elected. That must not be 102, which may have
    // lost its page cache.
    expect([brokers.verdicts, brokers.topic("pair").partitions[0]?.lastKnownElr]).toEqual([
      ["101 several-brokers", "102 session-expired", "101 session-expired"],
      [101],
    ]);
  });

  test("a crashed broker keeps its session while only the next process of another one fetches", () => {
    const brokers = new MonitoredBrokers();
    brokers.connect(102);
    brokers.running.delete(102);
    brokers.crash(101);
    for (let passedMs = 0; passedMs < SUSPECTED_MS; passedMs += 500) {
      brokers.fetch(102);
      brokers.pass(500);
    }
    expect(brokers.verdicts).toEqual(["101 several-brokers"]);
  });

  test("a new active controller fences a broker that has not reached it, on proof and when it has heard all others", () => {
    const brokers = new MonitoredBrokers({}, BRIDGED);
    brokers.restartController();
    brokers.report(101, "closed");
    brokers.connect(102);
    brokers.pass(1500);
    expect(brokers.verdicts).toEqual([]);
    brokers.connect(103);
    brokers.pass(50);
    expect(brokers.verdicts).toEqual(["101 connections-closed"]);
  });

  test.each([
    ["counts", "closed", BRIDGED, undefined, "101 connections-closed"],
    ["does not count without a proof", "unknown", BRIDGED, undefined, "101 no-proof"],
    ["does not count for another epoch", "closed", BRIDGED, 1, "101 no-proof"],
    ["does not count without CLUSTER_ACTION", "closed", MALLORY, undefined, "101 no-proof"],
  ] as const)("the report of a bridge %s", (_, state, source, epoch, verdict) => {
    const brokers = new MonitoredBrokers({ properties: AUTHORIZED }, BRIDGED);
    brokers.report(101, state, source, epoch);
    brokers.disconnect(101);
    brokers.pass(SUSPECTED_MS);
    expect(brokers.verdicts).toEqual([verdict]);
  });

  test("the next process registers at once after a controlled shutdown", () => {
    const brokers = new MonitoredBrokers();
    brokers.sendHeartbeat(101, true);
    brokers.pass(100);
    expect([brokers.verdicts, brokers.register(101)]).toEqual([["101 shut-down"], DUPLICATE]);
    brokers.crash(101);
    brokers.pass(600);
    expect(brokers.register(101)).toBe(ErrorCode.NONE);
  });

  test("a client without CLUSTER_ACTION cannot get a broker fenced by imitating its crash", () => {
    const brokers = new MonitoredBrokers({ properties: AUTHORIZED });
    brokers.connect(101, MALLORY);
    brokers.pass(3000);
    brokers.crash(101);
    brokers.pass(1000);
    expect(brokers.parts.metrics.requests.get("brokerHeartbeat")).toBe(3 * 12 + 2 * 2);
    expect(brokers.verdicts).toEqual([]);
  });
});

describe("the silence of all brokers", () => {
  /** The last heartbeats are those of 102, 103 and 101, in this order. */
  function silenced(
    properties: Record<string, string>,
    workBudget = 2000,
    silenceMs = 15_000,
  ): MonitoredBrokers {
    const brokers = new MonitoredBrokers({ properties, workBudget });
    for (const id of [102, 103, 101]) {
      brokers.running.delete(id);
      brokers.pass(100);
    }
    brokers.pass(silenceMs);
    return brokers;
  }

  test("brokers that fall silent together and return apart are not fenced, and a fault shows the hold", () => {
    const brokers = silenced(HOLD);
    expect(brokers.parts.faults.current).toMatchObject([
      { name: "brokers-silent", detail: "brokers 101, 102, 103; the hold lasts at most 1 min" },
    ]);
    for (const id of BROKER_IDS) {
      brokers.connect(id);
      brokers.pass(10_000);
    }
    expect([brokers.verdicts, brokers.parts.faults.current]).toEqual([[], []]);
    brokers.running.delete(102);
    brokers.pass(10_000);
    expect(brokers.verdicts).toEqual(["102 session-expired"]);
  });

  test.each([
    { name: "the only unfenced broker is not held", earlier: [101, 102], fenced: [101, 102, 103] },
    { name: "two unfenced brokers are held", earlier: [101], fenced: [101] },
  ])("$name", ({ earlier, fenced }) => {
    const brokers = new MonitoredBrokers({ properties: HOLD });
    for (const id of earlier) brokers.running.delete(id);
    brokers.pass(10_000);
    brokers.running.clear();
    brokers.pass(10_000);
    expect(brokers.verdicts).toEqual(fenced.map((id) => `${id} session-expired`));
  });

  test("a broker that fetches again is held while its heartbeats back off", () => {
    const brokers = silenced(HOLD);
    brokers.running.add(102).add(103);
    brokers.sendHeartbeat(101);
    for (let second = 0; second < 12; second++) {
      brokers.fetch(101);
      brokers.pass(1000);
    }
    expect(brokers.verdicts).toEqual([]);
  });

  test("brokers that stay silent are fenced 30 s after the return of the first one", () => {
    const brokers = silenced(HOLD);
    brokers.running.add(101);
    brokers.pass(28_000);
    expect(brokers.verdicts).toEqual([]);
    brokers.pass(3500);
    expect(brokers.verdicts).toEqual(["102 hold-ended", "103 hold-ended"]);
  });

  test("the hold ends at its limit, and leaves no fault", () => {
    const brokers = silenced(HOLD);
    brokers.pass(53_000);
    expect(brokers.verdicts).toEqual([]);
    brokers.pass(3000);
    expect(brokers.verdicts).toEqual(["102 hold-ended", "103 hold-ended", "101 hold-ended"]);
    expect(brokers.parts.faults.current).toEqual([]);
  });

  test.each([2000, 1])(
    "a power loss ends with the same ISRs and ELRs as without a hold (work budget %i)",
    (workBudget) => {
      const [held, ...others] = [
        silenced(HOLD, workBudget),
        silenced(HOLD, workBudget),
        silenced({}),
      ];
      others[0].pass(60_000);
      for (const brokers of [held, ...others]) expect(brokers.register(102)).toBe(ErrorCode.NONE);
      expect(held.topic().partitions[0]).toMatchObject({
        isr: [],
        elr: [101, 103],
        lastKnownElr: [101],
      });
      for (const other of others) expect(held.topic().partitions).toEqual(other.topic().partitions);
    },
  );

  /** The controller fails over, and the brokers stay silent beyond their new sessions. */
  function failOver(brokers: MonitoredBrokers): void {
    brokers.restartController();
    brokers.pass(12_000);
  }

  test.each([1, 2])(
    "after %i failovers during the hold, brokers are still fenced in the order of their last heartbeats",
    (failovers) => {
      const brokers = silenced(HOLD);
      for (let i = 0; i < failovers; i++) failOver(brokers);
      expect(brokers.verdicts).toEqual([]);
      expect(brokers.register(102)).toBe(ErrorCode.NONE);
      expect(brokers.verdicts).toEqual(["102 hold-ended", "103 hold-ended", "101 hold-ended"]);
      expect(brokers.topic().partitions[0]).toMatchObject({ elr: [101, 103], lastKnownElr: [101] });
    },
  );

  test("an order that takes several events is complete long before the next check of the sessions", () => {
    const brokers = new MonitoredBrokers({ properties: HOLD, workBudget: 1 });
    for (const id of [103, 102, 101]) {
      brokers.running.delete(id);
      brokers.pass(100);
    }
    brokers.cluster.runUntil(() => brokers.parts.faults.has("brokers-silent"), "the hold begins");
    brokers.pass(200);
    failOver(brokers);
    brokers.cluster.runUntil(() => brokers.register(102) === ErrorCode.NONE, "102 is registered");
    expect(brokers.verdicts).toEqual(["103 hold-ended", "102 hold-ended", "101 hold-ended"]);
  });

  test("a broker that was heard once more during the hold is fenced last after a failover", () => {
    const brokers = silenced(HOLD);
    brokers.sendHeartbeat(102);
    brokers.pass(7000);
    failOver(brokers);
    brokers.register(103);
    expect(brokers.verdicts).toEqual(["103 hold-ended", "101 hold-ended", "102 hold-ended"]);
  });

  test("the order outlasts a failover even if a broker had returned before the first session expired", () => {
    const brokers = silenced(HOLD, 2000, 7000);
    brokers.running.add(102);
    brokers.pass(5000);
    brokers.restartController();
    brokers.connect(102);
    brokers.pass(12_000);
    expect(brokers.verdicts).toEqual(["103 session-expired", "101 session-expired"]);
  });

  test("the order outlasts a pause of the controller that renews all sessions", () => {
    const brokers = silenced(HOLD);
    brokers.cluster.setClock(1, 40_000);
    brokers.pass(12_000);
    failOver(brokers);
    brokers.register(102);
    expect(brokers.verdicts).toEqual(["102 hold-ended", "103 hold-ended", "101 hold-ended"]);
  });

  test("a pause of the controller during the hold does not lock out a restarted broker", () => {
    const brokers = silenced(HOLD);
    brokers.cluster.setClock(1, 20_000);
    brokers.pass(2000);
    expect([brokers.verdicts.length, brokers.register(102)]).toEqual([0, ErrorCode.NONE]);
    expect(brokers.verdicts).toEqual(["102 hold-ended", "103 hold-ended", "101 hold-ended"]);
  });

  test("the order outlasts the cleaning of the log", () => {
    const brokers = silenced({ ...HOLD, ...TRIMMED_LOG });
    expect(brokers.parts.log.startOffset).toBe(brokers.parts.log.endOffset);
    failOver(brokers);
    brokers.register(102);
    expect(brokers.verdicts).toEqual(["102 hold-ended", "103 hold-ended", "101 hold-ended"]);
  });

  test("a hold writes the order once, and a silence that no session outlasts writes nothing", () => {
    const brokers = silenced(HOLD, 2000, 7000);
    const { endOffset } = brokers.parts.log;
    expect(new MonitoredBrokers({ properties: HOLD }).parts.log.endOffset).toBe(endOffset);
    brokers.pass(30_000);
    // Only the last record of broker 101 has to come later. Another record gives the cause.
    expect(brokers.parts.log.endOffset).toBe(endOffset + 2);
  });

  test("after a mass fencing, leaders change a second time only at the periodic check", () => {
    const brokers = silenced({ "leader.imbalance.check.interval.seconds": "120" });
    for (const id of BROKER_IDS) brokers.connect(id);
    brokers.pass(3000);
    brokers.reportIsr(BROKER_IDS);
    brokers.pass(5000);
    expect(brokers.leaders()).toEqual([101, 101, 101]);
    brokers.pass(120_000);
    expect(brokers.leaders()).toEqual([101, 102, 103]);
  });
});

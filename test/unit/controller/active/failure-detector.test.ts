/** When the active controller fences a broker: early, at the end of its session, or after a hold. */

import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { STANDARD_AUTHORIZER } from "../../../../src/controller/config/controller-config.ts";
import { BROKER_IDS, BY_CLIENT, WatchedBrokers } from "./watched-brokers.ts";

const DUPLICATE = ErrorCode.DUPLICATE_BROKER_REGISTRATION;
const HOLD = { "quorate.broker.silence.hold.ms": "60000" };

describe("closed connections", () => {
  test.each([
    ["directly", {}, 500],
    ["through a bridge", { isBridged: true }, 250],
  ])(
    "a crashed broker that was connected %s is fenced after the grace period, and its next process registers",
    (_, source, graceMs) => {
      const brokers = new WatchedBrokers({}, source);
      brokers.disconnect(101);
      brokers.pass(graceMs - 10);
      expect([brokers.verdicts, brokers.register(101)]).toEqual([[], DUPLICATE]);
      brokers.pass(20);
      expect(brokers.verdicts).toEqual(["101 connections-closed"]);
      expect(brokers.leaders()).toEqual([102, 102, 103]);
      expect(brokers.parts.metrics.fencings.get("connections-closed")).toBe(1);
      expect(brokers.register(101)).toBe(ErrorCode.NONE);
    },
  );

  test("without a grace period a crashed broker keeps its session", () => {
    const brokers = new WatchedBrokers({
      properties: { "quorate.broker.disconnect.grace.ms": "0" },
    });
    brokers.disconnect(101);
    brokers.pass(8000);
    expect([brokers.verdicts, brokers.register(101)]).toEqual([[], DUPLICATE]);
  });

  test.each([
    ["a reset of both connections", {}, {}, {}, ["101 not-closed-by-broker"]],
    ["an eviction", {}, BY_CLIENT, { limit: "unsent-bytes" }, ["101 not-closed-by-broker"]],
    ["a lost WebSocket", { isBridged: true }, BY_CLIENT, {}, ["101 not-closed-by-broker"]],
    ["the end of its heartbeats", {}, BY_CLIENT, null, []],
    ["the end of its fetches", {}, null, BY_CLIENT, []],
  ] as const)(
    "a broker keeps its session after %s",
    (_, source, heartbeatEnd, fetchEnd, verdicts) => {
      const brokers = new WatchedBrokers({}, source);
      brokers.disconnect(101, heartbeatEnd, fetchEnd);
      brokers.pass(3000);
      expect([brokers.verdicts, brokers.register(101)]).toEqual([verdicts, DUPLICATE]);
    },
  );

  test.each([0, 500])(
    "a broker that closes its connections %i ms after a suspension keeps its session",
    (runningMs) => {
      const brokers = new WatchedBrokers();
      brokers.running.delete(101);
      brokers.pass(2000);
      brokers.running.add(101);
      brokers.pass(runningMs);
      brokers.disconnect(101);
      brokers.pass(1000);
      expect(brokers.verdicts).toEqual(["101 unsteady"]);
    },
  );

  test("a broker that has been slow gets eight of its round trips to reconnect", () => {
    const brokers = new WatchedBrokers();
    brokers.cluster.run(200);
    brokers.pass(1);
    brokers.disconnect(101);
    brokers.pass(1590);
    expect(brokers.verdicts).toEqual([]);
    brokers.pass(20);
    expect(brokers.verdicts).toEqual(["101 connections-closed"]);
  });

  test("a controller that has stalled in the grace period reads its connections before it decides", () => {
    const brokers = new WatchedBrokers();
    brokers.disconnect(101);
    brokers.cluster.nowMs += 900;
    brokers.pass(100);
    brokers.connect(101);
    brokers.pass(1000);
    expect(brokers.verdicts).toEqual([]);
  });

  test.each([
    ["its own", 101, "101 reconnecting"],
    ["another", 102, "101 connections-closed"],
  ])(
    "an unidentified connection from %s address (%i) leads to the verdict %s",
    (_, from, verdict) => {
      const brokers = new WatchedBrokers();
      brokers.disconnect(101);
      brokers.open(from).call("apiVersions", {}, 0);
      brokers.pass(2000);
      expect(brokers.verdicts).toEqual([verdict]);
    },
  );

  test.each([
    ["within the grace period", 400, 3000, []],
    ["after an early fencing", 600, 12_000, ["101 connections-closed"]],
  ])(
    "a broker that has returned %s keeps its session at its next disconnection",
    (_, awayMs, backMs, earlier) => {
      const brokers = new WatchedBrokers();
      brokers.disconnect(101);
      brokers.pass(awayMs);
      brokers.connect(101);
      brokers.pass(backMs);
      const { leadership, metadata } = brokers.parts;
      expect(
        leadership.active?.scope.detector.watchedCount(metadata.view(), brokers.cluster.nowMs),
      ).toBe(2);
      brokers.disconnect(101);
      brokers.pass(1000);
      expect([brokers.verdicts, brokers.register(101)]).toEqual([
        [...earlier, "101 flapping"],
        DUPLICATE,
      ]);
    },
  );

  test.each([
    [100, "101 several-brokers"],
    [3000, "101 connections-closed"],
  ])("a broker that vanishes %i ms after another one keeps its session", (apartMs, first) => {
    const brokers = new WatchedBrokers();
    brokers.disconnect(101);
    brokers.pass(apartMs);
    brokers.disconnect(102);
    brokers.pass(1000);
    expect(brokers.verdicts).toEqual([first, "102 several-brokers"]);
  });

  test("a broker that crashes after another one was lost with the active controller is fenced last, as in Kafka", () => {
    const brokers = new WatchedBrokers();
    brokers.createTopic("pair", [[101, 102]]);
    brokers.running.clear();
    brokers.cluster.start(1);
    brokers.cluster.runUntil(() => brokers.parts.leadership.isActive, "a controller is active");
    for (const id of [101, 103]) brokers.connect(id);
    brokers.pass(2500);
    brokers.disconnect(101);
    brokers.pass(11_000);
    // After two unclean restarts the last leader is elected. That must not be 102, which may have lost its page cache.
    expect([brokers.verdicts, brokers.topic("pair").partitions[0]?.lastKnownElr]).toEqual([
      ["101 several-brokers", "102 session-expired", "101 session-expired"],
      [101],
    ]);
  });

  test("a crashed broker keeps its session while only the next process of another one fetches", () => {
    const brokers = new WatchedBrokers();
    brokers.running.delete(102);
    for (let second = 0; second < 5; second++) {
      brokers.fetch(102);
      brokers.pass(1000);
    }
    brokers.fetch(102);
    brokers.disconnect(101);
    brokers.pass(1000);
    expect(brokers.verdicts).toEqual(["101 several-brokers"]);
  });

  test.each([2000, 1])(
    "a crashed broker keeps only the partitions without another leader until its session ends (work budget %i)",
    (workBudget) => {
      const brokers = new WatchedBrokers({ workBudget });
      brokers.createTopic("solo", [[101]]);
      brokers.disconnect(101);
      brokers.pass(1500);
      expect([brokers.leaders(), brokers.leaders("solo")]).toEqual([[102, 102, 103], [101]]);
      brokers.pass(9000);
      expect(brokers.verdicts).toEqual(["101 last-in-sync", "101 session-expired"]);
      expect(brokers.leaders("solo")).toEqual([-1]);
    },
  );

  test("the next process registers at once after a controlled shutdown", () => {
    const brokers = new WatchedBrokers();
    brokers.sendHeartbeat(101, true);
    brokers.pass(100);
    expect([brokers.verdicts, brokers.register(101)]).toEqual([["101 shut-down"], DUPLICATE]);
    brokers.disconnect(101);
    brokers.pass(600);
    expect(brokers.register(101)).toBe(ErrorCode.NONE);
  });

  test("a client without CLUSTER_ACTION cannot get a broker fenced by imitating its crash", () => {
    const properties = {
      "authorizer.class.name": STANDARD_AUTHORIZER,
      "super.users": "User:ANONYMOUS",
      "controller.listener.names": "SSL",
      listeners: "SSL://:9093",
    };
    const brokers = new WatchedBrokers({ properties });
    brokers.connect(101, { listener: "SSL", certificatePrincipal: "User:mallory" });
    brokers.pass(3000);
    brokers.disconnect(101);
    brokers.pass(1000);
    expect(brokers.parts.metrics.requests.get("brokerHeartbeat")).toBe(3 * 12 + 2 * 2);
    expect(brokers.verdicts).toEqual([]);
  });
});

describe("the silence of all brokers", () => {
  /** The last heartbeats are those of 102, 103 and 101, in this order. */
  function silenced(properties: Record<string, string>, workBudget = 2000): WatchedBrokers {
    const brokers = new WatchedBrokers({ properties, workBudget });
    for (const id of [102, 103, 101]) {
      brokers.running.delete(id);
      brokers.pass(100);
    }
    brokers.pass(15_000);
    return brokers;
  }

  test("brokers that fall silent together and return apart are not fenced, and a fault shows the hold", () => {
    const brokers = silenced(HOLD);
    expect(brokers.parts.faults.current).toMatchObject([
      { name: "brokers-silent", detail: "brokers 101, 102, 103" },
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
      for (const brokers of [held, ...others])
        brokers.cluster.runUntil(
          () => brokers.register(102) === ErrorCode.NONE,
          "the broker is registered",
        );
      expect(held.topic().partitions[0]).toMatchObject({
        isr: [],
        elr: [101, 103],
        lastKnownElr: [101],
      });
      for (const other of others) expect(held.topic().partitions).toEqual(other.topic().partitions);
    },
  );

  test.each([
    ["true", [101, 102, 103]],
    ["false", [101, 101, 101]],
  ])(
    "after a mass fencing with auto.leader.rebalance.enable=%s, brokers in sync lead as %j",
    (isEnabled, leaders) => {
      const brokers = silenced({ "auto.leader.rebalance.enable": isEnabled });
      for (const id of BROKER_IDS) brokers.connect(id);
      brokers.pass(3000);
      expect(brokers.leaders()).toEqual([101, 101, 101]);
      brokers.fillIsrs();
      brokers.pass(510);
      expect(brokers.leaders()).toEqual(leaders);
    },
  );
});

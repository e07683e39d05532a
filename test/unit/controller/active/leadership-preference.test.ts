/** When a leader hands over to a preferred voter, and when it does not. */

import { expect, test } from "vitest";
import { controllerConfig } from "../../../../src/controller/config/controller-config.ts";
import { createControllerNode } from "../../../../src/controller/controller-node.ts";
import { createParkingNode } from "../../../../src/controller/parking/parking-node.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import type { ClusterOptions } from "../../../harness/controller/cluster-options.ts";
import { joinBroker } from "../gateway-calls/http-client.ts";
import { heartbeat } from "../kafka/requests.ts";

const PROPERTY = "quorate.preferred.leaders";
const OPEN = { "quorate.http.authentication.required": "false" };
const SENDER = { requestId: "lead", host: "127.0.0.1", credentials: null };

function started(options: Partial<ClusterOptions> = { properties: { [PROPERTY]: "1,2" } }) {
  const properties = { ...OPEN, ...options.properties };
  const cluster = new Cluster({ seed: 1, ...options, properties });
  cluster.format();
  /** The voters that were asked for their fitness. */
  const asked: number[] = [];
  cluster.route = (_, to, bytes) => {
    if (Buffer.from(bytes).includes("fitness")) asked.push(to);
    return "pass";
  };
  const handovers = () =>
    cluster.logged.flatMap(({ event, fields }) =>
      event === "leader-returning" ? [fields.successorId] : [],
    );
  function choose(controllerId: number): void {
    const request = { kind: "transfer-leadership", sender: SENDER, controllerId } as const;
    expect(cluster.api(cluster.leader(), request)).toMatchObject({ errorCode: 0 });
    expect(cluster.leader()).toBe(controllerId);
  }
  /** Makes a voter the leader through a resignation that no operator has asked for. */
  function elect(id: number): void {
    cluster.run(100);
    const leaderId = cluster.leader();
    if (leaderId === id) return;
    cluster.parts(leaderId).replica.resign(cluster.nowMs, id);
    cluster.deliver(leaderId, { kind: "tick" });
    expect(cluster.leader()).toBe(id);
  }
  /** The whole seconds until a voter leads; null if it does not within `limit`. */
  function secondsUntil(id: number, limit = 60, eachSecond = () => {}): number | null {
    for (let seconds = 0; seconds <= limit; seconds++) {
      eachSecond();
      cluster.run(1000);
      if (cluster.parts(id).replica.isLeader) return seconds;
    }
    return null;
  }
  function describe() {
    const read = { what: "quorum" } as const;
    const reply = cluster.api(cluster.leader(), { kind: "read", sender: null, read });
    return reply.kind === "result" && reply.result.what === "quorum"
      ? reply.result.quorum.preference
      : reply;
  }
  return { cluster, asked, handovers, choose, elect, secondsUntil, describe };
}

/** Options for controllers that each get the ranks that their host knows. */
function inRegions(ranksOf: (id: number) => [number, number][], create = createControllerNode) {
  const createNode: typeof create = (sql, options) =>
    create(sql, { ...options, regionRanks: new Map(ranksOf(options.controllerId)) });
  return { createNode };
}
const IN_ORDER = (): [number, number][] => [1, 2, 3].map((id) => [id, id - 1]);

test("the leadership returns to the best voter with one election, once it was healthy for 10 s", () => {
  const { cluster, handovers, elect, secondsUntil, describe } = started();
  elect(3);
  const { epoch } = cluster.parts(3).replica;
  expect(describe()).toEqual({ preferredId: 1, isChosen: false });
  expect([secondsUntil(1), handovers()]).toEqual([10, [1]]);
  expect([cluster.leader(), cluster.parts(1).replica.epoch]).toEqual([1, epoch + 1]);
  expect(describe()).toEqual({ preferredId: 1, isChosen: false });
});

test.for([
  ["no property", {}],
  [
    "an empty property, despite regions",
    { properties: { [PROPERTY]: "" }, ...inRegions(IN_ORDER) },
  ],
] as const)("with %s, the leader stays and asks nobody", ([, options]) => {
  const { asked, elect, secondsUntil, describe } = started(options);
  elect(3);
  expect([secondsUntil(1), asked, describe()]).toEqual([null, [], undefined]);
});

test("a leader asks nobody while it is the best of the running voters", () => {
  const { cluster, asked, elect } = started();
  elect(1);
  cluster.run(60_000);
  elect(2);
  cluster.kill(1);
  cluster.run(60_000);
  expect([asked, cluster.leader()]).toEqual([[], 2]);
});

test("the second voter leads until the first returns", () => {
  const { cluster, handovers, elect, secondsUntil } = started();
  elect(3);
  cluster.kill(1);
  expect(secondsUntil(2)).toBe(11);
  cluster.run(30_000);
  cluster.start(1);
  expect([secondsUntil(1), handovers()]).toEqual([10, [2, 1]]);
});

test("a leader waits for the best voter if that is almost ready", () => {
  const { cluster, handovers, elect, secondsUntil } = started();
  elect(3);
  cluster.run(2000);
  cluster.start(1);
  expect([secondsUntil(1), handovers()]).toEqual([10, [1]]);
});

test("a voter that restarts every 9 s never gets the leadership", () => {
  const { cluster, handovers, elect } = started();
  elect(2);
  for (let restarts = 0; restarts < 20; restarts++) {
    cluster.start(1);
    cluster.run(9000);
  }
  expect([handovers(), cluster.leader()]).toEqual([[], 2]);
});

test("a voter with a fault gets the leadership only after the fault has ended", () => {
  const { cluster, elect, secondsUntil } = started();
  elect(2);
  cluster.parts(1).faults.raise("state-diverged", "planted", cluster.nowMs);
  expect(secondsUntil(1)).toBeNull();
  cluster.parts(1).faults.clear("state-diverged", cluster.nowMs);
  expect(secondsUntil(1)).toBe(10);
});

test("a voter that fails whenever it leads waits longer each time, whoever leads meanwhile, until an hour has passed", () => {
  const { cluster, elect, secondsUntil } = started({ properties: { [PROPERTY]: "1" } });
  function fail(successorId: number): number | null {
    elect(successorId);
    cluster.start(1);
    return secondsUntil(1, 200);
  }
  expect([2, 3, 2, 3, 2, 3, 2].map(fail)).toEqual([10, 11, 11, 20, 40, 80, 160]);
  cluster.nowMs += 3_600_000;
  cluster.run(5000);
  expect(fail(3)).toBe(10);
});

test("a leader that an operator has chosen stays until the next election", () => {
  const { choose, elect, secondsUntil, describe, asked } = started();
  elect(1);
  choose(3);
  expect([secondsUntil(1), asked]).toEqual([null, []]);
  expect(describe()).toEqual({ preferredId: 1, isChosen: true });
  elect(2);
  elect(3);
  expect(secondsUntil(1)).toBe(10);
});

test("an operator can choose the voter that leads already", () => {
  const { choose, elect, secondsUntil } = started();
  elect(3);
  choose(3);
  expect(secondsUntil(1)).toBeNull();
});

test("an operator's choice stops a handover for which the voters are already being asked", () => {
  const { cluster, asked, handovers, elect, secondsUntil } = started();
  elect(3);
  cluster.runUntil(() => asked.length > 0, "the leader asks the voters");
  const request = { kind: "transfer-leadership", sender: SENDER, controllerId: 3 } as const;
  expect(cluster.api(3, request)).toMatchObject({ errorCode: 0 });
  expect([secondsUntil(1), handovers()]).toEqual([null, []]);
});

test("a voter that wins instead of the chosen one does not count as chosen", () => {
  const { cluster, elect, describe } = started({ properties: { [PROPERTY]: "3" } });
  elect(1);
  cluster.api(1, { kind: "transfer-leadership", sender: SENDER, controllerId: 3 });
  cluster.kill(3);
  cluster.run(5000);
  expect(describe()).toEqual({ preferredId: 3, isChosen: false });
});

test("voters that disagree about the order do not pass the leadership back and forth", () => {
  const { cluster, handovers, elect } = started({ properties: { [PROPERTY]: "2,1" } });
  cluster.start(2, { ...OPEN, [PROPERTY]: "1,2" });
  elect(1);
  cluster.run(120_000);
  expect([handovers(), cluster.leader()]).toEqual([[], 1]);
});

test("a voter without a preference, as in a rolling update, gets the leadership after its restart", () => {
  const { cluster, elect, secondsUntil } = started();
  elect(2);
  cluster.start(1, OPEN);
  expect(secondsUntil(1)).toBeNull();
  cluster.start(1);
  expect(secondsUntil(1)).toBe(10);
});

test("an added voter gets the leadership by the rank of its region, which only it knows", () => {
  const known: [number, number][] = [
    [1, 1],
    [2, 2],
  ];
  const { elect, secondsUntil } = started(
    inRegions((id) => (id === 3 ? [...known, [3, 0]] : known)),
  );
  elect(1);
  expect(secondsUntil(3)).toBe(10);
});

test("an added voter in a worse region is asked only once", () => {
  const known: [number, number][] = [
    [1, 1],
    [2, 2],
  ];
  const { asked, elect, secondsUntil } = started(
    inRegions((id) => (id === 3 ? [...known, [3, 3]] : known)),
  );
  elect(1);
  expect([secondsUntil(3), asked]).toEqual([null, [2, 3]]);
});

test("the property overrides the regions", () => {
  const { elect, secondsUntil } = started({
    properties: { [PROPERTY]: "3" },
    ...inRegions(IN_ORDER),
  });
  elect(1);
  expect(secondsUntil(3)).toBe(10);
});

test("an idle cluster parks without a handover, and one that is in use hands over", () => {
  const idle = started(inRegions(IN_ORDER, createParkingNode));
  idle.elect(3);
  expect([idle.secondsUntil(1, 120), idle.asked]).toEqual([null, []]);
  const { cluster, elect, secondsUntil } = started(inRegions(IN_ORDER, createParkingNode));
  elect(3);
  const read = () =>
    void cluster.call(3, { kind: "read", sender: null, read: { what: "brokers" } });
  expect(secondsUntil(1, 60, read)).toBe(10);
});

test("a backup is not interrupted by a handover, which follows 5 s after its last chunk", () => {
  const { cluster, elect, secondsUntil } = started();
  elect(3);
  const { log, storageTasks } = cluster.parts(3);
  const create = { what: "create", endOffset: log.endOffset } as const;
  cluster.api(3, { kind: "snapshot", sender: null, action: create });
  cluster.runUntil(() => storageTasks.snapshots.latest !== null, "the snapshot is complete");
  const { endOffset, epoch } = storageTasks.snapshots.latest!;
  const action = { what: "read", id: { endOffset, epoch }, position: 0 } as const;
  const replies = new Set<string>();
  const readChunk = () =>
    void replies.add(
      cluster.api(cluster.leader(), { kind: "snapshot", sender: null, action }).kind,
    );
  for (let chunks = 0; chunks < 10; chunks++) {
    cluster.run(4000);
    readChunk();
  }
  expect([...replies]).toEqual(["snapshot-part"]);
  expect(secondsUntil(1)).toBe(5);
});

/** Voter 3 leads, with broker 101. */
function withBroker(properties = {}) {
  const all = started({ properties: { [PROPERTY]: "1", ...properties } });
  const { cluster } = all;
  all.elect(3);
  joinBroker(cluster, 3);
  const broker = () => cluster.parts(cluster.leader()).metadata.view().broker(101)!;
  const request = heartbeat(101, BigInt(broker().epoch));
  return { ...all, broker, beat: () => void cluster.callAsPeer(3, "brokerHeartbeat", request) };
}

test("a broker that sends heartbeats does not delay the handover, and stays unfenced", () => {
  const { secondsUntil, broker, beat } = withBroker();
  expect([secondsUntil(1, 60, beat), broker().fenced]).toEqual([10, false]);
});

test("a broker that has fallen silent is fenced first, instead of getting a new session", () => {
  const { secondsUntil, broker, beat } = withBroker();
  expect(secondsUntil(1, 6, beat)).toBeNull();
  expect([secondsUntil(1), broker().fenced]).toEqual([9, true]);
});

test("a silent broker with a long session delays the handover by only 12 s", () => {
  const { secondsUntil, broker } = withBroker({ "broker.session.timeout.ms": "3600000" });
  expect([secondsUntil(1), broker().fenced]).toEqual([22, false]);
});

test("no handover restarts the hold of silent brokers", () => {
  const { cluster, secondsUntil } = withBroker({ "quorate.broker.silence.hold.ms": "900000" });
  joinBroker(cluster, 3, 102);
  expect(secondsUntil(1, 120)).toBeNull();
});

test("a voter with the ID of a broker, which would then exit, does not get the leadership", () => {
  const { cluster, elect, secondsUntil } = started({ properties: { [PROPERTY]: "1" } });
  elect(3);
  joinBroker(cluster, 3, 1);
  expect(cluster.parts(3).metadata.view().broker(1)).not.toBeNull();
  expect(secondsUntil(1)).toBeNull();
});

test("the leader of a mixed quorum stays", () => {
  const { cluster, asked, elect, secondsUntil, describe } = started();
  elect(3);
  cluster.deliver(3, { kind: "peer-software", id: 2, software: "apache" });
  expect([secondsUntil(1), asked, describe()]).toEqual([null, [], undefined]);
});

test.for(["1,1", "a", "1,", "-1", "2147483648"])("the list %s is refused", (text) => {
  expect(() => controllerConfig({ [PROPERTY]: text })).toThrow(
    `Invalid ${PROPERTY}=${text}: expected distinct node IDs, separated by commas`,
  );
});

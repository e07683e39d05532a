/**
 * AddRaftVoter, RemoveRaftVoter and UpdateRaftVoter at controllers that were formatted alone. Calls
 * reach the address that they name.
 */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { METADATA_TOPIC, METADATA_TOPIC_ID, ZERO_UUID } from "../../../../src/base/uuid.ts";
import { decodeResponse, encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { BASE_PORT, ownFormat } from "../../../harness/controller/cluster-options.ts";
import { enveloped, registration } from "../kafka/requests.ts";
import { add, followers, quorumOf, remove, request, votersAt } from "./voter-cluster.ts";

const OTHER_DIRECTORY = "AAAAAAAAAAAAAAAAAAAAAg";
const AUTO_JOIN = { "controller.quorum.auto.join.enable": "true" };
const DONE = { errorCode: ErrorCode.NONE, errorMessage: null };

test("a quorum grows from one voter to five and shrinks to another one, and audits each change", () => {
  const cluster = quorumOf({ voters: 1, controllers: 5 });
  for (const id of [2, 3, 4, 5]) expect(add(cluster, id)).toMatchObject(DONE);
  expect(votersAt(cluster)).toEqual([1, 2, 3, 4, 5]);
  for (const id of [1, 2, 3, 4]) expect(remove(cluster, id)).toMatchObject(DONE);
  cluster.run(1000);
  expect(cluster.ids.map((id) => votersAt(cluster, id))).toEqual(Array(5).fill([5]));
  const changed = cluster.logged.filter(({ fields }) => fields.outcome === "changed");
  expect(changed.map(({ fields }) => `${fields.request} ${fields.resources}`)).toEqual([
    ...[2, 3, 4, 5].map((id) => `AddRaftVoter Controller:${id}`),
    ...[1, 2, 3, 4].map((id) => `RemoveRaftVoter Controller:${id}`),
  ]);
});

test.each([
  [{ clusterId: "other" }, ErrorCode.INCONSISTENT_CLUSTER_ID, /not other/],
  [{ voterDirectoryId: ZERO_UUID }, ErrorCode.INVALID_REQUEST, /Invalid voter/],
  [{ listeners: [] }, ErrorCode.INVALID_REQUEST, /the voters use QUORUM/],
  [{ voterId: 1 }, ErrorCode.DUPLICATE_VOTER, /already in the set/],
  [{ voterId: 9 }, ErrorCode.REQUEST_TIMED_OUT, /Controller 9 is not registered/],
  [{ voterId: 11 }, ErrorCode.INVALID_REQUEST, /Node 11 is a broker/],
  [{ voterDirectoryId: OTHER_DIRECTORY }, ErrorCode.REQUEST_TIMED_OUT, /has not caught up/],
  [
    { listeners: [{ name: "QUORUM", host: "elsewhere", port: 1 }] },
    ErrorCode.INVALID_REQUEST,
    /advertises QUORUM:..127.0.0.1:9094, not QUORUM:..elsewhere:1/,
  ],
])("AddRaftVoter with %j is refused", (fields, errorCode, message) => {
  const cluster = quorumOf({ voters: 1, controllers: 2 });
  cluster.connect(1).call("brokerRegistration", registration(cluster, 11));
  const errorMessage = expect.stringMatching(message);
  expect(add(cluster, 2, fields)).toMatchObject({ errorCode, errorMessage });
  expect(votersAt(cluster)).toEqual([1]);
});

test("a controller that quorate.voter.principals does not list is not added", () => {
  const properties = { "quorate.voter.principals": "1=User:a" };
  const { errorMessage } = add(quorumOf({ voters: 1, controllers: 2, properties }), 2);
  expect(errorMessage).toContain("Controller 2 is not in quorate.voter.principals");
});

test("a controller that has just stopped is neither added nor counted for a removal", () => {
  const cluster = quorumOf({ voters: 3, controllers: 4 });
  const [dead, alive] = followers(cluster);
  cluster.kill(4);
  expect(add(cluster, 4).errorMessage).toContain("Controller 4 does not respond");
  cluster.kill(dead);
  expect(remove(cluster, alive).errorMessage).toContain(`Controller ${dead} does not respond`);
  expect(votersAt(cluster)).toEqual([1, 2, 3]);
});

test("Kafka's protocol removes a voter of a hosted quorum, which notices that, but adds none", () => {
  const cluster = new Cluster({ seed: 3 });
  cluster.format();
  cluster.run(3000);
  const [removed, other] = followers(cluster);
  expect(cluster.status(removed).isRemoved).toBeUndefined();
  expect(remove(cluster, removed).errorCode).toBe(ErrorCode.NONE);
  cluster.run(3000);
  expect([removed, other].map((id) => cluster.status(id).isRemoved)).toEqual([true, undefined]);
  const listeners = [{ name: "CONTROLLER", host: "localhost", port: 1 }];
  expect(add(cluster, removed, { listeners }).errorMessage).toContain("Use `quorate voter add`");
});

test("the voters of a static quorum are fixed", () => {
  const isStatic = new Cluster({ seed: 3, ownFormat: (all, id) => ownFormat(all, id, "static") });
  expect(remove(isStatic, 2).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
});

test("with auto-join observers become voters, and a new disk replaces its previous one", () => {
  const directories = new Map<number, string>();
  const cluster = quorumOf({ voters: 1, controllers: 3, properties: AUTO_JOIN, directories });
  cluster.run(5000);
  expect(votersAt(cluster).toSorted()).toEqual([1, 2, 3]);
  directories.set(2, OTHER_DIRECTORY);
  cluster.replaceDisk(2);
  cluster.run(10_000);
  const voters = cluster.parts(1).replica.voters();
  expect(voters.find(({ id }) => id === 2)?.directoryId).toBe(OTHER_DIRECTORY);
  expect(cluster.parts(2).replica.isVoter).toBe(true);
});

test("a voter's new address is written only if the voter responds there", () => {
  const cluster = quorumOf({ voters: 3, controllers: 3 });
  const [id, other] = followers(cluster);
  const endpointAfter = (host: string, port: number) => {
    cluster.start(id, { "advertised.listeners": `QUORUM://${host}:${port}` });
    cluster.run(5000);
    return cluster.parts(other).replica.endpointOf(id);
  };
  expect(endpointAfter("wrong", BASE_PORT + other)?.host).toBe("127.0.0.1");
  const refused = cluster.logged.filter(({ event }) => event === "membership-refused");
  expect(refused).toMatchObject([{ fields: { request: "updateRaftVoter" } }]);
  expect(endpointAfter("moved", BASE_PORT + id)?.host).toBe("moved");
});

test("a sole voter stays idle when an observer has another time", () => {
  const cluster = quorumOf({ voters: 1, controllers: 2 });
  cluster.setClock(2, 60_000);
  const { clock } = cluster.parts(1);
  const untilMs = cluster.nowMs + 3000;
  while (cluster.nowMs < untilMs) {
    cluster.step();
    expect(clock.nextDeadlineMs()).toBe(Number.POSITIVE_INFINITY);
  }
});

test("a new voter with another time does not make the leader doubt its clock", () => {
  const cluster = quorumOf({ voters: 3, controllers: 4 });
  const leader = cluster.leader();
  cluster.setClock(4, 60_000);
  cluster.run(3000);
  expect(add(cluster, 4)).toMatchObject(DONE);
  cluster.run(3000);
  expect(cluster.parts(leader).faults.wasRaised("clock-skewed")).toBe(false);
  expect(cluster.parts(leader).clock.mayDelete(cluster.nowMs)).toBe(true);
});

test("a voter that was removed while it was down drops its uncommitted records and catches up", () => {
  const cluster = quorumOf({ voters: 3, controllers: 3 });
  const [removed, others] = [cluster.leader(), followers(cluster)];
  for (const id of others) cluster.kill(id);
  cluster.connect(removed).post("brokerRegistration", registration(cluster, 11));
  cluster.run(100);
  cluster.kill(removed);
  for (const id of others) cluster.start(id);
  cluster.run(15_000);
  expect(remove(cluster, removed)).toMatchObject(DONE);
  cluster.start(removed);
  cluster.run(5000);
  expect(votersAt(cluster, removed)).toEqual(others);
  expect(cluster.logged.filter(({ event }) => event === "broker-ahead")).toEqual([]);
});

test("the first voter waits for the others if they stop after it has discarded the log that it has led", () => {
  const cluster = quorumOf({ voters: 1, controllers: 3 });
  for (const id of [2, 3]) add(cluster, id);
  cluster.run(1000);
  cluster.repair(1, { part: "log", detail: "a batch is damaged" });
  cluster.runUntil(() => cluster.storedEndOffset(1) === 0, "controller 1 has discarded its log");
  for (const id of [2, 3]) cluster.kill(id);
  cluster.run(10_000);
  expect(cluster.parts(1).replica.leaderId).toBe(-1);
  for (const id of [2, 3]) cluster.start(id);
  cluster.run(15_000);
  expect(votersAt(cluster, 1)).toEqual([1, 2, 3]);
});

test("a damaged log is fetched again from its voters, although the bootstrap servers lack them", () => {
  const properties = { "controller.quorum.bootstrap.servers": `127.0.0.1:${BASE_PORT + 1}` };
  const cluster = quorumOf({ voters: 1, controllers: 3, properties });
  for (const id of [2, 3]) add(cluster, id);
  cluster.run(1000);
  cluster.repair(1, { part: "log", detail: "a batch is damaged" });
  cluster.run(15_000);
  expect(votersAt(cluster, 1)).toEqual([1, 2, 3]);
  expect(cluster.parts(1).faults.current).toEqual([]);
});

test("a voter finds a new leader that keeps announcing itself without an endpoint", () => {
  const cluster = quorumOf({ voters: 3, controllers: 4 });
  cluster.kill(1);
  cluster.run(3000);
  expect(add(cluster, 4)).toMatchObject(DONE);
  for (const id of [1, 2, 3]) expect(remove(cluster, id)).toMatchObject(DONE);
  for (const id of [2, 3]) cluster.kill(id);
  cluster.start(1);
  const partitions = [{ leaderId: 4, leaderEpoch: cluster.parts(4).replica.epoch }];
  const body = { topics: [{ topicName: METADATA_TOPIC, partitions }] };
  const header = { version: 0, correlationId: 0, clientId: "leader" };
  for (let i = 0; i < 30; i++) {
    cluster.callBytesAsPeer(1, encodeRequest({ api: "beginQuorumEpoch", ...header, body }));
    cluster.run(500);
  }
  expect(votersAt(cluster, 1)).toEqual([4]);
});

test("a voter asks for the endpoint of a leader before its pause between pre-votes has ended", () => {
  const cluster = quorumOf({ voters: 3, controllers: 4 });
  cluster.kill(1);
  cluster.run(3000);
  expect(add(cluster, 4)).toMatchObject(DONE);
  for (const id of [1, 2, 3]) expect(remove(cluster, id)).toMatchObject(DONE);
  for (const id of [2, 3, 4]) cluster.kill(id);
  cluster.start(1);
  // The pause grows with each round without a result.
  cluster.run(20_000);
  const leaderEpoch = cluster.parts(1).replica.epoch + 1;
  const body = {
    topics: [{ topicName: METADATA_TOPIC, partitions: [{ leaderId: 4, leaderEpoch }] }],
  };
  const header = { version: 0, correlationId: 0, clientId: "leader" };
  cluster.start(4);
  for (let i = 0; i < 300; i++) {
    cluster.callBytesAsPeer(1, encodeRequest({ api: "beginQuorumEpoch", ...header, body }));
    cluster.run(20);
  }
  expect(votersAt(cluster, 1)).toEqual([4]);
});

test("a voter that was down while all others were replaced finds the leader", () => {
  const cluster = quorumOf({ voters: 3, controllers: 5 });
  cluster.kill(1);
  cluster.run(3000);
  for (const id of [4, 5]) expect(add(cluster, id)).toMatchObject(DONE);
  for (const id of [2, 3]) expect(remove(cluster, id)).toMatchObject(DONE);
  for (const id of [2, 3]) cluster.kill(id);
  cluster.start(1);
  cluster.runUntil(() => votersAt(cluster, 1).join() === "1,4,5", "controller 1 has caught up");
});

test("the first voter recovers a lost database from those that were added, and does not lead alone", () => {
  const cluster = quorumOf({ voters: 1, controllers: 3 });
  for (const id of [2, 3]) add(cluster, id);
  cluster.connect(1).call("brokerRegistration", registration(cluster, 11));
  cluster.logged.length = 0;
  cluster.loseStorage(1);
  cluster.run(20_000);
  const leaders = cluster.logged.filter(({ fields }) => fields.role === "leader");
  expect(leaders.map(({ fields }) => fields.leaderId)).toEqual([cluster.leader()]);
  expect(votersAt(cluster, 1)).toEqual([1, 2, 3]);
  expect(cluster.parts(1).metadata.committedView().broker(11)).not.toBeNull();
});

test("DescribeCluster names the successor of a leader that has handed over, and none if no election succeeds", () => {
  const cluster = quorumOf({ voters: 3, controllers: 3 });
  const id = cluster.leader();
  const described = () => cluster.connect(id).call("describeCluster", { endpointType: 2 });
  cluster.connect(id).call("removeRaftVoter", request(cluster, id));
  expect(described().controllerId).toBe(cluster.leader());
  const next = cluster.leader();
  for (const other of cluster.ids) if (other !== next) cluster.kill(other);
  cluster.deliver(next, { kind: "resign" });
  const { controllerId } = cluster.connect(next).call("describeCluster", { endpointType: 2 });
  expect(controllerId).toBe(-1);
});

test("a client outside the listeners cannot fetch as a bound controller that is no voter yet", () => {
  const properties = { "quorate.voter.principals": "1=User:a;9=User:b" };
  const cluster = quorumOf({ voters: 1, controllers: 1, properties });
  const { replica } = cluster.parts(1);
  const partitions = [{ partition: 0, currentLeaderEpoch: replica.epoch, lastFetchedEpoch: 0 }];
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions }];
  for (const replicaId of [8, 9])
    cluster.connect(1).call("fetch", { replicaState: { replicaId }, topics });
  expect([8, 9].map((id) => replica.progressOf(id).length)).toEqual([1, 0]);
});

test("with TLS and unbound voters, Kafka's requests add and move a voter", () => {
  const properties = { "listener.security.protocol.map": "QUORUM:SSL" };
  const cluster = quorumOf({ voters: 3, controllers: 4, properties });
  expect(add(cluster, 4)).toMatchObject(DONE);
  const [id, other] = followers(cluster);
  cluster.start(id, { ...properties, "advertised.listeners": `QUORUM://moved:${BASE_PORT + id}` });
  cluster.run(5000);
  expect(cluster.parts(other).replica.endpointOf(id)?.host).toBe("moved");
});

test("with TLS and unbound voters, a request over HTTP adds a voter at its registered address", () => {
  const properties = { "listener.security.protocol.map": "QUORUM:SSL" };
  const cluster = quorumOf({ voters: 1, controllers: 2, properties });
  const body = { ...request(cluster, 2), listeners: [] };
  const reply = cluster.api(1, { kind: "write", api: "addRaftVoter", sender: null, body });
  expect(reply).toMatchObject({ body: DONE });
  expect(cluster.parts(1).replica.endpointOf(2)).toEqual(request(cluster, 2).listeners[0]);
});

test("with TLS and unbound voters, an observer with auto-join becomes a voter", () => {
  const properties = { "listener.security.protocol.map": "QUORUM:SSL", ...AUTO_JOIN };
  const cluster = quorumOf({ voters: 1, controllers: 2, properties });
  cluster.run(5000);
  expect(votersAt(cluster)).toEqual([1, 2]);
});

test("with bound voters, a request that a broker forwards neither removes a voter nor moves the leadership", () => {
  const properties = { "quorate.voter.principals": "1=User:a;2=User:b;3=User:c" };
  const cluster = quorumOf({ voters: 3, controllers: 3, properties });
  const leaderId = cluster.leader();
  for (const id of [1, 2, 3]) {
    const header = { api: "removeRaftVoter", version: 0, correlationId: 1, clientId: "" } as const;
    const inner = encodeRequest({ ...header, body: request(cluster, id) });
    const { responseData } = cluster.connect(leaderId).call("envelope", enveloped(inner));
    const { errorCode } = decodeResponse("removeRaftVoter", 0, responseData!).body;
    expect(errorCode).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  }
  cluster.run(1000);
  expect([cluster.leader(), votersAt(cluster)]).toEqual([leaderId, [1, 2, 3]]);
});

test("quorate.voters.fixed refuses to add or remove a voter", () => {
  const properties = { "quorate.voters.fixed": "true" };
  const cluster = quorumOf({ voters: 2, controllers: 3, properties });
  const refused = { errorMessage: expect.stringContaining("The voters of this quorum are fixed") };
  expect([add(cluster, 3), remove(cluster, 2)]).toMatchObject([refused, refused]);
  expect(votersAt(cluster)).toEqual([1, 2]);
});

test("a leader that is behind the epoch of UpdateRaftVoter does not change the voter", () => {
  const cluster = quorumOf({ voters: 1, controllers: 1 });
  const currentLeaderEpoch = cluster.status(1).epoch + 1;
  const update = { ...request(cluster, 1), currentLeaderEpoch };
  expect(cluster.callAsPeer(1, "updateRaftVoter", update).errorCode).toBe(
    ErrorCode.UNKNOWN_LEADER_EPOCH,
  );
});

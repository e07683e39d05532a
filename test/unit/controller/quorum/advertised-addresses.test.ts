/**
 * Static voters whose advertised address is not the one in controller.quorum.voters. The simulated
 * network routes by port.
 */

import { expect, test } from "vitest";
import { METADATA_TOPIC_ID } from "../../../../src/base/uuid.ts";
import { inMetadataTopic } from "../../../../src/raft/metadata-partition.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { BASE_PORT, ownFormat } from "../../../harness/controller/cluster-options.ts";
import { followers } from "./voter-cluster.ts";

/** Nothing listens at these ports. */
const unusablePort = (id: number) => BASE_PORT + 100 + id;

interface Addresses {
  readonly advertised?: (id: number) => string;
  readonly listed?: (id: number) => string;
}

function staticQuorum(controllers: number, { advertised, listed }: Addresses) {
  const working = (id: number) => `c${id}:${BASE_PORT + id}`;
  return new Cluster({
    seed: 5,
    controllers,
    ownFormat: (shared, id) => {
      const { document, properties } = ownFormat(shared, id, "static");
      const voters = shared.controllers.map((one) => `${one.id}@${(listed ?? working)(one.id)}`);
      const addresses = {
        "controller.quorum.voters": voters.join(),
        "advertised.listeners": `QUORUM://${(advertised ?? working)(id)}`,
      };
      return { document, properties: { ...properties, ...addresses } };
    },
  });
}

const LOCALHOST = { advertised: (id: number) => `localhost:${unusablePort(id)}` };
const OUTSIDE = { advertised: (id: number) => `outside:${unusablePort(id)}` };
/** Voter 2 has moved, and controller.quorum.voters is outdated. */
const MOVED = {
  listed: (id: number) => `old${id}:${id === 2 ? unusablePort(id) : BASE_PORT + id}`,
};

/** Expects that the leader stays, and that the voters `ids` have its log. */
function expectStable(cluster: Cluster, ids: readonly number[] = cluster.ids) {
  const { replica, log } = cluster.parts(cluster.leader());
  const { epoch } = replica;
  cluster.run(8000);
  expect(
    ids.map((id) => cluster.parts(id).replica).map((one) => [one.epoch, one.highWatermark]),
  ).toEqual(ids.map(() => [epoch, log.endOffset]));
}

function upgrade(cluster: Cluster, afterMs = 5000) {
  cluster.run(afterMs);
  const featureUpdates = [{ feature: "kraft.version", maxVersionLevel: 1, upgradeType: 1 }];
  expect(
    cluster.connect(cluster.leader()).call("updateFeatures", { featureUpdates }),
  ).toMatchObject({ errorCode: 0 });
}

function voterHosts(cluster: Cluster) {
  const voters = cluster.parts(cluster.leader()).replica.voters();
  return voters.map(({ endpoints }) => endpoints.map(({ host }) => host).join());
}

test.each([
  ["localhost", LOCALHOST],
  ["another host", OUTSIDE],
])("voters that advertise %s keep their leader, and replace it with one election", (_, wrong) => {
  const cluster = staticQuorum(3, wrong);
  expectStable(cluster);
  for (let round = 0; round < 6; round++) {
    const leaderId = cluster.leader();
    const { epoch } = cluster.parts(leaderId).replica;
    cluster.kill(leaderId);
    cluster.run(5000);
    cluster.start(leaderId);
    expectStable(cluster);
    expect(cluster.parts(leaderId).replica.epoch).toBe(epoch + 1);
  }
});

test.each([
  ["outside", true],
  ["localhost", false],
])("a follower whose calls fail recovers, and tries the advertised %s: %s", (host, isTried) => {
  const cluster = staticQuorum(3, { advertised: (id) => `${host}:${unusablePort(id)}` });
  cluster.run(3000);
  const [id] = followers(cluster);
  const called = new Set<number>();
  cluster.route = (from, to) => {
    called.add(to);
    return from === id ? "fail" : "pass";
  };
  cluster.start(id);
  cluster.run(10_000);
  cluster.route = () => "pass";
  expectStable(cluster);
  expect([...called].some((to) => !cluster.ids.includes(to))).toBe(isTried);
});

test("a follower keeps an address that has worked in this epoch when its calls fail", () => {
  const cluster = staticQuorum(3, OUTSIDE);
  cluster.run(3000);
  const [id] = followers(cluster);
  const called = new Set<number>();
  cluster.route = (from, to) => {
    called.add(to);
    return from === id ? "fail" : "pass";
  };
  cluster.run(10_000);
  expect([...called].filter((to) => !cluster.ids.includes(to))).toEqual([]);
});

test("a follower tells brokers the announced address, although it uses the listed one", () => {
  const cluster = staticQuorum(3, LOCALHOST);
  cluster.run(3000);
  const [id] = followers(cluster);
  const { replica } = cluster.parts(id);
  const { leaderId, epoch: leaderEpoch } = replica;
  cluster.callAsPeer(id, "beginQuorumEpoch", {
    topics: inMetadataTopic({ leaderId, leaderEpoch }),
    leaderEndpoints: [{ name: "QUORUM", host: "outside", port: 1 }],
  });
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions: [{ currentLeaderEpoch: 0 }] }];
  const { nodeEndpoints } = cluster.open(id, { listener: "QUORUM" }).call("fetch", { topics });
  expect([nodeEndpoints[0]?.host, replica.endpointOf(leaderId)?.host]).toEqual([
    "outside",
    `c${leaderId}`,
  ]);
});

test.each(["fail", "lose"] as const)(
  "a leader that has moved is found at its advertised address if calls to the old one %s",
  (outcome) => {
    const cluster = staticQuorum(2, MOVED);
    cluster.route = (_, to) => (cluster.ids.includes(to) ? "pass" : outcome);
    cluster.run(30_000);
    expect(cluster.leader()).toBe(2);
    expectStable(cluster);
  },
);

test("the upgrade of kraft.version stores no address that the voters cannot use", () => {
  const cluster = staticQuorum(3, LOCALHOST);
  upgrade(cluster);
  expectStable(cluster);
  expect(voterHosts(cluster)).toEqual(["c1", "c2", "c3"]);
});

test("the upgrade ignores a follower that is trying the leader's wrong address", () => {
  const cluster = staticQuorum(3, OUTSIDE);
  cluster.run(5000);
  const leaderId = cluster.leader();
  const [id] = followers(cluster);
  cluster.route = (from) => (from === id ? "lose" : "pass");
  cluster.start(id);
  const { replica } = cluster.parts(id);
  const isTrying = () =>
    replica.role === "follower" && replica.endpointOf(leaderId)?.host === "outside";
  for (let step = 0; step < 300 && !isTrying(); step++) cluster.run(100);
  expect(isTrying()).toBe(true);
  upgrade(cluster, 0);
  expect(voterHosts(cluster)).toEqual(["c1", "c2", "c3"]);
});

test("the upgrade stores the new address of a leader that has moved", () => {
  const cluster = staticQuorum(2, MOVED);
  upgrade(cluster);
  expect(voterHosts(cluster)).toEqual(["old1", "c2"]);
  expectStable(cluster);
});

test("after the upgrade, a leader that cannot call itself does not switch to localhost", () => {
  const cluster = staticQuorum(3, LOCALHOST);
  upgrade(cluster);
  cluster.run(3000);
  cluster.route = (from, to) => (from === to ? "fail" : "pass");
  for (const id of cluster.ids) cluster.start(id);
  expectStable(cluster);
  expect(voterHosts(cluster)).toEqual(["c1", "c2", "c3"]);
});

/**
 * Controllers with two listeners. The simulated network routes by port, so the advertised listeners
 * differ only in their hosts.
 */

import { expect, test } from "vitest";
import { formerControllers } from "../../../../host/restore/checks.ts";
import type { ReplayedCopy } from "../../../../host/restore/replay.ts";
import { METADATA_TOPIC, METADATA_TOPIC_ID } from "../../../../src/base/uuid.ts";
import { CloneMonitor } from "../../../../src/controller/quorum/peers/clone-monitor.ts";
import { PeerMessages } from "../../../../src/controller/quorum/peers/peer-messages.ts";
import { inMetadataTopic } from "../../../../src/raft/metadata-partition.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { BASE_PORT, ownFormat } from "../../../harness/controller/cluster-options.ts";
import { followers, quorumOf, request } from "./voter-cluster.ts";

const HOSTS = { QUORUM: "127.0.0.1", SECURE: "secure" };
type Name = keyof typeof HOSTS;

const QUORUMS = {
  dynamic: () => quorumOf({ voters: 3, controllers: 3 }),
  static: () =>
    new Cluster({ seed: 3, ownFormat: (shared, id) => ownFormat(shared, id, "static") }),
};
const KINDS = ["dynamic", "static"] as const;

function restart(cluster: Cluster, id: number, names: readonly Name[]): void {
  cluster.start(id, {
    "controller.listener.names": names.join(),
    listeners: names.map((name) => `${name}://:0`).join(),
    "advertised.listeners": names
      .map((name) => `${name}://${HOSTS[name]}:${BASE_PORT + id}`)
      .join(),
  });
  cluster.run(8000);
}

function roll(cluster: Cluster, names: readonly Name[]): void {
  for (const id of cluster.ids) restart(cluster, id, names);
}

/** A fetch for epoch 0, whose refusal names the leader. */
function fetchAt(cluster: Cluster, id: number, listener: Name) {
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions: [{ currentLeaderEpoch: 0 }] }];
  return cluster.open(id, { listener }).call("fetch", { topics });
}

function voterHosts(cluster: Cluster): string[] {
  const voters = cluster.parts(cluster.leader()).replica.voters();
  return voters.map(({ endpoints }) => endpoints.map(({ host }) => host).join());
}

test.each(KINDS)(
  "each voter of a %s quorum responds with the endpoints on the listener of the request",
  (kind) => {
    const cluster = QUORUMS[kind]();
    roll(cluster, ["QUORUM", "SECURE"]);
    const leaderId = cluster.leader();
    for (const id of cluster.ids) {
      for (const listener of ["QUORUM", "SECURE"] as const) {
        const stream = cluster.open(id, { listener });
        const address = { host: HOSTS[listener], port: BASE_PORT + leaderId };
        const otherId = (id % 3) + 1;
        const outdated = { topics: inMetadataTopic({ leaderId: otherId, leaderEpoch: 0 }) };
        const responses = [
          fetchAt(cluster, id, listener),
          stream.call("fetchSnapshot", { topics: [{ name: METADATA_TOPIC, partitions: [{}] }] }),
          stream.call("vote", { topics: inMetadataTopic({ replicaId: otherId, preVote: true }) }),
          stream.call("beginQuorumEpoch", outdated),
          stream.call("endQuorumEpoch", outdated),
        ];
        expect(responses).toMatchObject(
          responses.map(() => ({ nodeEndpoints: [{ nodeId: leaderId, ...address }] })),
        );
        expect(
          stream.call("updateRaftVoter", request(cluster, otherId)).currentLeader,
        ).toMatchObject(address);
        const { brokers } = stream.call("describeCluster", { endpointType: 2 });
        expect(brokers.map(({ host }) => host)).toEqual(cluster.ids.map(() => address.host));
      }
    }
  },
);

test.each(KINDS)(
  "a follower of a %s quorum names no leader on a listener that the leader lacks",
  (kind) => {
    const cluster = QUORUMS[kind]();
    const [id] = followers(cluster);
    restart(cluster, id, ["QUORUM", "SECURE"]);
    expect(fetchAt(cluster, id, "SECURE")).toMatchObject({
      responses: [{ partitions: [{ currentLeader: { leaderId: -1 } }] }],
      nodeEndpoints: [],
    });
  },
);

test.each([1, 2, 3])(
  "a set of %i voters follows the addition and the removal of a listener",
  (voters) => {
    const cluster = quorumOf({ voters, controllers: voters });
    roll(cluster, ["QUORUM", "SECURE"]);
    expect(voterHosts(cluster)).toEqual(cluster.ids.map(() => "127.0.0.1,secure"));
    roll(cluster, ["SECURE", "QUORUM"]);
    roll(cluster, ["SECURE"]);
    expect(voterHosts(cluster)).toEqual(cluster.ids.map(() => "secure"));
  },
);

test("a roll that removes the first listener at once ends with a working quorum", () => {
  const cluster = QUORUMS.dynamic();
  roll(cluster, ["QUORUM", "SECURE"]);
  roll(cluster, ["SECURE"]);
  expect(voterHosts(cluster)).toEqual(["secure", "secure", "secure"]);
});

test("a voter that loses its database fetches a log that begins with a removed listener", () => {
  const cluster = QUORUMS.dynamic();
  roll(cluster, ["QUORUM", "SECURE"]);
  roll(cluster, ["SECURE"]);
  const [id] = followers(cluster);
  cluster.loseStorage(id);
  restart(cluster, id, ["SECURE"]);
  cluster.kill(cluster.leader());
  expect(voterHosts(cluster)).toEqual(["secure", "secure", "secure"]);
});

test("a voter looks for its clone on the listener that it calls", () => {
  const cluster = QUORUMS.dynamic();
  roll(cluster, ["QUORUM", "SECURE"]);
  const { settings, replica } = cluster.parts(1);
  const called: unknown[] = [];
  const messages = new PeerMessages(({ endpoint }) => called.push(endpoint?.host), 1000);
  const properties = new Map([["controller.listener.names", "SECURE,QUORUM"]]);
  new CloneMonitor(messages, settings.document, properties, 0).check(replica.voters(), 0);
  expect(called).toEqual(["secure"]);
});

test("a restore takes the addresses of all voters from one listener", () => {
  const cluster = QUORUMS.dynamic();
  roll(cluster, ["QUORUM", "SECURE"]);
  roll(cluster, ["SECURE", "QUORUM"]);
  restart(cluster, 2, ["SECURE"]);
  const voters = cluster.parts(1).replica.voters();
  const former = formerControllers({ voters } as ReplayedCopy);
  expect(former.map(({ endpoints }) => endpoints[0]?.name)).toEqual(["SECURE", "SECURE", "SECURE"]);
});

function restartAllAt(cluster: Cluster, host: string): void {
  for (const id of cluster.ids)
    cluster.start(id, { "advertised.listeners": `QUORUM://${host}:${BASE_PORT + id}` });
  cluster.run(10_000);
}

test("a sole voter writes its new address to the voter set", () => {
  const cluster = quorumOf({ voters: 1, controllers: 1 });
  restartAllAt(cluster, "moved");
  expect(voterHosts(cluster)).toEqual(["moved"]);
});

test("a leader keeps an address at which it still responds", () => {
  const cluster = QUORUMS.dynamic();
  restartAllAt(cluster, "moved");
  const leaderId = cluster.leader();
  expect(voterHosts(cluster)).toEqual(
    cluster.ids.map((id) => (id === leaderId ? "127.0.0.1" : "moved")),
  );
});

test("a leader replaces an address at which it does not respond", () => {
  const cluster = QUORUMS.dynamic();
  cluster.route = (from, to) => (from === to ? "fail" : "pass");
  restartAllAt(cluster, "moved");
  expect(voterHosts(cluster)).toEqual(["moved", "moved", "moved"]);
});

test("the leader of a static quorum names its advertised address", () => {
  const cluster = QUORUMS.static();
  restartAllAt(cluster, "outside");
  expect(fetchAt(cluster, cluster.leader(), "QUORUM").nodeEndpoints).toMatchObject([
    { host: "outside" },
  ]);
});

/** What the active controller does while a broker is unregistered, and afterwards. */

import { expect, test } from "vitest";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { fetchFrom, joinBroker } from "../kafka/requests.ts";

test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  "new topics get a remaining broker as their leader during UnregisterBroker, with a budget of %i",
  (workBudget) => {
    const cluster = new Cluster({ seed: 7, controllers: 1, workBudget });
    cluster.format();
    const stream = cluster.connect(cluster.leader());
    for (const brokerId of [101, 102]) joinBroker(cluster, stream, brokerId);
    const creation = (name: string) => ({
      topics: [{ name, numPartitions: 4, replicationFactor: 1 }],
      timeoutMs: 5000,
    });
    stream.call("createTopics", creation("before"));
    stream.post("unregisterBroker", { brokerId: 101 });
    const names = Array.from({ length: 10 }, (_, i) => `during-${i}`);
    for (const name of names) stream.post("createTopics", creation(name));
    cluster.runUntil(
      () => stream.frames.length === 11 && cluster.parts(1).log.isApplied,
      "all requests have responses",
    );
    const view = cluster.parts(1).metadata.view();
    const partitions = view
      .topics("before", 10)
      .flatMap(({ topicId }) => [...view.partitions(topicId)]);
    expect(partitions.map(({ partition }) => partition.leader)).toEqual(Array(40).fill(102));
  },
);

test("the active controller forgets an unregistered broker, but not one that is only fenced", () => {
  const cluster = new Cluster({ seed: 7, controllers: 1 });
  cluster.format();
  const brokerIds = [101, 102];
  for (const brokerId of brokerIds) {
    const stream = cluster.connect(cluster.leader());
    joinBroker(cluster, stream, brokerId);
    const fetch = fetchFrom(cluster, 0, cluster.parts(1).replica.epoch, 0);
    stream.call("fetch", { ...fetch, replicaState: { replicaId: brokerId } });
    cluster.deliver(1, { kind: "disconnected", connectionId: stream.connectionId });
  }
  cluster.connect(1).call("unregisterBroker", { brokerId: 101 });
  cluster.run(12_000);
  const scope = cluster.parts(1).leadership.active?.scope;
  const known = brokerIds.filter((id) => scope?.detector.contacts.lastFetchMs(id) !== null);
  expect({ sessions: scope?.sessions.size, known }).toEqual({ sessions: 1, known: [102] });
});

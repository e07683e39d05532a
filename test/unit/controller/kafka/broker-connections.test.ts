/** A controller tells its host which connections belong to registered brokers. */

import { expect, test } from "vitest";
import { guardedCluster, joinBroker } from "../gateway-calls/http-client.ts";
import { clusterWithBroker, creation, enveloped, fetchFrom, heartbeat } from "./requests.ts";

test("heartbeats, fetches and forwarded requests mark the connection of a registered broker", () => {
  const { cluster, leader, stream } = clusterWithBroker();
  const [fetching, forwarding] = [cluster.connect(leader), cluster.connect(leader)];
  fetching.call("fetch", fetchFrom(cluster, 0, cluster.status(leader).epoch, 0));
  forwarding.call("envelope", enveloped(new Uint8Array(0)));
  expect([stream, fetching, forwarding].map((one) => one.isOfBroker)).toEqual([true, true, true]);
});

test("requests of clients and of unregistered brokers do not mark a connection", () => {
  const { cluster, leader } = clusterWithBroker();
  const stream = cluster.connect(leader);
  stream.call("createTopics", creation("orders"));
  stream.call("brokerHeartbeat", heartbeat(102, 1n));
  stream.call("unregisterBroker", { brokerId: 101 });
  expect(stream.isOfBroker).toBe(false);
});

test("a client without CLUSTER_ACTION cannot mark its connection in the name of a broker", () => {
  const cluster = guardedCluster();
  joinBroker(cluster, 1);
  const stream = cluster.connect(1);
  stream.call("brokerHeartbeat", heartbeat(101, 1n));
  stream.call("envelope", enveloped(new Uint8Array(0)));
  expect(stream.isOfBroker).toBe(false);
});

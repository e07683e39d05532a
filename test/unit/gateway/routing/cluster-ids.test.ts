/** A cluster id is any string, and a node id any non-negative int32. */

import { expect, test } from "vitest";
import { clusterPath } from "../../../../client/http/cluster-path.ts";
import { liveClient } from "../../client/live-client.ts";
import { LiveGateway } from "../live-gateway.ts";

test.each([
  ["the example of Kafka's documentation", "MkU3OEVBNTcwNTJENDM2Qk", "MkU3OEVBNTcwNTJENDM2Qk"],
  ["the characters of URLs", "a/b?c#%41 [ü],\n", "a%2Fb%3Fc%23%2541%20%5B%C3%BC%5D%2C%0A"],
  ["no characters", "", "~"],
  ["two dots", "..", "~"],
  ["many characters", "x".repeat(20_000), "~"],
])("a cluster whose id has %s is served at the path of its links", async (_, id, segment) => {
  const gateway = new LiveGateway(11, { controllers: [0, 2 ** 31 - 1] });
  await liveClient(gateway).client.cluster.create({ cluster_id: id, first_port: 9093 });
  const { client } = liveClient(gateway);
  const { value } = await client.cluster.get();
  const path = `/kafka/v3/clusters/${segment}`;
  expect([value.cluster_id, new URL(value.metadata.self).pathname]).toEqual([id, path]);
  expect(clusterPath(id)).toBe(path);
  const { voters } = (await client.quorum.get()).value;
  expect(voters.map(({ replica_id }) => replica_id)).toEqual([0, 2 ** 31 - 1]);
  expect((await gateway.raw("/kafka/v3/clusters/~")).status).toBe(segment === "~" ? 200 : 404);
});

test("a host for one cluster says so when a creation names no ports", async () => {
  const { client } = liveClient(LiveGateway.formatted());
  await expect(client.cluster.create({ cluster_id: "demo" })).rejects.toThrow(
    'This host serves only one cluster, which GET /kafka/v3/clusters shows if it exists. To create it, give the field "controllers" or "first_port".',
  );
});

/**
 * Two clusters with the same Kafka cluster ID in workerd. The single rules have their tests in
 * test/unit/workers/clusters, and this test shows that they are connected.
 */

import { expect, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { deploy } from "../../support/registry-deployment.ts";

test("a cluster's tokens and data are its own, outlast its deletion, and end with its purge", async () => {
  const { url, owner, create } = await deploy();
  const [a, b] = [await create("a", { size: 1 }), await create("b", { size: 1 })];
  const principalsOf = async ({ client }: typeof a) =>
    (await client.accessTokens.list().all()).map(({ principal }) => principal).sort();
  await a.client.accessTokens.create({ principal: "User:bob" });
  const crossed = new QuorateClient({ url, cluster: "b", token: a.token });
  await expect(crossed.caller()).rejects.toMatchObject({ status: 401 });
  await expect(a.client.registry.delete("a")).rejects.toMatchObject({ status: 401 });
  await expect(a.client.cluster.create({ name: "c" })).rejects.toMatchObject({ status: 401 });

  await owner.registry.delete("a");
  await expect(a.client.caller()).rejects.toMatchObject({ status: 404 });
  await owner.registry.undelete("a");
  expect(await principalsOf(a)).toEqual(["User:admin", "User:bob"]);

  await owner.registry.delete("a", { purge: true });
  const successor = await create("a", { size: 1 });
  await expect(a.client.caller()).rejects.toMatchObject({ status: 401 });
  for (const other of [successor, b]) expect(await principalsOf(other)).toEqual(["User:admin"]);
});

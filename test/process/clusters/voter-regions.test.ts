/** The regions of controllers for which nobody names one, in a deployment under Miniflare. */

import { setTimeout as wait } from "node:timers/promises";
import { expect, test } from "vitest";
import { VoterChanges } from "../../../cli/quorum/voter-changes.ts";
import { regionLines } from "../../../cli/quorum/voter-state.ts";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { DEPLOYMENT_TOKEN, deploy } from "../../support/registry-deployment.ts";
import { execute, kafkaDirectory } from "../transfer/kafka-files.ts";

const TOKYO = { cf: { colo: "NRT", continent: "AS", latitude: "35.69", longitude: "139.69" } };
const BOSTON = { cf: { colo: "BOS", continent: "NA", latitude: "42.36", longitude: "-71.06" } };

test("created, empty and restored clusters are near their creator, and stay there", async () => {
  const near = ["apac-ne", "apac-se", "oc"];
  // The root path makes the gateway copy each request, which must keep its place.
  const first = await deploy({ worker: TOKYO, vars: { QUORATE_BASE_PATH: "/q" } });
  const options = { url: `${first.url}/q`, token: DEPLOYMENT_TOKEN };
  const owner = new QuorateClient(options);
  expect((await owner.cluster.create({})).value.regions).toEqual(near);
  expect((await owner.registry.register("empty", {})).value.regions).toEqual(near);
  const client = new QuorateClient({ ...options, cluster: "copy" });
  const restore = await execute(kafkaDirectory(1), {
    client,
    accept: ["unverified", "source-running"],
  });
  expect(restore.lines.join("\n")).toContain("The controllers are in apac-ne, apac-se, oc.");
  await first.close();

  const second = await deploy({ worker: BOSTON, folder: first.folder });
  expect((await second.owner.cluster.create({})).value.regions).toEqual(near);
  const clusters = await second.owner.registry.list().all();
  expect(clusters.map(({ regions }) => regions)).toEqual([near, near, near]);
});

test("a sole controller is near its creator, and grows into the neighbouring regions", async () => {
  const { client } = await (await deploy({ worker: BOSTON })).create("team", { size: 1 });
  const changes = new VoterChanges(client, { print: () => {}, wait, timeoutMs: 30_000 });
  for (const id of [2, 3]) await changes.add(id);
  expect(await regionLines(client)).toEqual(["Regions: 1 in enam, 2 in wnam, 3 in weur."]);
});

test("a new voter takes over the region of the voter that it replaces", async () => {
  const { create } = await deploy();
  const { client } = await create("team");
  await new VoterChanges(client, { print: () => {}, wait, timeoutMs: 30_000 }).replace(3, 4);
  expect(await regionLines(client)).toEqual(["Regions: 1 in weur, 2 in eeur, 4 in enam."]);
});

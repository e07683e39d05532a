/** The regions of voters that are added without one, in a deployment under Miniflare. */

import { setTimeout as wait } from "node:timers/promises";
import { expect, test } from "vitest";
import { VoterChanges } from "../../../cli/quorum/voter-changes.ts";
import { regionLines } from "../../../cli/quorum/voter-state.ts";
import { deploy } from "../../support/registry-deployment.ts";

test("a new voter takes over the region of the voter that it replaces", async () => {
  const { create } = await deploy();
  const { client } = await create("team");
  await new VoterChanges(client, { print: () => {}, wait, timeoutMs: 30_000 }).replace(3, 4);
  expect(await regionLines(client)).toEqual(["Regions: 1 in weur, 2 in eeur, 4 in enam."]);
});

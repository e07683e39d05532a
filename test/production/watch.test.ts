/**
 * `MetadataCache` on the imitated platform, whose requests reach several isolates of the gateway.
 */

import { test } from "vitest";
import { runWatchScenario, SCENARIO_PROPERTIES } from "../harness/watch-scenario.ts";
import { isLongRun } from "../layers.ts";
import { platformOf } from "./hosted-cluster.ts";

test("caches equal the image after random changes, broken streams and a restart of all objects", async (context) => {
  const platform = await platformOf(context, { properties: SCENARIO_PROPERTIES });
  const { url, restartObjects: failOver } = platform;
  const token = await platform.createCluster();
  await runWatchScenario(context.expect, { url, token, rounds: isLongRun() ? 2 : 1, failOver });
});

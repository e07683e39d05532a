/**
 * `MetadataCache` with a process for each controller, whose gateways relay the shared reads of
 * watches.
 */

import { expect, onTestFinished, test } from "vitest";
import { Quorate } from "../../harness/quorate.ts";
import { runWatchScenario, SCENARIO_PROPERTIES } from "../../harness/watch-scenario.ts";

test("caches equal the image after random changes, broken streams and killed leaders", async () => {
  const quorate = await Quorate.start({ properties: SCENARIO_PROPERTIES });
  onTestFinished(() => quorate.close());
  const url = quorate.controllers.map(({ baseUrl }) => baseUrl);
  const failOver = (id: number) => quorate.controller(id).restart();
  await runWatchScenario(expect, { url, rounds: 8, failOver });
});

/** The tour offers a command only when it can complete its step. */

import { expect, test } from "vitest";
import { RestartCluster } from "../../unit/client/restart-cluster.ts";
import { CONSOLE_URL, pageOf } from "./console-page.ts";

test("the tour asks for the second snapshot only after a change", async () => {
  // The requests of the console advance the virtual time, in which no broker sends heartbeats.
  const properties = { "broker.session.timeout.ms": "2000000000" };
  const cluster = await RestartCluster.start({ controllers: [1], properties });
  await cluster.client.snapshots.create();
  const page = await pageOf(cluster);
  await page.goto(`${CONSOLE_URL}/tour`);
  const step = page.locator(".tour > li", { hasText: "Compare two snapshots" });
  const labels = () => step.locator(".command-label").allInnerTexts();
  await expect.poll(labels).toEqual([expect.stringContaining("wait here until it is fenced")]);
  await cluster.stop(12);
  await expect.poll(labels).toEqual(["Create the second snapshot:"]);
});

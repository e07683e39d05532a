/** Dynamic configs of controllers over HTTP under Miniflare. */

import { expect, onTestFinished, test } from "vitest";
import { type Deployment, deploy } from "../../harness/deployment/deployment.ts";
import { testFolder } from "../../support/command.ts";

const PATIENT = { timeout: 60_000 };

function warnedIds({ lines }: Deployment): unknown[] {
  const warnings = lines.filter(({ config }) => config === "max.connections.per.ip");
  return warnings.map(({ event, controllerId }) => `${event} ${controllerId}`).sort();
}

test("a connection limit is refused for a controller, and logged as a default, also after a restart", async () => {
  const options = { controllerCount: 3, folder: testFolder() };
  let deployment = await deploy(options);
  onTestFinished(() => deployment.close());
  const token = await deployment.createCluster();
  const client = deployment.clientOf(token);
  const expected = [1, 2, 3].map((id) => `configuration-warning ${id}`);
  const data = [{ name: "max.connections.per.ip", value: "3" }];
  // Controller 2 is unknown until it has registered.
  await expect
    .poll(() => client.brokerConfigs.alter(2, { data }).catch(String), PATIENT)
    .toContain("Controller 2 does not apply the dynamic config max.connections.per.ip.");
  await client.clusterConfigs.alter({ data });
  await expect.poll(() => warnedIds(deployment), PATIENT).toEqual(expected);

  await deployment.close();
  deployment = await deploy(options);
  const restarted = deployment.clientOf(token);
  await expect.poll(() => restarted.topics.list().all().catch(String), PATIENT).toEqual([]);
  await expect.poll(() => warnedIds(deployment), PATIENT).toEqual(expected);
});

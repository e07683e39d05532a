/** Dynamic configs of controllers under Miniflare. */

import { once } from "node:events";
import { connect } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { startBridge } from "../../../host/bridge/bridge.ts";
import { call } from "../../../host/network/dialer/handshake.ts";
import { freePorts } from "../../../host/ports.ts";
import { type Deployment, deploy } from "../../harness/deployment/deployment.ts";
import { testFolder } from "../../support/command.ts";

const PATIENT = { timeout: 60_000 };

function warnedIds({ lines }: Deployment): unknown[] {
  const warnings = lines.filter(({ config }) => config === "max.connections.per.ip");
  return warnings.map(({ event, controllerId }) => `${event} ${controllerId}`).sort();
}

/** HTTP refuses this default. All controllers get the request, and the active one accepts it. */
async function setDefaultOverKafka(url: string, token: string): Promise<number[]> {
  const ports = new Map((await freePorts(3)).map((port, index) => [index + 1, port]));
  const bridge = await startBridge({ url, ports, token, print: () => {} });
  const configs = [{ name: "max.connections.per.ip", configOperation: 0, value: "3" }];
  const resources = [{ resourceType: 4, resourceName: "", configs }];
  const errorCodes: number[] = [];
  for (const port of ports.values()) {
    const socket = connect(port, "127.0.0.1");
    await once(socket, "connect");
    const { responses } = await call(socket, "incrementalAlterConfigs", 1, { resources });
    errorCodes.push(...responses.map(({ errorCode }) => errorCode));
    socket.destroy();
  }
  await bridge.close();
  return errorCodes;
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
  await expect.poll(() => setDefaultOverKafka(deployment.url, token), PATIENT).toContain(0);
  await expect.poll(() => warnedIds(deployment), PATIENT).toEqual(expected);

  await deployment.close();
  deployment = await deploy(options);
  const restarted = deployment.clientOf(token);
  await expect.poll(() => restarted.topics.list().all().catch(String), PATIENT).toEqual([]);
  await expect.poll(() => warnedIds(deployment), PATIENT).toEqual(expected);
});

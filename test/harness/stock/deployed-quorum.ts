/**
 * Controllers in a deployment of the Worker. Each broker reaches them through its own bridge and
 * its own internet link.
 */

import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { type Deployment, deploy } from "../deployment/deployment.ts";
import { Link } from "../network/link.ts";
import { BridgeProcess } from "./bridge-process.ts";
import {
  CONTROLLER_HOST,
  CONTROLLER_IDS,
  type Properties,
  type Quorum,
  type QuorumOptions,
} from "./quorum.ts";

const ROUND_TRIP_MS = 40;

export async function startUnderMiniflare({
  folder,
  release,
  properties,
}: QuorumOptions): Promise<Quorum> {
  const controllerCount = CONTROLLER_IDS.length;
  return quorumIn(await deploy({ controllerCount, properties, folder }), release, controllerCount);
}

/**
 * Creates the cluster, whose `close` also ends the deployment. Killing a member aborts its Durable
 * Object, which the next call starts again.
 */
export async function quorumIn(
  deployment: Pick<Deployment, "url" | "lines" | "owner" | "clientOf" | "abortObject" | "close">,
  release: string,
  controllerCount: number,
  properties?: Properties,
): Promise<Quorum> {
  const { url, lines } = deployment;
  const ports = await freePorts(controllerCount);
  const controllers = ports.map((port, index) => ({ id: index + 1, host: CONTROLLER_HOST, port }));
  const { value: created } = await deployment.owner.cluster.create({
    controllers,
    release,
    properties,
  });
  const token = created.access_token ?? "";
  const admin = deployment.clientOf(token);
  const { value: restricted } = await admin.accessTokens.create({ principal: "Broker:bridge" });
  const directBridge = new BridgeProcess({ url, token, address: LOOPBACK });
  await directBridge.start();
  return {
    name: "quorate",
    clusterId: created.cluster_id,
    members: controllers.map(({ id, port }) => ({
      id,
      port,
      // An object has no process of its own, and always counts as running.
      pid: Number.NaN,
      kill: () => deployment.abortObject(id),
      start: async () => undefined,
    })),
    ports,
    brokerProperties: {},
    http: { url, token },
    metricsUrls: [`${url}/metrics`],
    lines,
    restartInspected: null,
    async openRoute(address) {
      const [port = 0] = await freePorts(1);
      const link = new Link(ROUND_TRIP_MS);
      await link.listen(LOOPBACK, port, Number(new URL(url).port));
      const target = { url: `http://${LOOPBACK}:${port}`, token: restricted.access_token };
      const bridge = new BridgeProcess({ ...target, address });
      await bridge.start();
      return { link, bridge };
    },
    async close() {
      await directBridge.stop("SIGKILL");
      await deployment.close();
    },
  };
}

/**
 * A cluster of three voters that requires tokens, under Miniflare or on machines. It ends with the
 * test.
 */

import { onTestFinished, vi } from "vitest";
import { freePorts } from "../../../host/ports.ts";
import { firstTokenText } from "../../../host/storage/secrets/first-token.ts";
import { newSecret } from "../../../host/storage/secrets/secret-sources.ts";
import { formatControllers } from "../../harness/controllers.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { Inspector } from "../../harness/inspector.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import type { Host } from "../../harness/network/host.ts";
import { testFolder } from "../../support/command.ts";

export interface HostedQuorum {
  /** One for each gateway. */
  readonly urls: readonly string[];
  /** That of the administrator. */
  readonly token: string;
  /** The number of log lines with this event. */
  count(event: string): number;
  /**
   * An upper bound of the live heap of the largest isolate with a voter. Under Miniflare it has all
   * voters and the first gateway.
   */
  heapBytes(): Promise<number>;
}

/** The limit of Cloudflare. */
export const ISOLATE_BYTES = 128e6;
const VOTER_IDS = [1, 2, 3];

export const HOSTS = [
  { name: "Miniflare", start: underMiniflare },
  { name: "machines", start: onMachines },
];

async function underMiniflare(gatewayCount = 1): Promise<HostedQuorum> {
  const [inspectorPort = 0] = await freePorts(1);
  const deployment = await deploy({ controllerCount: 3, gatewayCount, inspectorPort });
  onTestFinished(deployment.close);
  return {
    urls: deployment.gatewayUrls,
    token: await deployment.createCluster(),
    count: (name) => deployment.lines.filter(({ event }) => event === name).length,
    heapBytes: () => heapBytesAt(inspectorPort, "core:user:"),
  };
}

/** The gateways beyond those of the voters belong to observers. */
export async function onMachines(gatewayCount = 1, hosts: Host[] = []): Promise<HostedQuorum> {
  vi.stubEnv("BOOTSTRAP_TOKEN", newSecret());
  const folder = testFolder();
  const properties = { "quorate.http.authentication.required": "true" };
  const voters = await formatControllers({ folder, ids: VOTER_IDS, hosts, properties });
  onTestFinished(voters.close);
  const inspectorPorts = await freePorts(VOTER_IDS.length);
  const all = [...voters.controllers];
  for (const [index, voter] of all.entries()) voter.inspectorPort = inspectorPorts[index];
  await Promise.all(all.map((voter) => voter.start()));
  while (all.length < gatewayCount) {
    const { controllers, close } = await formatControllers({
      folder,
      ids: [all.length + 1],
      properties: { ...properties, "controller.quorum.bootstrap.servers": voters.bootstrap },
      format: { clusterId: voters.clusterId, noInitialControllers: true },
    });
    onTestFinished(close);
    await controllers[0].start();
    all.push(controllers[0]);
  }
  const urls = all.map(({ baseUrl }) => baseUrl);
  for (const url of urls)
    await waitUntil(`${url} is ready`, 120_000, async () => (await fetch(`${url}/readyz`)).ok);
  return {
    urls: urls.slice(0, gatewayCount),
    token: await firstTokenText(voters.clusterId),
    count: (name) => all.flatMap((one) => one.events(name)).length,
    heapBytes: async () =>
      Math.max(...(await Promise.all(inspectorPorts.map((port) => heapBytesAt(port))))),
  };
}

async function heapBytesAt(port: number, idPrefix?: string): Promise<number> {
  const inspector = await Inspector.open(port, idPrefix);
  try {
    const bytes = await inspector.allocatedHeapBytes();
    // A forced collection can pause the controller for a second, which is enough for an election.
    return bytes < ISOLATE_BYTES ? bytes : await inspector.usedHeapBytes();
  } finally {
    inspector.close();
  }
}

/**
 * Three controllers of Quorate or of Apache, with the same properties except for ports and folders.
 */

import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { identityOf } from "../../../host/storage/data/running-processes.ts";
import { MAIN } from "../../harness/command.ts";
import { formatControllers } from "../../harness/controllers.ts";
import { createApacheQuorum } from "../../harness/kafka/apache-quorum.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import type { KafkaSide, Member } from "../../harness/side/kafka-side.ts";
import { describeQuorum, leaderOf } from "../../harness/side/kafka-side.ts";
import { withTimeout } from "../../harness/wait.ts";
import { processTree, spawnLogged } from "../processes.ts";
import { APACHE_RELEASE, JVM_FLAGS, SMALL_HEAP_MB } from "../side/apache-side.ts";
import { localPort, type Machines } from "./machines.ts";

const SETTLE_TIMEOUT_MS = 120_000;
const ASK_TIMEOUT_MS = 5000;

type Properties = Readonly<Record<string, string>>;

/** The ports of its members are loopback ports of this process. */
export interface Quorum extends KafkaSide {
  readonly name: "quorate" | "apache";
  /** `host:port,…` in the test network. */
  readonly bootstrap: string;
}

/** The properties with which controllers and brokers use TLS on the controller listener. */
export function tlsProperties({ authority, certificate }: Machines): Record<string, string> {
  return {
    "listener.security.protocol.map": "CONTROLLER:SSL,PLAINTEXT:PLAINTEXT",
    ...authority.properties(certificate),
  };
}

export async function startQuorateQuorum(
  machines: Machines,
  properties: Properties = {},
): Promise<Quorum> {
  const { folder, servers } = machines;
  const { clusterId, bootstrap, controllers } = await formatControllers({
    folder,
    ids: [1, 2, 3],
    hosts: servers,
    properties: { ...tlsProperties(machines), ...properties },
    format: { releaseVersion: APACHE_RELEASE, isStorageTool: true },
  });
  const members: Member[] = [];
  for (const { id, host, port, file } of controllers) {
    const command = [process.execPath, MAIN, "controller", file] as const;
    let child: ChildProcess | null = null;
    members.push({
      id,
      port: await localPort(machines, host!, port),
      get pid() {
        return child?.exitCode === null ? (child.pid ?? null) : null;
      },
      async kill() {
        const pids = this.pid === null ? [] : processTree(this.pid);
        child?.kill("SIGKILL");
        child = null;
        await waitUntil("workerd has ended", 10_000, () => pids.every((pid) => !identityOf(pid)));
      },
      async start() {
        child = spawnLogged(host!, command, join(folder, `controller-${id}.log`));
      },
    });
  }
  for (const member of members) await member.start();
  return { name: "quorate", bootstrap, ...sideOf(clusterId, members) };
}

export async function startApacheQuorum(
  machines: Machines,
  properties: Properties = {},
): Promise<Quorum> {
  const quorum = await createApacheQuorum({
    version: NEWEST_VERSION,
    folder: machines.folder,
    hosts: machines.servers,
    properties: { ...tlsProperties(machines), ...properties },
    jvmFlags: [...JVM_FLAGS, `-Xmx${SMALL_HEAP_MB}m`],
  });
  await quorum.start();
  const { clusterId, bootstrap } = quorum;
  const members: Member[] = [];
  for (const [index, node] of quorum.controllers.entries()) {
    members.push({
      id: index + 1,
      port: await localPort(machines, machines.servers[index]!, listenerPort(quorum, index)),
      get pid() {
        return node.pid ?? null;
      },
      kill: () => node.kill(),
      start: () => node.start(),
    });
  }
  return { name: "apache", bootstrap, ...sideOf(clusterId, members) };
}

/**
 * The network belongs to the code that has created the machines, so `close` only ends the
 * controllers.
 */
function sideOf(clusterId: string, members: readonly Member[]) {
  const close = async (): Promise<void> => {
    await Promise.all(members.map((member) => member.kill()));
  };
  return { clusterId, members, restartInspected: null, close };
}

/** The port of a member in the test network. */
export function listenerPort({ bootstrap }: Pick<Quorum, "bootstrap">, member: number): number {
  return Number(bootstrap.split(",")[member]?.split(":")[1]);
}

/**
 * Waits until all voters have the records that are committed now. Returns the index of the leader,
 * and its epoch.
 */
export async function settle(quorum: Quorum): Promise<{ leader: number; epoch: number }> {
  let goal: bigint | undefined;
  for (const endMs = performance.now() + SETTLE_TIMEOUT_MS; performance.now() < endMs;) {
    const { member, epoch } = await leaderOf(quorum, SETTLE_TIMEOUT_MS);
    const client = await KafkaClient.open(member.port);
    const state = await withTimeout(ASK_TIMEOUT_MS, describeQuorum(client), undefined);
    client.close();
    if (state?.errorCode === 0 && state.highWatermark > 0n) {
      goal ??= state.highWatermark;
      const isLevel = state.currentVoters.every(({ logEndOffset }) => logEndOffset >= goal!);
      if (isLevel) return { leader: quorum.members.indexOf(member), epoch };
    }
    await sleep(250);
  }
  throw new Error(`The controllers of ${quorum.name} do not catch up`);
}

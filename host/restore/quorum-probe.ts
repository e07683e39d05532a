// Finds out whether the former quorum still works, so that a recovery does not replace it.

import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import type { Address } from "../../src/controller/config/properties/node-config.ts";
import type { ControllerFile } from "../controller/controller-file.ts";
import { openCertificates } from "../controller/network.ts";
import { caughtUpBetween, describeQuorum, type Quorum } from "../controller/other-voters.ts";
import { startDialer } from "../network/dialer/dialer.ts";
import { createSocketFolder } from "../storage/secrets/private-files.ts";
import { Workspace } from "./sources/workspace.ts";

/** The response of a leader at one of the addresses; null if none responds. */
type Describe = (addresses: readonly Address[], clusterId?: string) => Promise<Quorum | null>;

const PLAINTEXT = {
  "controller.listener.names": "CONTROLLER",
  listeners: "CONTROLLER://127.0.0.1:0",
};
const CONNECT_TIMEOUT_MS = 1000;
const POLL_MS = 500;
/**
 * Longer than an election takes after a start, and than a leader keeps leading without a majority.
 */
const PROBE_MS = 10_000;

/** Connects with the TLS and SASL of a controller's properties, or else with PLAINTEXT. */
export async function withQuorumProbe<T>(
  file: ControllerFile | null,
  use: (describe: Describe) => Promise<T>,
): Promise<T> {
  const certificates = file && (await openCertificates(file, () => undefined));
  const workspace = new Workspace();
  const path = join(createSocketFolder(workspace.newPath()), "dialer.sock");
  const dialer = await startDialer({
    path,
    properties: new Map(Object.entries(file?.properties ?? PLAINTEXT)),
    tls: (file && certificates?.get(file.node.listeners[0].name)) ?? null,
  });
  try {
    return await use((...target) => describeQuorum(path, ...target));
  } finally {
    await dialer.close();
    for (const tls of certificates?.values() ?? []) tls.close();
    workspace.remove();
  }
}

/**
 * Throws if a leader with a majority responds at one of `voters`, or at an address in the
 * properties.
 */
export async function requireLostMajority(
  voters: readonly Address[],
  file: ControllerFile | null,
  clusterId?: string,
): Promise<void> {
  const { bootstrapServers = [], voters: listed = [], advertisedListeners = [] } = file?.node ?? {};
  const addresses = [...voters, ...bootstrapServers, ...listed, ...advertisedListeners.slice(0, 1)];
  const listening = await Promise.all(voters.map(isListening));
  const mayElect = 2 * listening.filter(Boolean).length > voters.length;
  await withQuorumProbe(file, (describe) =>
    requireNoLeader(() => describe(addresses, clusterId), mayElect),
  );
}

/**
 * Resolves when no leader responds, and throws if a leader has a majority or does not resign. With
 * `mayElect`, it keeps polling for `PROBE_MS` in case a leader is still being elected.
 */
export async function requireNoLeader(
  describe: () => Promise<Quorum | null>,
  mayElect: boolean,
  pollMs = POLL_MS,
): Promise<void> {
  const first = new Map<number, Quorum>();
  const endMs = performance.now() + PROBE_MS;
  for (;;) {
    // Check the time first. A poll can take seconds, and misses a leader that is elected meanwhile.
    const isLast = performance.now() >= endMs;
    const quorum = await describe();
    if (quorum === null && (!mayElect || isLast)) return;
    if (quorum !== null) {
      const { leaderId, leaderEpoch } = quorum;
      if (hasMajority(first.get(leaderEpoch), quorum)) throw workingQuorum(leaderId, leaderEpoch);
      if (isLast && first.has(leaderEpoch)) {
        throw new Error(
          `Controller ${leaderId} leads in epoch ${leaderEpoch}, but no majority has fetched from it lately. Repeat the command when it has resigned. Nothing was changed.`,
        );
      }
      if (!first.has(leaderEpoch)) first.set(leaderEpoch, quorum);
    }
    await wait(pollMs);
  }
}

/**
 * Whether a majority fetched between two polls. A leader without it still responds for a few
 * seconds.
 */
function hasMajority(first: Quorum | undefined, second: Quorum): boolean {
  return (
    first !== undefined && 2 * caughtUpBetween(first, second).length > second.currentVoters.length
  );
}

export function workingQuorum(leaderId: number, epoch: number): Error {
  return new Error(
    `The quorum works: controller ${leaderId} leads a majority in epoch ${epoch}. Nothing was changed. To replace a single controller, see docs/operating/troubleshooting.md#a-controller-is-empty.`,
  );
}

export function isListening({ host, port }: Address): Promise<boolean> {
  const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS });
  return new Promise<boolean>((resolve) => {
    socket.once("connect", () => resolve(true));
    for (const event of ["error", "timeout"]) socket.once(event, () => resolve(false));
  }).finally(() => socket.destroy());
}

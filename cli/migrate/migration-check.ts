// `quorate migrate check`: what keeps a running cluster from moving to Quorate, and the steps of its move. It changes nothing.

import { join } from "node:path";
import { isLevel, levelName, METADATA_FEATURE } from "../../src/state/features/metadata-version.ts";
import { parseProperties } from "../../src/state/java/java-properties.ts";
import { addressText, readText } from "../controller/controller-file.ts";
import { startSecuredDialer } from "../dialer/dialer.ts";
import { checkCluster } from "../follow/cluster-check.ts";
import type { ClusterOptions } from "../follow/cluster-options.ts";
import { readSecurity } from "../follow/command-config.ts";
import { readOnlyFilter } from "../follow/read-only-filter.ts";
import { createSocketFolder } from "../secrets/private-files.ts";
import { formerControllers, listed, unsupportedMetadata } from "../transfer/checks.ts";
import { configNotes } from "../transfer/config-notes.ts";
import { type ReplayedCopy, replay } from "../transfer/replay.ts";
import { readKafkaDirectory } from "../transfer/sources/kafka-directory.ts";
import type { MetadataCopy } from "../transfer/sources/metadata-copy.ts";
import { Workspace } from "../transfer/sources/workspace.ts";
import { freeIds } from "../transfer/target.ts";
import { fetchCopy } from "./fetch-copy.ts";
import { propertyBlockers } from "./property-blockers.ts";

export interface MigrationReport {
  readonly lines: readonly string[];
  readonly isBlocked: boolean;
}

/** The controllers, with the address and the id of their successors. */
type Successors = readonly {
  readonly id: number;
  readonly newId: number;
  readonly address: string;
}[];

/** `files` are the properties of the controllers. Rejects if the cluster or a file cannot be read. */
export async function checkMigration(
  files: readonly string[],
  options: ClusterOptions,
): Promise<MigrationReport> {
  const ofFiles = files.flatMap((path) =>
    propertyBlockers(parseProperties(readText(path))).map((blocker) => `${path}: ${blocker}`),
  );
  const workspace = new Workspace();
  try {
    const copy = await readCluster(options, workspace);
    return reportOf(copy.clusterId, replay(copy, workspace), { fileCount: files.length, ofFiles });
  } finally {
    workspace.remove();
  }
}

async function readCluster(options: ClusterOptions, workspace: Workspace): Promise<MetadataCopy> {
  const security = await readSecurity(options.commandConfig, () => undefined);
  const dialerPath = join(createSocketFolder(workspace.newPath()), "dialer.sock");
  const dialer = await startSecuredDialer(dialerPath, { ...security, filter: readOnlyFilter });
  try {
    const addresses = options.bootstrapController;
    const clusterId = await checkCluster(dialerPath, addresses, options.clusterId);
    const path = await fetchCopy({ dialerPath, clusterId, addresses }, () => workspace.newPath());
    return { ...(readKafkaDirectory(path) as MetadataCopy), path: "the log of the cluster" };
  } finally {
    await dialer.close();
    security.tls?.close();
  }
}

function reportOf(
  clusterId: string,
  replayed: ReplayedCopy,
  { fileCount, ofFiles }: { readonly fileCount: number; readonly ofFiles: readonly string[] },
): MigrationReport {
  const { view, voters } = replayed;
  const level = view.featureLevel(METADATA_FEATURE);
  const brokerIds = view.brokers().map(({ brokerId }) => brokerId);
  const former = formerControllers(replayed).toSorted((a, b) => a.id - b.id);
  const newIds = freeIds(
    former.map(({ id }) => id),
    { brokerIds },
  );
  const successors = former.map(({ id, endpoints: [endpoint] }, index) => ({
    id,
    newId: newIds[index] ?? id,
    address: endpoint === undefined ? "" : addressText(endpoint),
  }));
  const combinedIds = former.map(({ id }) => id).filter((id) => brokerIds.includes(id));
  const unsupported = unsupportedMetadata(replayed);
  const blockers = [...unsupported, ...ofFiles];
  const notes = [
    ...(unsupported.length === 0 ? configNotes(replayed) : []),
    ...(fileCount < Math.max(former.length, 1) ? [UNCHECKED_FILES] : []),
    "All brokers must run Kafka 3.9.1 or later. The log does not show that.",
  ];
  const lines = [
    `Cluster      ${clusterId}, ${METADATA_FEATURE} ${isLevel(level) ? levelName(level) : level}`,
    `Controllers  ${listed(successors.map(({ id, address }) => `${id}@${address}`)) || "not registered"}; ${voters.length > 0 ? "dynamic" : "static"} quorum`,
    `Brokers      ${listed(brokerIds) || "none"}`,
    ...section("Blockers", blockers.length === 0 ? ["None."] : blockers),
    ...section("Notes", notes),
    // An old metadata.version has no registrations, from which the route follows.
    ...(former.length === 0 ? [] : routeOf(successors, combinedIds)),
  ];
  return { lines, isBlocked: blockers.length > 0 };
}

const UNCHECKED_FILES =
  "Not all controllers were checked for plug-in classes and SASL mechanisms. Name the properties file of each.";

function routeOf(successors: Successors, combinedIds: readonly number[]): string[] {
  const sources = successors.map(({ id }) => `controller-${id}`).join(" ");
  const addresses = successors.map(({ address }) => address).join();
  const ids = successors.map(({ id, newId }) => `${newId} in place of ${id}`).join(", ");
  const common = [
    "Copy meta.properties and __cluster_metadata-0 of each controller to a folder controller-<id> on one machine.",
    `Run, first without --execute: quorate import ${sources} --output imported --execute`,
  ];
  const start = "Start each controller with `quorate controller <file>`";
  const quorum = `remove controller.quorum.voters, and set controller.quorum.bootstrap.servers=${addresses}`;
  const [title, steps] =
    combinedIds.length === 0
      ? [
          "Route: stop the controllers and import. The brokers keep running; until the last step no partition gets a new leader",
          [
            "Stop all controllers, and disable their services.",
            ...common,
            "Replace the metadata directory of each controller with imported/controller-<id>. Keep the former one.",
            `${start} and its former properties.`,
          ],
        ]
      : [
          `Route: stop and import. The nodes ${listed(combinedIds)} are also brokers, and serve no messages until the last step`,
          [
            "Stop all controllers and combined nodes.",
            ...common,
            `Write a properties file for each new controller from that of its predecessor: process.roles=controller, the new node.id (${ids}), only the controller listeners, and imported/controller-<new id> as the only directory; ${quorum}.`,
            `${start}.`,
            `Change the properties of each combined node: process.roles=broker, no controller listener in listeners and advertised.listeners; ${quorum}. Start it.`,
          ],
        ];
  return section(
    title,
    steps.map((step, index) => `${index + 1}. ${step}`),
  );
}

function section(title: string, items: readonly string[]): string[] {
  return ["", `${title}:`, ...items.map((item) => `  ${item}`)];
}

// `quorate migrate check`. It copies a running Apache cluster's metadata, checks it together with
// the controllers' properties files, and prints anything that blocks a move to Quorate, followed by
// the steps of the move (`routes.ts`). It changes nothing.

import { join } from "node:path";
import { listed } from "../../../src/base/name-list.ts";
import type { ControllerEndpoint } from "../../../src/controller/call-data/controller-facts.ts";
import { LISTENER_NAME } from "../../../src/controller/config/membership.ts";
import {
  isApacheRegistration,
  isLevel,
  levelName,
  METADATA_FEATURE,
  MetadataVersion,
} from "../../../src/state/features/metadata-version.ts";
import type { BrokerState, MetadataView } from "../../../src/state/model/metadata-view.ts";
import { addressText } from "../../controller/controller-file.ts";
import type { ClusterOptions } from "../../controller/follow/cluster-check.ts";
import { checkCluster, OldReleaseError } from "../../controller/follow/cluster-check.ts";
import { readSecurity } from "../../controller/follow/command-config.ts";
import { readOnlyFilter } from "../../controller/follow/read-only-filter.ts";
import { startSecuredDialer } from "../../network/dialer/dialer.ts";
import { shellWord } from "../../output/shell-word.ts";
import {
  otherListeners,
  requireValidHosts,
  UPGRADE,
  unsupportedMetadata,
} from "../../restore/checks.ts";
import { configNotes, type InvalidConfig, invalidConfigs } from "../../restore/config-notes.ts";
import { type ReplayedCopy, replay } from "../../restore/replay.ts";
import { readKafkaDirectory } from "../../restore/sources/kafka-directory.ts";
import type { MetadataCopy } from "../../restore/sources/metadata-copy.ts";
import { Workspace } from "../../restore/sources/workspace.ts";
import { createSocketFolder } from "../../storage/secrets/private-files.ts";
import { readKafkaProperties } from "../../storage/text-files.ts";
import type { Peers } from "../preflight/connection-findings.ts";
import { blocker, type Finding, textsOf } from "../preflight/finding.ts";
import { tryServer } from "../preflight/trial-handshakes.ts";
import { addressFindings } from "./advertised-addresses.ts";
import { type DescribedQuorum, fetchCopy } from "./fetch-copy.ts";
import { fileFindings } from "./file-findings.ts";
import {
  combinedIdsOf,
  type Layout,
  type Route,
  routeToCloudflare,
  routeToMachines,
} from "./routes.ts";

export interface CheckOptions extends ClusterOptions {
  readonly to: "machines" | "cloudflare";
  /** The new controllers, if the migration needs to add any. */
  readonly controllers?: readonly ControllerEndpoint[];
}

export interface MigrationReport {
  readonly lines: readonly string[];
  readonly isBlocked: boolean;
}

export interface RunningCluster extends DescribedQuorum {
  readonly clusterId: string;
  readonly replayed: ReplayedCopy;
}

/** 4.1-IV0. Kafka 4.1 is the first release that can upgrade kraft.version. */
const QUORUM_UPGRADE_LEVEL = 26;

/**
 * Checks the cluster and the controllers' properties files at `paths`. Rejects if a file is
 * unreadable, or if the cluster cannot be read and no blocker was found.
 */
export async function checkMigration(
  paths: readonly string[],
  options: CheckOptions,
): Promise<MigrationReport> {
  const files = new Map(paths.map((path) => [path, readKafkaProperties(path)]));
  using workspace = new Workspace();
  const cluster = await readCluster(options, workspace).catch((error: Error) => error);
  if (cluster instanceof Error) return await reportWithoutCluster(cluster, files, options);
  const peers = { voters: cluster.voters, brokers: cluster.replayed.view.brokers() };
  return reportOf(cluster, files, options, await findingsOfFiles(files, peers, options));
}

/**
 * Looks for blockers when the cluster cannot be read. A certificate that we refuse may be the
 * cause.
 */
async function reportWithoutCluster(
  error: Error,
  files: Files,
  options: CheckOptions,
): Promise<MigrationReport> {
  const { blockers } = textsOf([
    ...(await refusedControllers(options)),
    ...(await findingsOfFiles(files, { voters: [], brokers: [] }, options)),
  ]);
  const isOld = error instanceof OldReleaseError;
  if (!isOld && blockers.length === 0) throw error;
  const reasons = isOld
    ? [`The controllers run a release before Kafka 3.9. ${UPGRADE} Then repeat this check.`]
    : error.message.split("\n");
  return { lines: section("Blockers", [...reasons, ...blockers]).slice(1), isBlocked: true };
}

async function refusedControllers({
  commandConfig,
  bootstrapController,
}: ClusterOptions): Promise<Finding[]> {
  // Ignore errors from the file and the connections, because the caller already reports them.
  const tls = (await readSecurity(commandConfig, () => undefined).catch(() => null))?.tls;
  if (!tls) return [];
  tls.close();
  const findings = bootstrapController.map(async (address) => {
    const refusal = (await tryServer(tls, address).catch(() => null))?.refusal;
    if (!refusal?.isStricterThanJava) return [];
    return [blocker(`The controller at ${addressText(address)} is refused: ${refusal.reason}.`)];
  });
  return (await Promise.all(findings)).flat();
}

async function readCluster(options: ClusterOptions, workspace: Workspace): Promise<RunningCluster> {
  const security = await readSecurity(options.commandConfig, () => undefined);
  const dialerPath = join(createSocketFolder(workspace.newPath()), "dialer.sock");
  const dialer = await startSecuredDialer(dialerPath, { ...security, filter: readOnlyFilter });
  try {
    const addresses = options.bootstrapController;
    const clusterId = await checkCluster(dialerPath, addresses, options.clusterId);
    const { path, ...quorum } = await fetchCopy({ dialerPath, clusterId, addresses }, () =>
      workspace.newPath(),
    );
    const copy = { ...(readKafkaDirectory(path) as MetadataCopy), path: "the log of the cluster" };
    return { clusterId, ...quorum, replayed: replay(copy, workspace) };
  } finally {
    await dialer.close();
    security.tls?.close();
  }
}

/** The properties of the controllers, by path. */
type Files = ReadonlyMap<string, ReadonlyMap<string, string>>;

export function reportOf(
  cluster: RunningCluster,
  files: Files,
  options: CheckOptions,
  findings: readonly Finding[] = [],
): MigrationReport {
  const ofFiles = textsOf(findings);
  const { clusterId, replayed } = cluster;
  const { view, voters } = replayed;
  const level = view.featureLevel(METADATA_FEATURE);
  const layout = layoutOf(cluster, files, options);
  const { controllers, brokerIds } = layout;
  const unsupported = unsupportedMetadata(replayed);
  const ofTarget = options.to === "cloudflare" ? cloudflareBlockers(layout, view) : [];
  const route =
    ofTarget.length === 0
      ? (options.to === "cloudflare" ? routeToCloudflare : routeToMachines)(layout)
      : null;
  const ofAddresses = textsOf(addressFindings(layout, view, route?.upgradesQuorum === true));
  const blockers = [
    ...unsupported,
    ...ofFiles.blockers,
    ...ofAddresses.blockers,
    ...(unsupported.length === 0 ? invalidConfigs(replayed) : []).flatMap((one) =>
      configBlocker(one, view),
    ),
    ...ofTarget,
  ];
  const hasOldBroker = view
    .brokers()
    .some((one) => maxLevelOf(one) <= MetadataVersion.MIN_SUPPORTED);
  const fencedIds = view.brokers().flatMap(({ brokerId, fenced }) => (fenced ? brokerId : []));
  const notes = [
    ...cluster.laggingIds.map(
      (id) =>
        `Voter ${id} is down or lags. Wait until it has caught up before you stop another controller.`,
    ),
    ...(unsupported.length === 0 ? [...configNotes(view), ...unregistered(layout, view)] : []),
    ...ofAddresses.notes,
    ...ofFiles.notes,
    ...(files.size < controllers.length ? [UNCHECKED_FILES] : []),
    ...(route?.isImport && hasOldBroker ? [OLD_BROKERS] : []),
    ...(fencedIds.length > 0
      ? [
          `The brokers ${listed(fencedIds)} are fenced. Start them, or remove them with kafka-cluster.sh unregister.`,
        ]
      : []),
    ...(setsIdleInterval(files) ? [] : [GROWING_LAG]),
  ];
  const lines = [
    `Cluster      ${clusterId}, ${METADATA_FEATURE} ${isLevel(level) ? levelName(level) : level}`,
    `Controllers  ${listed(controllers.map((one) => `${one.id}@${addressText(one)}`))}; ${voters.length > 0 ? "dynamic" : "static"} quorum`,
    `Brokers      ${listed(brokerIds) || "none"}`,
    ...section("Blockers", blockers.length === 0 ? ["None."] : blockers),
    ...(notes.length === 0 ? [] : section("Notes", notes)),
    ...(route === null ? [] : routeLines(route)),
  ];
  return { lines, isBlocked: blockers.length > 0 };
}

const UNCHECKED_FILES =
  "Not all controllers were checked. Run this command on the machine of each, with its properties file.";
const OLD_BROKERS = "Brokers of Kafka 3.9 must run 3.9.1 or later. The log does not show that.";
const IDLE_INTERVAL = "metadata.max.idle.interval.ms";
const GROWING_LAG = `Quorate writes no periodic NoOpRecords by default, so last-applied-record-lag-ms grows while the cluster is idle. If you alert on it, set ${IDLE_INTERVAL}=500 on all controllers.`;

function setsIdleInterval(files: Files): boolean {
  return files.size > 0 && [...files.values()].every((file) => file.has(IDLE_INTERVAL));
}

/**
 * Notes unregistered controllers. Apache does not retry a registration that timed out
 * (KAFKA-20247).
 */
function unregistered({ controllers }: Layout, view: MetadataView): string[] {
  const registeredIds = view.controllers().map(({ controllerId }) => controllerId);
  const ids = controllers.map(({ id }) => id).filter((id) => !registeredIds.includes(id));
  if (ids.length === 0) return [];
  return [
    `The controllers ${listed(ids)} have not registered. Their release is unknown, and Kafka's tools time out while one of them leads. Restart them one at a time, and repeat this check.`,
  ];
}

function layoutOf(
  { clusterId, leaderId, voters, replayed }: RunningCluster,
  files: Files,
  options: CheckOptions,
): Layout {
  const { view } = replayed;
  const former = voters.toSorted((a, b) => a.id - b.id);
  requireValidHosts(former);
  const directoryOf = (id: number) => replayed.voters.find((one) => one.id === id)?.directoryId;
  const brokerIds = view.brokers().map(({ brokerId }) => brokerId);
  const taken = options.controllers?.find(({ id }) => brokerIds.includes(id));
  if (taken !== undefined)
    throw new Error(`Invalid --controllers: a broker has the id ${taken.id}.`);
  const fileOf = (id: number): string =>
    [...files].find(([, properties]) => properties.get("node.id")?.trim() === String(id))?.[0] ??
    `controller-${id}.properties`;
  const { commandConfig } = options;
  return {
    clusterId,
    leaderId,
    brokerIds,
    quorateIds: view
      .controllers()
      .flatMap((one) =>
        maxLevelOf(one) > 0 && !isApacheRegistration(one) ? one.controllerId : [],
      ),
    controllers: former.flatMap(({ id, endpoints }) =>
      endpoints.slice(0, 1).map(({ host, port }) => ({
        id,
        directoryId: directoryOf(id),
        host,
        port,
        file: fileOf(id),
      })),
    ),
    listenerName: former[0]?.endpoints[0]?.name ?? LISTENER_NAME,
    canUpgradeQuorum: former.every(({ id }) =>
      view
        .controllers()
        .some((one) => one.controllerId === id && maxLevelOf(one) >= QUORUM_UPGRADE_LEVEL),
    ),
    clientOptions:
      commandConfig === undefined ? [] : ["--command-config", shellWord(commandConfig)],
    chosen: options.controllers,
  };
}

/** The highest metadata.version that a node supports, which tells us its Kafka release. */
function maxLevelOf({ features }: Pick<BrokerState, "features">): number {
  return features.find(({ name }) => name === METADATA_FEATURE)?.maxVersion ?? 0;
}

async function findingsOfFiles(
  files: Files,
  peers: Peers,
  { to }: CheckOptions,
): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const [path, properties] of files) {
    const ofFile = await fileFindings(properties, to === "machines" ? peers : null);
    findings.push(...ofFile.map((one) => ({ ...one, text: `${path}: ${one.text}` })));
  }
  return findings;
}

function configBlocker({ sentence, example }: InvalidConfig, view: MetadataView): string[] {
  if (example === null) return [sentence];
  const [endpoint] = view.brokers().flatMap(({ endpoints }) => endpoints);
  const server = endpoint === undefined ? "$BROKER" : shellWord(addressText(endpoint));
  const { entityType, entityName, name } = example;
  return [
    `${sentence} Set a valid value on each, or delete it:`,
    `  kafka-configs.sh --bootstrap-server ${server} --alter --entity-type ${entityType} --entity-name ${shellWord(entityName)} --delete-config ${name}`,
  ];
}

function cloudflareBlockers(layout: Layout, view: MetadataView): string[] {
  const stop =
    "stop the cluster, import the directories of its controllers, and reconfigure the brokers (docs/operating/import.md#import-stopped-controllers)";
  const combinedIds = combinedIdsOf(layout);
  const listeners =
    layout.listenerName === LISTENER_NAME ? otherListeners(view) : [layout.listenerName];
  return [
    combinedIds.length > 0
      ? `The nodes ${listed(combinedIds)} are also brokers, which would stop with their controllers. Move to machines first, or ${stop}.`
      : [],
    listeners.length > 0
      ? `The controllers have the listener ${listed(listeners)}, and a bridge only ${LISTENER_NAME}:PLAINTEXT. Change the listener first, or ${stop}.`
      : [],
  ].flat();
}

function routeLines({ title, guide, notes = [], steps }: Route): string[] {
  return [
    "",
    `Route: ${title}.`,
    `Guide: docs/operating/${guide}`,
    ...notes,
    ...steps.flatMap(([sentence, ...commands], index) => [
      `  ${index + 1}. ${sentence}`,
      ...commands.map((command) => `       ${command}`),
    ]),
  ];
}

function section(title: string, items: readonly string[]): string[] {
  return ["", `${title}:`, ...items.map((item) => `  ${item}`)];
}

// Collects the facts for `quorate doctor` from the HTTP API, the gateway's TLS handshake and any
// backup files. If a fact cannot be read, it usually becomes `Missing`, and the other checks still
// run.

import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { QuorateError } from "../../client/http/quorate-error.ts";
import {
  type FailedRead,
  failureSentence,
  noteFailure,
  outageOf,
  unlessUnavailable,
} from "../../client/http/unavailable.ts";
import { isAccountLimit, isTemporary, verdictOf } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { faultsOfMembers, faultsOfMetrics } from "../../client/sentences/faults.ts";
import { readStalledPartitions } from "../../client/sentences/min-isr.ts";
import { certificateExpiryMs } from "../../host/network/outbound/server-certificate.ts";
import { explain } from "../../host/output/explain.ts";
import { readBackupHeader } from "../../host/restore/sources/backup-file.ts";
import { isBrokerPrincipal } from "../../src/controller/requests/authorization/broker-principal.ts";
import { MIN_INSYNC_REPLICAS } from "../../src/state/features/cluster-min-isr.ts";
import { METADATA_FEATURE } from "../../src/state/features/metadata-version.ts";
import { INTERNAL_TOPICS } from "../../src/state/model/topic-name.ts";
import { metricByController } from "../command/controllers.ts";
import { listMembers } from "../inspection/status.ts";
import {
  type BackupFiles,
  type BrokerToken,
  type Certificate,
  type CertificateFacts,
  type Diagnostics,
  type Facts,
  type InternalTopic,
  Missing,
  type PartitionFacts,
  type QuorumFacts,
} from "./facts.ts";

export interface Gateway {
  readonly url: string;
  readonly client: QuorateClient;
}

interface Sources {
  /** The gateways of further controllers, for their certificates. */
  readonly others: readonly Gateway[];
  /** A backup file, or a folder with such files. */
  readonly backupPath: string | undefined;
  readonly maxBackupAgeMs: number;
}

const HANDSHAKE_TIMEOUT_MS = 10_000;
const EXPIRY_SAMPLE =
  /^quorate_certificate_expiry_timestamp_seconds\{listener="(.*)",store="(\w+)"\} (\S+)$/gm;

/** Throws if the gateway is unreachable, has no cluster, or refuses the token. */
export async function collectFacts(gateway: Gateway, sources: Sources): Promise<Facts> {
  const { client, url } = gateway;
  const clusterId = await readClusterId(gateway);
  const metrics = await metricsAfterWaking(client).catch((error: unknown) => {
    if (!isTemporary(error) || isAccountLimit(error)) throw error;
    return new Missing(`Cannot read the certificates in ${url}/metrics. ${failureSentence(error)}`);
  });
  const quorum = await readQuorum(client, metrics instanceof Missing ? "" : metrics);
  const sentMs = Date.now();
  const diagnostics = await readDiagnostics(client);
  const receivedMs = Date.now();
  const certificates = await Promise.all([
    readCertificates(url, metrics, diagnostics),
    ...sources.others.map((other) => readOtherCertificates(other, clusterId)),
  ]);
  const { backupPath, maxBackupAgeMs } = sources;
  return {
    url,
    clusterId,
    quorum,
    diagnostics,
    sentMs,
    receivedMs,
    maxBackupAgeMs,
    partitions:
      quorum.stall === null
        ? await readPartitions(client).catch(missingOf)
        : new Missing("The partitions cannot be checked, because there is no active controller."),
    certificates: {
      found: certificates.flatMap(({ found }) => found),
      controllerIds: certificates.flatMap(({ controllerIds }) => controllerIds),
    },
    brokerTokens:
      quorum.stall === null
        ? await readBrokerTokens(client).catch(missingOf)
        : new Missing("The tokens cannot be checked, because there is no active controller."),
    backupFiles: backupPath === undefined ? null : readBackupFiles(backupPath, clusterId),
  };
}

async function readClusterId({ client, url }: Gateway): Promise<string> {
  try {
    return await client.cluster.id();
  } catch (error) {
    if (!(error instanceof QuorateError) || verdictOf(error) !== 404) throw error;
    throw new Error(`Found no cluster at ${url}. Check --url. The response: ${error.message}`);
  }
}

/**
 * Reads the metrics. A parked cluster reports almost nothing, so we wake it and read them again.
 */
async function metricsAfterWaking(client: QuorateClient): Promise<string> {
  const { value: metrics } = await client.gateway.metrics();
  if (![...metricByController(metrics, "quorate_controller_parked").values()].includes(1))
    return metrics;
  await unlessUnavailable(client.quorum.get());
  return (await client.gateway.metrics()).value;
}

async function readQuorum(client: QuorateClient, metrics: string): Promise<QuorumFacts> {
  const failedReads: FailedRead[] = [];
  const members = (await listMembers(client).catch(noteFailure(failedReads, "for faults"))) ?? null;
  const stall = await outageOf(client.gateway.isReady(), failedReads);
  const onFailure = noteFailure(failedReads, "the lag of the controllers");
  // Without a leader this request would wait for an election.
  const described =
    stall === null ? await unlessUnavailable(client.quorum.get()).catch(onFailure) : null;
  const quorum = described?.value;
  const controllers = quorum && (await client.controllers.list().all().catch(missingOf));
  const uptimes = metricByController(metrics, "quorate_controller_uptime_seconds");
  const faults = members === null ? faultsOfMetrics(metrics) : faultsOfMembers(members);
  return {
    leaderId: quorum?.leader_id ?? null,
    hosts: new Map(quorum?.endpoints.map(({ controller_id: id, host }) => [id, host])),
    ...(Array.isArray(controllers) && { controllers }),
    uptimesMs: new Map([...uptimes].map(([id, seconds]) => [id, Math.round(seconds * 1000)])),
    stall: stall ?? (described === null ? "The active controller has stopped responding." : null),
    faults,
    members,
    description: quorum ?? null,
    failedReads,
  };
}

async function readPartitions(client: QuorateClient): Promise<PartitionFacts> {
  const { value: counts } = await client.cluster.counts();
  const brokers = await client.brokers.list({ includeHeartbeatAge: true }).all();
  const levels = await client.features.list().all();
  const features = Object.fromEntries(levels.map((one) => [one.feature_name, one.finalized_level]));
  const facts = {
    counts,
    brokers,
    features,
    maxMetadataVersion: levels.find((one) => one.feature_name === METADATA_FEATURE)
      ?.max_supported_level,
    // The counts are worth reporting even if their cause cannot be read.
    stalledPartitions: await readStalledPartitions(client, counts).catch(() => undefined),
    minIsr: await unlessForbidden(readClusterMinIsr(client)),
    internalTopics: await unlessForbidden(readInternalTopics(client)),
  };
  // Counting replicas reads every partition, so skip it if all are in sync and there is only one
  // rack.
  const isComplete = counts.offline_partitions + counts.under_replicated_partitions === 0;
  if (isComplete && new Set(brokers.map(({ rack }) => rack)).size < 2)
    return { ...facts, rackViolations: 0 };
  const read = await client.brokers.countReplicas().then(({ value }) => value, missingOf);
  if (read instanceof Missing) return { ...facts, rackViolations: read };
  return { ...facts, rackViolations: read.rack_violations, replicaCounts: read.brokers };
}

async function readClusterMinIsr(client: QuorateClient): Promise<number | null> {
  const configs = await client.clusterConfigs.list().all();
  const value = configs.find(({ name }) => name === MIN_INSYNC_REPLICAS)?.value;
  return typeof value === "string" ? Number(value) : null;
}

async function readInternalTopics(client: QuorateClient): Promise<InternalTopic[]> {
  const topics: InternalTopic[] = [];
  for (const name of INTERNAL_TOPICS) {
    try {
      topics.push(await readInternalTopic(client, name));
    } catch (error) {
      // Brokers create these topics when a client first needs them.
      if (verdictOf(error) !== 404) throw error;
    }
  }
  return topics;
}

async function readInternalTopic(client: QuorateClient, name: string): Promise<InternalTopic> {
  const { value: protection } = await client.topics.getProtection(name);
  const partitions = await client.partitions.list(name).all();
  const fewestReplicas = (some: typeof partitions) =>
    some.reduce(
      (fewest, one) => Math.min(fewest, one.replica_ids.length - one.adding_replicas.length),
      Infinity,
    );
  const minIsr = await unlessForbidden(
    client.topicConfigs
      .get(name, MIN_INSYNC_REPLICAS)
      .then(({ value }) => (value.source === "DYNAMIC_TOPIC_CONFIG" ? Number(value.value) : null)),
  );
  // The value that the controller holds during a copy looks like the topic's own. If it is one
  // after all, a run after the copy reports it.
  const held = fewestReplicas(partitions.filter((one) => one.adding_replicas.length > 0));
  return {
    name,
    isProtected: protection.is_protected,
    factor: fewestReplicas(partitions),
    ownMinIsr: minIsr === held ? null : minIsr,
  };
}

/** The command needs only DESCRIBE on the cluster, so it leaves out what needs more. */
function unlessForbidden<T>(read: Promise<T>): Promise<T | undefined> {
  return read.catch((error: unknown) => {
    if (verdictOf(error) !== 403) throw error;
    return undefined;
  });
}

async function readBrokerTokens(client: QuorateClient): Promise<BrokerToken[]> {
  const tokens = await client.accessTokens.list().all();
  return tokens.filter(({ principal }) => isBrokerPrincipal(principal));
}

/** Turns a failed request into `Missing`, and rethrows any other error. */
function missingOf(error: unknown): Missing {
  if (!(error instanceof QuorateError)) throw error;
  return new Missing(failureSentence(error));
}

async function readDiagnostics(client: QuorateClient): Promise<Diagnostics | Missing> {
  try {
    const { kind, metadata, cluster_id, ...diagnostics } = (await client.quorum.diagnostics())
      .value;
    return diagnostics;
  } catch (error) {
    return missingOf(error);
  }
}

async function readOtherCertificates(
  { url, client }: Gateway,
  clusterId: string,
): Promise<CertificateFacts> {
  try {
    if ((await client.cluster.id()) !== clusterId) throw new Error("It serves another cluster.");
    const { value: metrics } = await client.gateway.metrics();
    return await readCertificates(url, metrics, await readDiagnostics(client));
  } catch (error) {
    return { found: [new Missing(`${url}: ${explain(error)}`)], controllerIds: [] };
  }
}

async function readCertificates(
  url: string,
  metrics: string | Missing,
  diagnostics: Diagnostics | Missing,
): Promise<CertificateFacts> {
  const id = diagnostics instanceof Missing ? null : diagnostics.gateway_controller_id;
  const text = metrics instanceof Missing ? "" : metrics;
  const found: (Certificate | Missing)[] = [...text.matchAll(EXPIRY_SAMPLE)].map(
    ([, listener, store, seconds]) => ({
      name: `the ${store} of ${listener} at ${id === null ? url : `controller ${id}`}`,
      expiryMs: Number(seconds) * 1000,
    }),
  );
  // The certificates are among the gateway's own metrics, which it omits unless a controller has
  // checked our token.
  const isComplete = text.includes("quorate_controller_uptime_seconds{");
  if (metrics instanceof Missing) found.push(metrics);
  else if (!isComplete)
    found.push(
      new Missing(
        `The certificates at ${url} cannot be read, because there is no active controller.`,
      ),
    );
  if (url.startsWith("https:")) found.push(await readServerCertificate(new URL(url)));
  return { found, controllerIds: id === null ? [] : [id] };
}

/** Reads the certificate that clients see, which may belong to a proxy. */
async function readServerCertificate(url: URL): Promise<Certificate | Missing> {
  try {
    const expiryMs = await certificateExpiryMs(url, AbortSignal.timeout(HANDSHAKE_TIMEOUT_MS));
    return { name: `the certificate of ${url.host}`, expiryMs };
  } catch (error) {
    return new Missing(`Cannot read the certificate of ${url.host}: ${explain(error)}`);
  }
}

/** Checks the header and the size of the file, or of each file `*.backup` in the folder. */
export function readBackupFiles(path: string, clusterId: string): BackupFiles | Missing {
  let files = [path];
  try {
    if (statSync(path).isDirectory()) {
      const names = readdirSync(path).filter((name) => name.endsWith(".backup"));
      files = names.sort().map((name) => join(path, name));
    }
  } catch (error) {
    return new Missing(`Cannot read --backup: ${explain(error)}`);
  }
  let newestMs: number | null = null;
  const rejected: string[] = [];
  for (const file of files) {
    try {
      const { header } = readBackupHeader(file);
      if (header.cluster_id === clusterId) newestMs = Math.max(newestMs ?? 0, header.timestamp_ms);
    } catch (error) {
      rejected.push(explain(error));
    }
  }
  return { path, newestMs, rejected };
}

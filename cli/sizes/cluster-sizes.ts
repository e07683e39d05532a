// Reads the sizes of replicas and disks, from the brokers or from a file, and notes what is
// missing.

import { statSync } from "node:fs";
import type { KafkaBroker, QuorateClient } from "../../client/quorate-client.ts";
import { capitalized, duration } from "../../client/sentences/words.ts";
import { showProgress } from "../../host/output/progress.ts";
import { type Copies, type Move, predictCopies } from "./copies.ts";
import { describeLogDirs } from "./describe-log-dirs.ts";
import { type LogDirs, partitionName, readSizeFile, replicaBytes } from "./log-dirs.ts";

export interface SizeOptions {
  readonly commandConfig?: string;
  /** The path of a file with the output of kafka-log-dirs.sh. */
  readonly sizes?: string;
  /** The size in bytes to assume for a log directory whose volume size is not reported. */
  readonly diskSize?: number;
}

export interface ClusterSizes {
  readonly logDirs: LogDirs;
  /**
   * What out-of-sync replicas have yet to copy. Without it, a broker with a freshly replaced disk
   * would seem to have more room than it does.
   */
  readonly backlog: Copies;
  /** Sentences about missing or outdated sizes, with their remedies. */
  readonly gaps: readonly string[];
}

const MAX_FILE_AGE_MS = 3_600_000;
const NEW_FILE = "Run kafka-log-dirs.sh --describe again, for all brokers and topics.";

/** Rejects if the `--sizes` or `--command-config` file cannot be read. */
export async function readSizes(
  client: QuorateClient,
  options: SizeOptions,
): Promise<ClusterSizes> {
  showProgress("Reading the sizes");
  const { sizes: path, diskSize = null } = options;
  const brokers = await client.brokers.list().all();
  const reported =
    path === undefined
      ? await describeLogDirs(brokers, options)
      : await readFile(client, brokers, path);
  const logDirs = new Map(
    [...reported.logDirs].map(([id, directories]) => [
      id,
      directories.map((one) => ({ ...one, totalBytes: one.totalBytes ?? diskSize })),
    ]),
  );
  const lagging = new Map<string, Move>();
  for (const state of logDirs.size === 0 ? [] : (["under_replicated", "reassigning"] as const)) {
    for await (const partition of client.partitions.listByState(state)) {
      const { topic_name, partition_id, isr, replica_ids, removing_replicas } = partition;
      const to_replicas = replica_ids.filter((id) => !removing_replicas.includes(id));
      const move = { topic_name, partition_id, from_replicas: isr, to_replicas };
      lagging.set(partitionName(move), move);
    }
  }
  return {
    logDirs,
    backlog: predictCopies(logDirs, [...lagging.values()], { areStarted: true }),
    gaps: reported.gaps,
  };
}

/**
 * Reads a `--sizes` file, and checks that it is current. Copying a file resets its modification
 * time, so we also compare its replicas with the metadata.
 */
async function readFile(
  client: QuorateClient,
  brokers: readonly KafkaBroker[],
  path: string,
): Promise<Omit<ClusterSizes, "backlog">> {
  const logDirs = readSizeFile(path);
  const outdated = (reason: string) => ({
    logDirs,
    gaps: [`${path} is outdated or incomplete. ${capitalized(reason)}. ${NEW_FILE}`],
  });
  const ageMs = Date.now() - statSync(path).mtimeMs;
  if (ageMs > MAX_FILE_AGE_MS) return outdated(`it was written ${duration(ageMs)} ago`);
  for (const { broker_id: id } of brokers.filter(({ is_fenced }) => !is_fenced)) {
    if (!logDirs.has(id)) return outdated(`it lacks broker ${id}`);
    for await (const replica of client.brokers.listReplicas(id)) {
      if (replica.is_in_sync && replicaBytes(logDirs, id, partitionName(replica)) === undefined)
        return outdated(`it lacks ${replica.topic_name}/${replica.partition_id} on broker ${id}`);
    }
  }
  return { logDirs, gaps: [] };
}

// Reads which partitions a broker's log directory holds, and where their logs end. It changes
// nothing and opens no segments, so a copy of the directory without the messages is enough.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { ZERO_UUID } from "../../../src/base/uuid.ts";
import type { ReplicaKey } from "../../../src/raft/membership/voter-set.ts";
import { parseProperties } from "../../../src/state/java/java-properties.ts";
import { META_PROPERTIES } from "../../storage/data/meta-properties.ts";
import { isMetadataDirectory, METADATA_FOLDER } from "../../storage/data/metadata-directory.ts";

export interface EpochStart {
  readonly epoch: number;
  readonly startOffset: number;
}

/** The folder of a partition on a broker. */
export interface StoredReplica {
  readonly brokerId: number;
  readonly topicName: string;
  readonly topicId: string;
  readonly index: number;
  /**
   * Exact after a clean shutdown. Otherwise the high watermark of the last checkpoint, by default
   * at most 5 s old.
   */
  readonly endOffset: number;
  /** Its leader epochs, oldest first. */
  readonly epochs: readonly EpochStart[];
}

export interface LogDirectory {
  readonly path: string;
  readonly clusterId: string;
  readonly node: ReplicaKey;
  /** False for a copy of only the metadata log, in which a missing partition proves nothing. */
  readonly hasCheckpoints: boolean;
  readonly replicas: readonly StoredReplica[];
}

const OFFSET_CHECKPOINTS = ["replication-offset-checkpoint", "recovery-point-offset-checkpoint"];

/** The log directory that `path` stands for: its parent if it is `__cluster_metadata-0`. */
export function rootOf(path: string): string {
  return basename(resolve(path)) === METADATA_FOLDER ? dirname(resolve(path)) : path;
}

/** Whether Apache Kafka has formatted the directory. It need not have a metadata log. */
export function isLogDirectory(root: string): boolean {
  return existsSync(join(root, META_PROPERTIES)) && !isMetadataDirectory(root);
}

/** Reads those of the `paths` that are log directories. Throws for an invalid meta.properties. */
export function readLogDirectories(paths: readonly string[]): LogDirectory[] {
  return [...new Set(paths.map(rootOf))].filter(isLogDirectory).map((path) => {
    const identity = readIdentity(path);
    const hasCheckpoints = OFFSET_CHECKPOINTS.some((name) => existsSync(join(path, name)));
    return { path, ...identity, hasCheckpoints, replicas: storedReplicas(path, identity.node.id) };
  });
}

/** Throws if the meta.properties of the directory is missing or invalid. */
export function readIdentity(root: string): Pick<LogDirectory, "clusterId" | "node"> {
  const path = join(root, META_PROPERTIES);
  const properties = parseProperties(textOf(path));
  const clusterId = properties.get("cluster.id");
  // A broker that came from ZooKeeper keeps version 0 of this file.
  const id = Number(properties.get("node.id") ?? properties.get("broker.id"));
  if (clusterId === undefined || !Number.isInteger(id)) {
    throw new Error(`Cannot read cluster.id and node.id from ${path}. Copy that file too.`);
  }
  return { clusterId, node: { id, directoryId: properties.get("directory.id") ?? ZERO_UUID } };
}

/**
 * The leader-epoch-checkpoint of a log, oldest first. Kafka rebuilds that file, so it may be
 * missing.
 */
export function readEpochStarts(folder: string): EpochStart[] {
  const text = textOf(join(folder, "leader-epoch-checkpoint"));
  return [...text.matchAll(/^(\d+) (\d+)\r?$/gm)].map(([, epoch, offset]) => ({
    epoch: Number(epoch),
    startOffset: Number(offset),
  }));
}

function storedReplicas(root: string, brokerId: number): StoredReplica[] {
  const checkpoints = OFFSET_CHECKPOINTS.map((name) => readOffsets(join(root, name)));
  return readdirSync(root).flatMap((name) => {
    const [, topicName, index] = /^(.+)-(\d+)$/.exec(name) ?? [];
    if (topicName === undefined || name === METADATA_FOLDER) return [];
    const folder = join(root, name);
    const topicId = parseProperties(textOf(join(folder, "partition.metadata"))).get("topic_id");
    if (topicId === undefined) return [];
    const offsets = checkpoints.map((checkpoint) => checkpoint.get(name) ?? 0);
    const endOffset = Math.max(...offsets, highestNamedOffset(folder));
    const epochs = readEpochStarts(folder);
    return [{ brokerId, topicName, topicId, index: Number(index), endOffset, epochs }];
  });
}

/** The offsets in a checkpoint of a log directory, by the name of the partition's folder. */
function readOffsets(path: string): Map<string, number> {
  const entries = [...textOf(path).matchAll(/^(\S+) (\d+) (\d+)\r?$/gm)];
  return new Map(entries.map(([, topic, index, offset]) => [`${topic}-${index}`, Number(offset)]));
}

/**
 * A lower bound for the log's end, from the names of its segments and producer snapshots. Unlike
 * the checkpoint files, these move with the partition's folder.
 */
function highestNamedOffset(folder: string): number {
  const names = readdirSync(folder).filter((name) => /^\d{20}\.(log|snapshot)$/.test(name));
  return Number.parseInt(names.sort().at(-1) ?? "0", 10);
}

/** Empty if the file does not exist. */
function textOf(path: string): string {
  return existsSync(path) ? readFileSync(path, "latin1") : "";
}

// Kafka's meta.properties, version 1: the cluster and the node to which a log directory belongs. Stock tools read this file.

import { chmodSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isUuid, type Uuid, uuidToBytes } from "../../src/base/uuid.ts";
import { parseProperties, propertiesText } from "../../src/state/java/java-properties.ts";
import { flush, writeDurableFile } from "../secrets/private-files.ts";

export const META_PROPERTIES = "meta.properties";
const READABLE_BY_ALL = 0o644;
/** Kafka reserves the directory ids below this number. */
const FIRST_DIRECTORY_ID = 100;

export interface MetaProperties {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly directoryId: Uuid;
}

/** Creates the directory if it does not exist. Returns when the file is on disk. */
export function writeMetaProperties(directory: string, meta: MetaProperties): void {
  mkdirSync(directory, { recursive: true });
  const path = join(directory, META_PROPERTIES);
  const text = propertiesText([
    ["version", "1"],
    ["cluster.id", meta.clusterId],
    ["node.id", String(meta.nodeId)],
    ["directory.id", meta.directoryId],
  ]);
  writeDurableFile(path, text);
  chmodSync(path, READABLE_BY_ALL);
  flush(dirname(directory));
}

/** Null if the directory is not formatted. Throws for an incomplete file. */
export function readMetaProperties(directory: string): MetaProperties | null {
  const path = join(directory, META_PROPERTIES);
  if (!existsSync(path)) return null;
  const properties = parseProperties(readFileSync(path, "latin1"));
  const required = (name: string, isValid: (value: string) => boolean): string => {
    const value = properties.get(name);
    if (value !== undefined && isValid(value)) return value;
    throw new Error(`Error loading ${path}: ${name} is missing or invalid.`);
  };
  required("version", (value) => value === "1");
  return {
    clusterId: required("cluster.id", () => true),
    nodeId: Number(required("node.id", (value) => /^\d+$/.test(value))),
    directoryId: required("directory.id", isUuid),
  };
}

/**
 * Reads the formatted ones of a node's directories. Throws Kafka's errors if one belongs to another node or cluster, or has the
 * id of another one. Without `clusterId`, all must have that of the first one.
 */
export function readFormattedDirectories(
  directories: readonly string[],
  { nodeId, clusterId }: { readonly nodeId: number; readonly clusterId?: string },
): ReadonlyMap<string, MetaProperties> {
  const formatted = new Map<string, MetaProperties>();
  let expected = clusterId;
  for (const directory of directories) {
    const meta = readMetaProperties(directory);
    if (meta === null) continue;
    const path = join(directory, META_PROPERTIES);
    expected ??= meta.clusterId;
    if (meta.clusterId !== expected) {
      throw new Error(
        `Invalid cluster.id in: ${path}. Expected ${expected}, but read ${meta.clusterId}`,
      );
    }
    if (meta.nodeId !== nodeId) {
      throw new Error(
        `Stored node id ${meta.nodeId} doesn't match previous node id ${nodeId} in ${path}. If you moved your data, make sure your configured node id matches. If you intend to create a new node, you should remove all data in your data directories.`,
      );
    }
    if (isReservedDirectoryId(meta.directoryId))
      throw new Error(`Invalid reserved directory ID ${meta.directoryId} found in ${directory}`);
    const [twin] = [...formatted].find(([, other]) => other.directoryId === meta.directoryId) ?? [];
    if (twin !== undefined) {
      throw new Error(
        `Duplicate directory ID ${meta.directoryId} found. It was the ID of ${twin}, but also of ${directory}`,
      );
    }
    formatted.set(directory, meta);
  }
  return formatted;
}

export function isReservedDirectoryId(id: Uuid): boolean {
  const bytes = Buffer.alloc(16);
  uuidToBytes(id, bytes);
  return bytes.readBigUInt64BE(0) === 0n && bytes.readBigUInt64BE(8) < FIRST_DIRECTORY_ID;
}

// Reads and writes the files in a self-hosted controller's metadata.log.dir. They record who the
// controller is and whether it may start with an empty database, and keep Apache Kafka from using
// the directory. docs/internals/hosts.md describes each file.

import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import { present } from "../../../src/base/assert.ts";
import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import { processFolder, STORAGE_FOLDER } from "../databases/controller-databases.ts";
import { createPrivateFolder, flush, writeDurableFile } from "../secrets/private-files.ts";
import { META_PROPERTIES, type MetaProperties, writeMetaProperties } from "./meta-properties.ts";

/** The folder of Apache's metadata log. */
export const METADATA_FOLDER = "__cluster_metadata-0";
/**
 * Marks the data folder of `quorate follow`. It gets the cluster ID once a cluster has responded.
 */
export const READ_REPLICA_FILE = "follower.json";
/**
 * The format document. It is outside workerd's folder, so a controller that loses its database
 * still knows its identity and its voters.
 */
const DOCUMENT_FILE = "quorate-format.json";
/**
 * While this file exists, the controller may start with an empty database. If the folder is lost,
 * the permission is lost with it, which is the safe outcome.
 */
const FIRST_START_FILE = "first-start";
/**
 * Becomes `FIRST_START_FILE` if no other controller has a log. Until then the database counts as
 * lost.
 */
const UNDECIDED_FILE = "undecided";
const APACHE_NOTE =
  "This directory belongs to a Quorate controller. This file keeps an Apache Kafka controller from starting here with an empty log.\nDo not delete it. `quorate migrate revert` converts the directory for Apache Kafka.\n";

/**
 * The paths that hold a Quorate or Apache controller's state. They exclude the lock and sockets.
 */
export const METADATA_ENTRIES = [
  META_PROPERTIES,
  DOCUMENT_FILE,
  METADATA_FOLDER,
  "bootstrap.checkpoint",
  ...[STORAGE_FOLDER, "quarantine", FIRST_START_FILE, UNDECIDED_FILE].map((name) =>
    join(processFolder(""), name),
  ),
];

/** Whether `quorate format` has written to a directory. */
export function isMetadataDirectory(directory: string): boolean {
  return existsSync(join(directory, DOCUMENT_FILE));
}

/** Whether a directory has records that an Apache Kafka node has written. */
export function hasApacheLog(directory: string): boolean {
  const folder = join(directory, METADATA_FOLDER);
  const hasRecords = (name: string): boolean =>
    /\.(log|checkpoint)$/.test(name) &&
    !/^0+-0+\./.test(name) &&
    statSync(join(folder, name)).size > 0;
  return hasApacheFolder(directory) && readdirSync(folder).some(hasRecords);
}

function hasApacheFolder(directory: string): boolean {
  const stats = statSync(join(directory, METADATA_FOLDER), { throwIfNoEntry: false });
  return stats?.isDirectory() === true;
}

/**
 * Throws if Apache's tools or controller have written to a directory. `howToAdopt` is the advice
 * for one with a log.
 */
export function refuseApacheDirectory(
  directory: string,
  howToAdopt = "stop it and run `quorate controller <file> --adopt`",
): void {
  const isFolder = hasApacheFolder(directory);
  if (isFolder && isMetadataDirectory(directory)) {
    throw new Error(
      `${directory} has files of both Quorate and Apache Kafka, and each may lack votes and records of the other. See "Replace a disk" in docs/operating/machines.md. Nothing was changed.`,
    );
  }
  if (hasApacheLog(directory)) {
    throw new Error(
      `${directory} holds the metadata log of an Apache Kafka node. To replace that controller, ${howToAdopt}: see docs/operating/migration.md#replace-dedicated-controllers. Nothing was changed.`,
    );
  }
  if (isFolder || existsSync(join(directory, "bootstrap.checkpoint"))) {
    throw new Error(
      `${directory} was formatted for Apache Kafka, and has no records. To adopt it, let the Apache controller join its quorum first. For a new cluster, empty the directory, and run \`quorate format\` with the same options.`,
    );
  }
}

/**
 * Writes a directory that has no meta.properties. That file comes last, so after a crash the
 * directory is either complete or not formatted. Without `mayStartEmpty`, the controller treats a
 * missing database as lost. With "undecided", its first start asks the other controllers.
 */
export function writeMetadataDirectory(
  directory: string,
  document: FormatDocument,
  options: { readonly mayStartEmpty: boolean | "undecided" },
): void {
  const { id: nodeId, directoryId } = present(document.node, "Cannot format without a node");
  writeQuorateFiles(directory, document, options);
  writeMetaProperties(directory, { clusterId: document.clusterId, nodeId, directoryId });
}

/** Like `writeMetadataDirectory`, without meta.properties. */
export function writeQuorateFiles(
  directory: string,
  document: FormatDocument,
  { mayStartEmpty }: { readonly mayStartEmpty: boolean | "undecided" },
): void {
  mkdirSync(directory, { recursive: true });
  createPrivateFolder(processFolder(directory));
  endFirstStart(directory);
  const marker = mayStartEmpty === "undecided" ? UNDECIDED_FILE : FIRST_START_FILE;
  if (mayStartEmpty) writeDurableFile(join(processFolder(directory), marker), "");
  writeDurableFile(join(directory, METADATA_FOLDER), APACHE_NOTE);
  const stored = { sha256: checksumOf(document), document };
  writeDurableFile(join(directory, DOCUMENT_FILE), `${JSON.stringify(stored, null, 2)}\n`);
}

/** Throws if the document is missing or damaged, or if its IDs differ from those in `meta`. */
export function readFormatDocument(directory: string, meta: MetaProperties): FormatDocument {
  const path = join(directory, DOCUMENT_FILE);
  const document = existsSync(path) ? parseDocument(readFileSync(path, "utf8")) : null;
  if (document === null) {
    throw new Error(
      `${path} is missing or damaged. See "Replace a disk" in docs/operating/machines.md.`,
    );
  }
  const { clusterId, node } = document;
  if (
    clusterId === meta.clusterId &&
    node?.id === meta.nodeId &&
    node.directoryId === meta.directoryId
  )
    return document;
  throw new Error(
    `${join(directory, META_PROPERTIES)} was changed or replaced. The directory was formatted with cluster.id=${clusterId}, node.id=${node?.id} and directory.id=${node?.directoryId}.`,
  );
}

/**
 * Whether the controller has never had contact with another node, so that an empty database loses
 * nothing.
 */
export function isFirstStart(directory: string): boolean {
  return existsSync(join(processFolder(directory), FIRST_START_FILE));
}

/** Whether it is still unknown if the controller is new, or has lost its former directory. */
export function isUndecided(directory: string): boolean {
  return existsSync(join(processFolder(directory), UNDECIDED_FILE));
}

/** Records that an undecided controller is new, so that it may start with an empty database. */
export function allowFirstStart(directory: string): void {
  const folder = processFolder(directory);
  renameSync(join(folder, UNDECIDED_FILE), join(folder, FIRST_START_FILE));
}

/**
 * From now on an empty database counts as lost. A new controller calls it before it opens or
 * accepts a connection.
 */
export function endFirstStart(directory: string): void {
  for (const name of [FIRST_START_FILE, UNDECIDED_FILE])
    rmSync(join(processFolder(directory), name), { force: true });
  flush(processFolder(directory));
}

function parseDocument(text: string): FormatDocument | null {
  try {
    const { sha256, document } = JSON.parse(text);
    return sha256 === checksumOf(document) ? document : null;
  } catch {
    return null;
  }
}

function checksumOf(document: FormatDocument): string {
  return createHash("sha256").update(JSON.stringify(document)).digest("hex");
}

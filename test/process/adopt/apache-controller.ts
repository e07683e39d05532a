/**
 * A stopped Apache controller with the recorded log, and what it stores before and after a
 * conversion.
 */

import { createHash } from "node:crypto";
import { globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type ControllerFile,
  readControllerFile,
} from "../../../host/controller/controller-file.ts";
import { type RevertOptions, revertDirectory } from "../../../host/migration/adopt/revert.ts";
import { readCopies } from "../../../host/restore/source.ts";
import { Workspace } from "../../../host/restore/sources/workspace.ts";
import { databaseOf, processFolder } from "../../../host/storage/databases/controller-databases.ts";
import { NodeSql } from "../../../host/storage/databases/node-sql.ts";
import { type NodeStores, sqlStores } from "../../../src/controller/storage/node-stores.ts";
import { testFolder } from "../../support/command.ts";
import { CLUSTER_ID, kafkaDirectory, VOTERS } from "../transfer/kafka-files.ts";

export const QUORUM_STATE = "__cluster_metadata-0/quorum-state";
export const VOTE = {
  leaderId: -1,
  leaderEpoch: 7,
  votedId: 2,
  votedDirectoryId: VOTERS[1]!.directoryId,
};

export type Controller = ControllerFile & { readonly path: string };

export function apacheController(
  options: Parameters<typeof kafkaDirectory>[1] = {},
  { id = 1, properties = "" } = {},
): Controller {
  const directoryId = VOTERS.find((voter) => voter.id === id)?.directoryId ?? CLUSTER_ID;
  const files = {
    "meta.properties": `#\n#Written by Apache\ncluster.id=${CLUSTER_ID}\ndirectory.id=${directoryId}\nnode.id=${id}\nversion=1\n`,
    "bootstrap.checkpoint": "",
    [QUORUM_STATE]: JSON.stringify({ ...VOTE, data_version: 1 }),
    ...options.files,
  };
  const path = join(testFolder(), "controller.properties");
  writeFileSync(
    path,
    `process.roles=controller
node.id=${id}
controller.quorum.bootstrap.servers=127.0.0.1:1
controller.listener.names=CONTROLLER
listeners=CONTROLLER://127.0.0.1:1
log.dirs=${kafkaDirectory(id, { ...options, files })}
${properties}`,
  );
  return { ...readControllerFile(path), path };
}

/** What Raft requires a replica to keep, in a directory of either kind. */
export function replicaIn({ metadataDirectory }: ControllerFile) {
  const workspace = new Workspace();
  try {
    const copy = readCopies(metadataDirectory, workspace)[0]!;
    const whole = copy.whole!();
    const { clusterId, node, end, election } = copy;
    const snapshots = [whole.snapshot, copy.snapshot].map(
      (one) => one && [one.id.endOffset, one.id.epoch, digestOf(one.batches())],
    );
    return { clusterId, node, end, election, snapshots, log: digestOf(whole.batches()) };
  } finally {
    workspace.remove();
  }
}

/** The digest of each file, by path. */
export function filesOf({ metadataDirectory: cwd }: ControllerFile): Record<string, string> {
  const paths = globSync("**", { cwd }).filter((path) => statSync(join(cwd, path)).isFile());
  return Object.fromEntries(
    paths.map((path) => [path, digestOf([{ bytes: readFileSync(join(cwd, path)) }])]),
  );
}

export function withStores<T>(file: ControllerFile, use: (stores: NodeStores) => T): T {
  const sql = new NodeSql(databaseOf(processFolder(file.metadataDirectory), file.node.nodeId));
  try {
    return use(sqlStores(sql));
  } finally {
    sql.close();
  }
}

/** Returns the output. */
export async function revert(
  file: ControllerFile,
  options: RevertOptions = { execute: true },
): Promise<string[]> {
  const lines: string[] = [];
  await revertDirectory(file, options, (line) => lines.push(line));
  return lines;
}

function digestOf(parts: Iterable<{ readonly bytes: Uint8Array }>): string {
  const hash = createHash("sha256");
  for (const { bytes } of parts) hash.update(bytes);
  return hash.digest("hex");
}

// Reads all copies of the metadata, selects the most recent one, and checks it.

import { statSync } from "node:fs";
import type { ControllerEndpoint } from "../../src/controller/api/controller-facts.ts";
import { MAX_SOURCE_EPOCH } from "../../src/controller/restore/takeover.ts";
import { findRisks, formerControllers, type Risk, requireSupported } from "./checks.ts";
import { type FirstSnapshot, writeFirstSnapshot } from "./first-snapshot.ts";
import { describeSource } from "./plan-lines.ts";
import { replay } from "./replay.ts";
import { readBackupFile } from "./sources/backup-file.ts";
import { readDataFolder } from "./sources/data-folder.ts";
import { METADATA_FOLDER, readKafkaDirectory } from "./sources/kafka-directory.ts";
import { compareEnds, type MetadataCopy } from "./sources/metadata-copy.ts";
import type { Workspace } from "./sources/workspace.ts";

/** The metadata from which new controllers start. */
export interface Source {
  readonly clusterId: string;
  readonly snapshot: FirstSnapshot;
  /** The highest epoch in any copy. */
  readonly highestEpoch: number;
  /** The former controllers, by id. */
  readonly controllers: readonly ControllerEndpoint[];
  readonly brokerIds: readonly number[];
  readonly hasAcls: boolean;
  readonly isAuthenticationRequired: boolean;
  readonly risks: readonly Risk[];
  /** The description for the plan. */
  readonly lines: readonly string[];
}

/** Selects among the copies at `paths`; those at `brokerPaths` are only compared. Throws if they cannot be used. */
export async function readSource(
  paths: readonly string[],
  brokerPaths: readonly string[],
  workspace: Workspace,
): Promise<Source> {
  const candidates = paths.flatMap((path) => readCopies(path, workspace));
  const copies = [...candidates, ...brokerPaths.flatMap((path) => readCopies(path, workspace))];
  const selected = candidates.reduce((best, copy) => (isBetter(copy, best) ? copy : best));
  const { clusterId } = selected;
  const other = copies.find((copy) => copy.clusterId !== clusterId);
  if (other !== undefined) {
    throw new Error(`${other.path} belongs to cluster ${other.clusterId}, not to ${clusterId}.`);
  }
  const highestEpoch = Math.max(...copies.map((copy) => copy.highestEpoch));
  if (highestEpoch > MAX_SOURCE_EPOCH) {
    throw new Error(`Unsupported epoch ${highestEpoch}. Allowed: at most ${MAX_SOURCE_EPOCH}.`);
  }
  const replayed = replay(selected, workspace);
  requireSupported(replayed);
  const [acl] = replayed.view.acls();
  const facts = {
    clusterId,
    highestEpoch,
    controllers: formerControllers(replayed)
      .flatMap(({ id, endpoints }) =>
        endpoints.slice(0, 1).map(({ host, port }) => ({ id, host, port })),
      )
      .sort((a, b) => a.id - b.id),
    brokerIds: replayed.view.brokers().map(({ brokerId }) => brokerId),
    hasAcls: acl !== undefined,
    isAuthenticationRequired: copies.some((copy) => copy.isAuthenticationRequired),
    risks: await findRisks(replayed, copies),
    lines: describeSource(replayed, selected, copies),
  };
  // Last, because it changes the replayed state.
  return { ...facts, snapshot: writeFirstSnapshot(replayed, workspace.newPath()) };
}

/** Of two equally recent copies Quorate's is better, because it has all access tokens. */
function isBetter(copy: MetadataCopy, other: MetadataCopy): boolean {
  const order = compareEnds(copy.end, other.end);
  return order > 0 || (order === 0 && other.kind === "kafka" && copy.kind !== "kafka");
}

function readCopies(path: string, workspace: Workspace): MetadataCopy[] {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new Error(`${path} does not exist.`);
  const copy = stats.isDirectory() ? readKafkaDirectory(path) : readBackupFile(path);
  if (copy !== null) return [copy];
  const { copies, errors } = readDataFolder(path, workspace);
  if (copies.length > 0) return copies.map((one) => ({ ...one, notes: errors }));
  throw new Error(
    errors[0] ??
      `${path} has neither ${METADATA_FOLDER} nor the data of a Quorate cluster. Name the directory of each node.`,
  );
}

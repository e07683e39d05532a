// `quorate migrate revert`: converts the directory of a stopped controller for Apache Kafka, with
// the same identity, vote and log.

import { present } from "../../../src/base/assert.ts";
import { complete } from "../../../src/base/steps.ts";
import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import { VOTER_PRINCIPALS_PROPERTY } from "../../../src/controller/config/properties/voter-principals.ts";
import { KRAFT_FEATURE } from "../../../src/state/features/features.ts";
import { levelName, METADATA_FEATURE } from "../../../src/state/features/metadata-version.ts";
import { maintenanceIds } from "../../../src/state/partitions/leader-election.ts";
import { readingPolicies } from "../../../src/state/policies/policy-set.ts";
import { type ControllerFile, readDocument } from "../../controller/controller-file.ts";
import { completeWhileStopped, whileStopped } from "../../controller/recovered-directory.ts";
import { operationNotes, requireNoHolds } from "../../restore/operation-notes.ts";
import { type ReplayedCopy, replay } from "../../restore/replay.ts";
import { storageOf, writeKafkaLog } from "../../restore/replica-storage.ts";
import { readDataFolder } from "../../restore/sources/data-folder.ts";
import type { MetadataCopy } from "../../restore/sources/metadata-copy.ts";
import { Workspace } from "../../restore/sources/workspace.ts";
import { readMetaProperties } from "../../storage/data/meta-properties.ts";
import { hasApacheLog, isMetadataDirectory } from "../../storage/data/metadata-directory.ts";
import { convert, requireOwnFiles } from "./conversion.ts";

export interface RevertOptions {
  /** Makes the change. Otherwise this is a dry run, during which the controller may be running. */
  readonly execute?: boolean;
  /** Allows feature levels that the Apache release before the adoption did not support. */
  readonly apacheUpgraded?: boolean;
}

type Print = (line: string) => void;

const RECOVER = "Start the Quorate controller, wait until it has no fault and no lag, and stop it.";
const NOT_MIXED =
  "This quorum comes from an import, a restore or a recovery, and its other voters would refuse an Apache controller. Stop all of them, and use `quorate migrate export`: see docs/operating/import.md.";

/**
 * Prints the plan and the result. Throws before any change if Apache could not continue as this
 * voter.
 */
export async function revertDirectory(
  file: ControllerFile,
  options: RevertOptions,
  print: Print,
): Promise<void> {
  const { metadataDirectory: directory } = file;
  if (options.execute) await completeWhileStopped(directory);
  const isFormatted = readMetaProperties(directory) !== null;
  if (isFormatted && hasApacheLog(directory) && !isMetadataDirectory(directory))
    return print(
      `${directory} is already a directory of Apache Kafka. Start the Apache controller.`,
    );
  const document = readDocument(file);
  requireOwnFiles(directory);
  using workspace = new Workspace();
  const plan = () => {
    const copy = readIntactCopy(file, workspace);
    const replayed = replay(copy, workspace);
    if (copy.excludesFormerVoters && replayed.voters.length > 1) throw new Error(NOT_MIXED);
    for (const line of planLines(file, copy, replayed)) print(line);
    requireNoHolds(replayed.view);
    if (!options.apacheUpgraded) requireFormerLevels(document, replayed);
    return storageOf(copy.whole?.() ?? copy, copy, present(copy.election, "a voter has a vote"));
  };
  if (!options.execute) {
    plan();
    return print("This was a dry run. Stop the controller, and repeat the command with --execute.");
  }
  const formerFiles = await whileStopped(directory, () => {
    const storage = plan();
    return convert(directory, (staging) => writeKafkaLog(staging, storage));
  });
  print(`Converted ${directory}. The former files are in ${formerFiles}.`);
  print("Disable the service of Quorate, and start the Apache controller. Do not format it.");
}

/**
 * Reads the controller's log, and throws if it is incomplete. Apache would not know that records
 * were lost, and could vote for a leader that lacks them.
 */
function readIntactCopy({ metadataDirectory }: ControllerFile, workspace: Workspace): MetadataCopy {
  const { copies, errors } = readDataFolder(metadataDirectory, workspace);
  const [copy] = copies;
  if (errors.length > 0) throw new Error(`${errors[0]} ${RECOVER}`);
  if (copy?.node === null) {
    throw new Error(
      `The controller in ${metadataDirectory} is recovering, and lacks records that it has acknowledged. ${RECOVER}`,
    );
  }
  if (copy === undefined || copy.end.endOffset === 0)
    throw new Error(`The controller in ${metadataDirectory} has no log. ${RECOVER}`);
  return copy;
}

/** The finalized feature levels, including those set by uncommitted records. */
function levelsOf({ view, voters }: ReplayedCopy): [name: string, level: number][] {
  const levels = new Map(view.features()).set(KRAFT_FEATURE, voters.length > 0 ? 1 : 0);
  return [...levels].filter(([, level]) => level > 0).sort(([a], [b]) => a.localeCompare(b));
}

function levelText([name, level]: readonly [string, number]): string {
  return `${name}=${name === METADATA_FEATURE ? levelName(level) : level}`;
}

/**
 * Throws for a feature level that the previous Apache release lacks, and at which it would exit.
 */
function requireFormerLevels({ apacheLevels }: FormatDocument, replayed: ReplayedCopy): void {
  if (apacheLevels === undefined) return;
  const raised = levelsOf(replayed).filter(([name, level]) => level > (apacheLevels[name] ?? 0));
  if (raised.length === 0) return;
  throw new Error(
    `The Apache release that ran here before cannot start with ${raised.map(levelText).join(", ")}. Install a release that can, and use --apache-upgraded. Nothing was changed.`,
  );
}

function planLines(file: ControllerFile, copy: MetadataCopy, replayed: ReplayedCopy): string[] {
  const { node, clusterId, end, election, snapshot } = copy;
  const startOffset = copy.whole?.().snapshot?.id.endOffset ?? 0;
  const vote = election?.votedId === -1 ? "no vote" : `vote for ${election?.votedId}`;
  const tokenCount = replayed.view.accessTokenCount();
  const policyCount = complete(readingPolicies(replayed.view)).policies.length;
  const losses = [
    "the HTTP API, the console, the metrics and the audit log of this controller",
    "its history of the metadata, and the causes of changes",
    "the stored responses for idempotency keys",
    ...(tokenCount === 0
      ? []
      : [`access tokens (${tokenCount}): Apache accepts none, and omits them from its snapshots`]),
    ...(policyCount === 0
      ? []
      : [
          `topic policies (${policyCount}): Apache ignores them, so protected topics can be deleted`,
        ]),
    ...maintenanceIds(replayed.view).map(
      (id) => `the maintenance of broker ${id}: Apache ignores it, so disable it first`,
    ),
    ...(file.config.voterPrincipals.size === 0
      ? []
      : [
          `${VOTER_PRINCIPALS_PROPERTY}: Apache lets every client with ClusterAction act as a voter`,
        ]),
  ];
  return [
    `Controller: ${node?.id} of cluster ${clusterId}, directory id ${node?.directoryId}`,
    `Kept: epoch ${election?.leaderEpoch}, ${vote}, the log from offset ${startOffset} to ${end.endOffset}, ${snapshot === null ? "no snapshot" : `snapshot ${snapshot.id.endOffset}`}`,
    `Apache must support: ${levelsOf(replayed).map(levelText).join(", ")}`,
    ...losses.map((loss) => `Lost: ${loss}`),
    ...operationNotes(replayed.view).map((note) => `Note: ${note}`),
  ];
}

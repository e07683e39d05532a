// `quorate controller --adopt`: converts the directory of a stopped Apache controller. For Raft
// this is a restart of the same replica, so its identity, its vote and every record that it has
// acknowledged remain.

import { join } from "node:path";
import { present } from "../../../src/base/assert.ts";
import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import { voterLogin } from "../../../src/controller/config/properties/sasl-config.ts";
import { endpointOn } from "../../../src/raft/membership/voter-set.ts";
import { type ElectionState, NO_ELECTION } from "../../../src/raft/storage/election-store.ts";
import { METADATA_FEATURE } from "../../../src/state/features/metadata-version.ts";
import type { ControllerFile } from "../../controller/controller-file.ts";
import { unsupportedMetadata } from "../../restore/checks.ts";
import { type ReplayedCopy, replay } from "../../restore/replay.ts";
import { storageOf, writeQuorateLog } from "../../restore/replica-storage.ts";
import { readKafkaDirectory } from "../../restore/sources/kafka-directory.ts";
import { readLogDirectories } from "../../restore/sources/log-directory.ts";
import type { MetadataCopy } from "../../restore/sources/metadata-copy.ts";
import { QUORUM_STATE } from "../../restore/sources/quorum-state.ts";
import { Workspace } from "../../restore/sources/workspace.ts";
import { whileLocked } from "../../storage/data/data-lock.ts";
import { META_PROPERTIES, readFormattedDirectories } from "../../storage/data/meta-properties.ts";
import { METADATA_FOLDER, writeQuorateFiles } from "../../storage/data/metadata-directory.ts";
import { databaseOf, processFolder } from "../../storage/databases/controller-databases.ts";
import type { Peers } from "../preflight/connection-findings.ts";
import { convert, requireOwnFiles } from "./conversion.ts";

const STOP_APACHE = "Stop the Apache controller, and disable its service.";
const RUN_APACHE = "Start the Apache controller, wait until it has no lag, and stop it again.";

/**
 * Converts the directory, and returns the fields of the `directory-adopted` log event. Throws
 * without changing anything if Apache is running, the directory is unusable, or `check` rejects.
 */
export async function adoptDirectory(
  file: ControllerFile,
  check?: (peers: Peers) => Promise<void>,
) {
  const { metadataDirectory: directory, directories, node, properties } = file;
  voterLogin(new Map(Object.entries(properties)));
  if (!readFormattedDirectories(directories, node).has(directory))
    throw new Error(`${directory} has a metadata log, but no ${META_PROPERTIES}.`);
  requireOwnFiles(directory);
  return await whileLocked(directory, STOP_APACHE, () => adoptLocked(file, check));
}

async function adoptLocked(file: ControllerFile, check?: (peers: Peers) => Promise<void>) {
  const { metadataDirectory: directory, node } = file;
  using workspace = new Workspace();
  const { document, storage, peers, ...more } = readApacheController(file, workspace);
  await check?.(peers);
  const formerFiles = convert(directory, (staging) => {
    writeQuorateLog(databaseOf(processFolder(staging), node.nodeId), storage, document);
    writeQuorateFiles(staging, document, { mayStartEmpty: false });
  });
  return {
    controllerId: node.nodeId,
    directoryId: document.node?.directoryId,
    epoch: storage.election.leaderEpoch,
    votedId: storage.election.votedId,
    startOffset: storage.start?.endOffset ?? 0,
    ...more,
    formerFiles,
  };
}

function readApacheController(file: ControllerFile, workspace: Workspace) {
  const { metadataDirectory: directory, node } = file;
  const copy = present(readKafkaDirectory(directory), "the directory has Apache's log");
  if (copy.isIncomplete) {
    throw new Error(
      `The log in ${directory} lacks records that its other files name. ${RUN_APACHE}`,
    );
  }
  const election = electionOf(copy);
  const { kept, replayed, omission } = replayLongest(copy, workspace);
  const isBroker = replayed.view.brokers().some(({ brokerId }) => brokerId === node.nodeId);
  if (isBroker || readLogDirectories([directory])[0]?.replicas.length) {
    throw new Error(
      `${directory} belongs to a broker or a combined node, and only a dedicated controller can be adopted. Run \`quorate migrate check\` for the route of this cluster.`,
    );
  }
  const [problem] = unsupportedMetadata(replayed);
  if (problem !== undefined) throw new Error(problem);
  return {
    document: documentOf(file, copy, replayed),
    storage: storageOf(kept, copy, election),
    peers: { voters: replayed.voters, brokers: replayed.view.brokers() },
    endOffset: copy.end.endOffset,
    omission,
  };
}

function electionOf({ election, end, path }: MetadataCopy): ElectionState {
  if (!election) {
    throw new Error(
      `${join(path, METADATA_FOLDER, QUORUM_STATE)} is missing or damaged, so the vote of this controller is unknown. ${RUN_APACHE}`,
    );
  }
  // If the log has a newer epoch than the stored vote, use the log's, as Kafka's QuorumState does.
  return election.leaderEpoch < end.epoch ? { ...NO_ELECTION, leaderEpoch: end.epoch } : election;
}

/**
 * Replays the whole log, as our controller will. Apache reads only from its newest snapshot on, so
 * older records may be damaged or unsupported without anyone noticing. In that case we drop them,
 * since the snapshot covers them, and return the reason as `omission`.
 */
function replayLongest(copy: MetadataCopy, workspace: Workspace) {
  const whole = copy.whole?.() ?? copy;
  try {
    return { kept: whole, replayed: replay(whole, workspace), omission: undefined };
  } catch (error) {
    if (whole.snapshot?.id.endOffset === copy.snapshot?.id.endOffset) throw error;
    return { kept: copy, replayed: replay(copy, workspace), omission: (error as Error).message };
  }
}

/**
 * Builds the format document. Its voters matter only while the log names none, which happens if the
 * database is lost or nothing was committed.
 */
function documentOf(
  { node }: ControllerFile,
  copy: MetadataCopy,
  { view, voters }: ReplayedCopy,
): FormatDocument {
  const listenerName = node.listeners[0].name;
  // Keep a static quorum static, because its upgrade to kraft.version 1 may still be truncated.
  const controllers = (node.voters.length > 0 ? [] : voters).flatMap((voter) => {
    const { id, directoryId } = voter;
    const endpoint = endpointOn(listenerName, voter);
    return endpoint === undefined
      ? []
      : [{ id, directoryId, host: endpoint.host, port: endpoint.port }];
  });
  const { [METADATA_FEATURE]: _level, ...features } = Object.fromEntries(view.features());
  const ranges = view.controllers().find(({ controllerId }) => controllerId === node.nodeId);
  const levels = ranges?.features.map((range) => [range.name, range.maxVersion] as const);
  return {
    clusterId: copy.clusterId,
    node: present(copy.node, "a directory belongs to a node"),
    controllers,
    metadataVersion: view.metadataVersion(),
    features,
    accessToken: null,
    ...(levels && { apacheLevels: Object.fromEntries(levels) }),
  };
}

// Gathers the surviving copies of the metadata for `quorate recover`, after a quorum has lost its
// majority. They can be in directories, in backups or on controllers that are still running.
//
// `selectSource` then picks the newest copy, as it does for a restore. A recovery adds two steps in
// `assess`: it refuses to replace a quorum that still works, and it lists what will be lost.

import { existsSync, readdirSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { QuorateError } from "../../client/http/quorate-error.ts";
import { isClusterLost } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { LISTENER_NAME } from "../../src/controller/config/membership.ts";
import { endpointOn } from "../../src/raft/membership/voter-set.ts";
import type { ControllerFile } from "../controller/controller-file.ts";
import { explain } from "../output/explain.ts";
import { isHostRunning } from "../storage/data/data-lock.ts";
import { formerControllers } from "./checks.ts";
import { keepGapsAndNameLosses } from "./lost-extensions.ts";
import { lostRecords } from "./lost-records.ts";
import { requireLostMajority, workingQuorum } from "./quorum-probe.ts";
import { type Recovery, readCopies, type Source, selectSource, unlessDamaged } from "./source.ts";
import { readDataFolder } from "./sources/data-folder.ts";
import { readKafkaDirectory } from "./sources/kafka-directory.ts";
import { readLogDirectories } from "./sources/log-directory.ts";
import type { MetadataCopy } from "./sources/metadata-copy.ts";
import { confirmedLeader, isUrl, readRunningControllers } from "./sources/running-controllers.ts";
import type { Workspace } from "./sources/workspace.ts";

export interface RecoveryOptions {
  /** Returns a client for a source that was given as a URL. */
  clientOf(url: string, clusterId?: string): QuorateClient;
  /** The source to select in place of the most recent one. */
  readonly use?: string | undefined;
}

interface RecoveryInput extends RecoveryOptions {
  readonly paths: readonly string[];
  /** The folder that the recovery replaces. It is a source too, if it has a log. */
  readonly replaced: string | null;
  readonly file: ControllerFile | null;
}

interface FoundCopies {
  readonly copies: readonly MetadataCopy[];
  readonly errors: readonly string[];
}

/**
 * Reads all surviving copies, and selects one. Throws if the quorum still works, or none is usable.
 */
export async function readRecoverySource(
  input: RecoveryInput,
  workspace: Workspace,
): Promise<Source> {
  const { replaced, file, use } = input;
  const found = replaced === null ? [] : [readReplaced(replaced, workspace)];
  for (const path of new Set(input.paths)) {
    if (isUrl(path)) found.push(await readGateway(path, input, workspace));
    else if (/^[\w.-]+:\d+$/.test(path) && !existsSync(path))
      throw new Error(
        `${path} is not a file or directory. For a running controller, pass the URL of its HTTP listener, including http:// or https://.`,
      );
    else if (!isSamePath(path, replaced)) found.push(readPath(path, workspace));
  }
  const errors = found.flatMap((one) => one.errors);
  const all = withoutDuplicates(found.flatMap(({ copies }) => copies));
  const directories = readLogDirectories(input.paths);
  if (all.length === 0) {
    await requireLostMajority([], file);
    const place = replaced === null ? [] : [`${replaced} has no log.`];
    if (directories.length > 0) place.push("No directory has a usable metadata log.");
    const advice =
      "Pass every surviving source as an argument: directories of controllers or brokers, URLs of running controllers, and backups.";
    throw new Error([...errors, ...place, advice].join(" "));
  }
  const candidates = all.filter(({ path }) => use === undefined || isSamePath(path, use));
  if (candidates.length === 0)
    throw new Error(`Invalid --use: ${use} is not one of the sources, or has no metadata log.`);
  const isLocalRunning = file !== null && isHostRunning(file.metadataDirectory);
  const runningIds = all.flatMap(({ isRunning, node }) => (isRunning && node?.id) ?? []);
  const recovery: Recovery = {
    notes: errors,
    runningIds: [...runningIds, isLocalRunning && file.node.nodeId].filter((id) => id !== false),
    async assess(selected, replayed, copies) {
      // The probe uses this listener's security protocol, so prefer the voters' addresses for it.
      const listenerName = file?.node.listeners[0].name ?? LISTENER_NAME;
      const voters = formerControllers(replayed).flatMap(
        (voter) => endpointOn(listenerName, voter) ?? voter.endpoints.slice(0, 1),
      );
      await requireLostMajority(voters, file, selected.clusterId);
      // Do this first, because it restores the log gaps that `lostRecords` needs.
      const extensions = keepGapsAndNameLosses({ used: selected, replayed }, copies, workspace);
      const losses = [lostRecords(selected, replayed, copies), extensions];
      return {
        lines: losses.flatMap(({ lines }) => lines),
        risks: losses.flatMap(({ risks }) => risks),
      };
    },
  };
  return await selectSource(candidates, all, workspace, { recovery, directories });
}

function readPath(path: string, workspace: Workspace): FoundCopies {
  // Collecting the files of a dead broker leaves an empty folder.
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() && readdirSync(path).length === 0) {
    const note = `${path} is empty. If that broker still has its disk, collect its files again.`;
    return { copies: [], errors: [note] };
  }
  return unlessDamaged(path, () => readCopies(path, workspace));
}

function readReplaced(folder: string, workspace: Workspace): FoundCopies {
  if (!existsSync(folder)) return { copies: [], errors: [] };
  const apacheCopy = readKafkaDirectory(folder);
  const { copies, errors } =
    apacheCopy === null ? readDataFolder(folder, workspace) : { copies: [apacheCopy], errors: [] };
  return { copies: copies.filter(({ end }) => end.endOffset > 0), errors };
}

async function readGateway(
  url: string,
  { clientOf }: RecoveryInput,
  workspace: Workspace,
): Promise<FoundCopies> {
  const fail = (cause: unknown): never => {
    // Avoid `explain` for an unreachable source. It advises changing --url, which is the target
    // here.
    if (
      cause instanceof QuorateError &&
      cause.status === null &&
      !cause.message.includes("certificate")
    )
      throw new Error(`${cause.message}. If that controller is lost, omit its URL.`);
    throw new Error(`Cannot read ${url}: ${explain(cause)}`);
  };
  const found = await findQuorum(url, clientOf).catch((cause: unknown) =>
    isClusterLost(cause) ? null : fail(cause),
  );
  if (found === null)
    return { copies: [], errors: [`All controllers at ${url} have lost their storage.`] };
  const { client, leader } = found;
  if (leader !== null) throw workingQuorum(leader.leader_id, leader.leader_epoch);
  return await readRunningControllers(url, client, workspace).catch(fail);
}

async function findQuorum(url: string, clientOf: RecoveryOptions["clientOf"]) {
  const client = clientOf(url, await clientOf(url).cluster.id({ allowLostMajority: true }));
  return { client, leader: await confirmedLeader(client) };
}

/** Drops duplicate copies, which arise when several URLs reach the same running controller. */
function withoutDuplicates(copies: readonly MetadataCopy[]): MetadataCopy[] {
  const keys = copies.map(
    ({ node, end, isRunning }) => isRunning && JSON.stringify([node?.id, node?.directoryId, end]),
  );
  return copies.filter((_, index) => !keys[index] || keys.indexOf(keys[index]) === index);
}

function isSamePath(path: string, other: string | null): boolean {
  return other !== null && resolve(path) === resolve(other);
}

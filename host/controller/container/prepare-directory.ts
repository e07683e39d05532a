// Prepares the metadata directory for `quorate container`, and formats it if it is empty. A voter
// with an empty directory may be new or may have lost its disk, so we never assume that it is new.
// By default, its first start asks the other controllers (see `undecided-start.ts`).

import { createHash } from "node:crypto";
import { chmodSync, statSync } from "node:fs";
import { devNull } from "node:os";
import { type WriteLine, writeEvent } from "../../output/write-event.ts";
import { requireAccess } from "../../storage/data/data-lock.ts";
import { readMetaProperties } from "../../storage/data/meta-properties.ts";
import {
  endFirstStart,
  hasApacheLog,
  isUndecided,
  refuseApacheDirectory,
} from "../../storage/data/metadata-directory.ts";
import { processFolder } from "../../storage/databases/controller-databases.ts";
import { type ControllerFile, readControllerFile } from "../controller-file.ts";
import { type FormatOptions, format } from "../format/format.ts";
import { parseInitialControllers } from "../format/initial-controllers.ts";
import { completeWhileStopped, whileStopped } from "../recovered-directory.ts";

export interface DirectoryOptions
  extends Pick<FormatOptions, "releaseVersion" | "standalone" | "feature" | "addScram"> {
  readonly clusterId?: string;
  /** `id@host:port,…`, each with or without a directory id. */
  readonly initialControllers?: string;
  /**
   * If "false", a voter's empty directory counts as lost, even if no other controller has a log.
   */
  readonly newCluster?: "true" | "false";
  /** With "true", the directory of an Apache controller is left for the controller to adopt. */
  readonly adopt?: "true" | "false";
}

/** The default of the `apache/kafka` image, so that brokers without CLUSTER_ID can join. */
const DEFAULT_CLUSTER_ID = "5L6g3nShT-eMCtK--X86sw";
const UUID_BYTES = 16;
const PRIVATE = 0o700;

/**
 * `overrides` are all properties, as `name=value`. Throws if they or the options are invalid, or do
 * not fit the directory.
 */
export async function prepareDirectory(
  overrides: readonly string[],
  options: DirectoryOptions,
  writeLine: WriteLine,
): Promise<void> {
  const file = readControllerFile(devNull, overrides);
  const directory = file.metadataDirectory;
  requireAccess(directory);
  revokeGroupAccess(processFolder(directory));
  await completeWhileStopped(directory);
  if (options.adopt === "true" && hasApacheLog(directory)) return;
  refuseApacheDirectory(directory, "set QUORATE_ADOPT=true");
  const meta = readMetaProperties(directory);
  const clusterId = options.clusterId || (meta?.clusterId ?? DEFAULT_CLUSTER_ID);
  if (!options.clusterId && meta === null) {
    const reason = `CLUSTER_ID is not set, so the cluster has the default id of apache/kafka, ${clusterId}.`;
    writeEvent(writeLine, "configuration-warning", { reason });
  }
  await format(
    {
      config: devNull,
      overrides,
      clusterId,
      ignoreFormatted: true,
      ...(options.releaseVersion && { releaseVersion: options.releaseVersion }),
      feature: options.feature ?? [],
      addScram: options.addScram ?? [],
      ...membershipOptions(file, clusterId, options),
    },
    () => undefined,
  );
  if (options.newCluster === "false" && isUndecided(directory))
    await whileStopped(directory, () => endFirstStart(directory));
  if (meta === null) writeEvent(writeLine, "directory-formatted", { directory });
}

function membershipOptions(
  { node }: ControllerFile,
  clusterId: string,
  { initialControllers, standalone, newCluster }: DirectoryOptions,
): Partial<FormatOptions> {
  const asVoter = newCluster === "false" ? { recover: true } : { undecided: true };
  // With a new directory id, an observer cannot be mistaken for a former voter.
  const asObserver = { noInitialControllers: true };
  if (standalone) return { ...asVoter, standalone };
  if (!initialControllers) return node.voters.length > 0 ? asVoter : asObserver;
  const voters = withDirectoryIds(initialControllers, clusterId);
  const isVoter = parseInitialControllers(voters).some(({ id }) => id === node.nodeId);
  return isVoter ? { ...asVoter, initialControllers: voters } : asObserver;
}

/**
 * Adds a directory ID to each entry that lacks one. It is derived from the node ID and the cluster
 * ID, so all controllers agree on it. Never change the derivation: a voter that loses its disk must
 * get the same ID again to recover.
 */
function withDirectoryIds(initialControllers: string, clusterId: string): string {
  return initialControllers.replaceAll(
    /(\d+)@(?:\[[^\]]*\]|[^:,]+):\d+(?=\s*(?:,|$))/g,
    (entry, id) => {
      const hash = createHash("sha256")
        .update(`${Number(id)}@${clusterId}`)
        .digest();
      // Avoid a leading dash, which would make command-line tools mistake the ID for an option.
      hash.writeUInt8(hash.readUInt8(0) >> 1, 0);
      return `${entry}:${hash.subarray(0, UUID_BYTES).toString("base64url")}`;
    },
  );
}

/**
 * For `fsGroup`, Kubernetes lets the group write to all files of a volume. The controller refuses
 * such a folder.
 */
function revokeGroupAccess(folder: string): void {
  const owner = statSync(folder, { throwIfNoEntry: false })?.uid;
  if (owner !== undefined && owner === process.getuid?.()) chmodSync(folder, PRIVATE);
}

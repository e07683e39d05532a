// `quorate format`: prepares the directories of one controller, as `kafka-storage.sh format` does.
// It starts no process.

import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import { newClusterEpoch } from "../../../src/controller/migration/restore/takeover.ts";
import {
  hasElr,
  initialMinIsr,
  minIsrWarning,
} from "../../../src/state/features/cluster-min-isr.ts";
import { levelName, METADATA_FEATURE } from "../../../src/state/features/metadata-version.ts";
import { newUuid } from "../../../workers/gateway/http/kafka-uuid.ts";
import { whileLocked } from "../../storage/data/data-lock.ts";
import {
  META_PROPERTIES,
  readFormattedDirectories,
  writeMetaProperties,
} from "../../storage/data/meta-properties.ts";
import {
  refuseApacheDirectory,
  writeMetadataDirectory,
} from "../../storage/data/metadata-directory.ts";
import { processFolder, STORAGE_FOLDER } from "../../storage/databases/controller-databases.ts";
import { firstTokenOf } from "../../storage/secrets/first-token.ts";
import { type ControllerFile, readControllerFile } from "../controller-file.ts";
import { type DocumentOptions, newFormatDocument } from "./format-document.ts";

export interface FormatOptions extends DocumentOptions {
  /** The path of the properties file. */
  readonly config: string;
  readonly ignoreFormatted?: boolean;
  /**
   * The controller has lost its former directory. It recovers from the other voters before it
   * votes.
   */
  readonly recover?: boolean;
  /**
   * For `quorate container`: the first start finds out whether the controller is new or has to
   * recover.
   */
  readonly undecided?: boolean;
  /** Each is `name=value`, and replaces a property of the file. */
  readonly overrides?: readonly string[];
}

/** Throws before any change if the options, the properties or a directory are invalid. */
export async function format(options: FormatOptions, print: (line: string) => void): Promise<void> {
  const file = readControllerFile(options.config, options.overrides);
  const { directories, metadataDirectory, node } = file;
  const document = newFormatDocument(node, options);
  for (const directory of directories) refuseApacheDirectory(directory);
  const ids = { nodeId: node.nodeId, clusterId: options.clusterId };
  const formatted = readFormattedDirectories(directories, ids);
  const [first] = formatted.keys();
  if (first !== undefined && !options.ignoreFormatted) {
    throw new Error(
      `Log directory ${first} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
    );
  }
  const empty = directories.filter((directory) => !formatted.has(directory));
  if (empty.length === 0) print("All of the log directories are already formatted.");
  const level = `${METADATA_FEATURE} ${levelName(document.metadataVersion)}`;
  // Format the metadata directory first. If we later find it empty beside a formatted data
  // directory, we know that it was lost.
  if (empty.includes(metadataDirectory)) {
    requireNoDatabase(metadataDirectory);
    const accessToken = await accessTokenOf(file, options);
    print(`Formatting ${kindOf(file, document)} ${metadataDirectory} with ${level}.`);
    const mayBeNew = !options.recover && first === undefined;
    const mayStartEmpty = mayBeNew && (options.undecided ? "undecided" : true);
    const origin = mayStartEmpty === "undecided" && { firstEpoch: newClusterEpoch(Date.now()) };
    await whileUnformatted(metadataDirectory, () =>
      writeMetadataDirectory(
        metadataDirectory,
        { ...document, ...origin, accessToken },
        { mayStartEmpty },
      ),
    );
    if (!mayStartEmpty) print("The controller recovers from the other voters before it votes.");
    else if (hasElr(document.features) && !options.noInitialControllers)
      print(minIsrWarning(initialMinIsr(file.config.properties, document)));
  }
  for (const directory of empty.filter((one) => one !== metadataDirectory)) {
    print(`Formatting data directory ${directory} with ${level}.`);
    await whileUnformatted(directory, () =>
      writeMetaProperties(directory, { ...ids, directoryId: newUuid() }),
    );
  }
}

/**
 * Creates and locks a directory for `write`. Throws if another process has formatted it since it
 * was read.
 */
async function whileUnformatted(directory: string, write: () => void): Promise<void> {
  mkdirSync(directory, { recursive: true });
  await whileLocked(directory, "Stop that process first.", () => {
    if (existsSync(join(directory, META_PROPERTIES)))
      throw new Error(
        `Another process has just formatted ${directory}. Give each node its own directory.`,
      );
    write();
  });
}

function requireNoDatabase(directory: string): void {
  if (!existsSync(join(processFolder(directory), STORAGE_FOLDER))) return;
  throw new Error(
    `${directory} has the database of a controller, but no ${META_PROPERTIES}. Put that file back, or empty the directory.`,
  );
}

async function accessTokenOf(
  { config }: ControllerFile,
  { clusterId, recover, noInitialControllers }: FormatOptions,
): Promise<FormatDocument["accessToken"]> {
  const token = await firstTokenOf(clusterId);
  if (token !== null) return token.first;
  // A controller that joins a running cluster gets the tokens with the log.
  if (!config.httpAuthenticationRequired || recover || noInitialControllers) return null;
  throw new Error(
    "The HTTP API of this controller requires access tokens. For a new cluster, set BOOTSTRAP_TOKEN or BOOTSTRAP_TOKEN_FILE to the same random secret for all controllers. `quorate token first` then prints the token of the administrator. A controller that joins an existing cluster needs no secret: format it with --no-initial-controllers, or in a static quorum with --recover.",
  );
}

/** Kafka's name for the kind of a metadata directory. */
function kindOf({ node }: ControllerFile, { controllers }: FormatDocument): string {
  if (controllers.some(({ id }) => id === node.nodeId)) return "dynamic metadata voter directory";
  return node.voters.length > 0 ? "metadata directory" : "dynamic metadata directory";
}

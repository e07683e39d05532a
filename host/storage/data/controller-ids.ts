// Records the controllers' node IDs in a data folder. We need the IDs to find their databases.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  defaultControllerIds,
  ID_LIST,
  parseControllerIds,
} from "../../../workers/bindings/placement.ts";
import { findDatabase, processesFolder, singleFolder } from "../databases/controller-databases.ts";
import { writePrivateFile } from "../secrets/private-files.ts";
import { readMetaProperties } from "./meta-properties.ts";
import { isMetadataDirectory } from "./metadata-directory.ts";

const FILE = "controller-ids";
/** Earlier builds used these IDs by default, and wrote the file only for other ones. */
const FORMER_DEFAULT_IDS: readonly number[] = [1, 2, 3];

/**
 * The IDs in ascending order, or the default IDs for a folder without a cluster. A metadata
 * directory has one controller. Throws if a file is damaged.
 */
export function controllerIdsOf(data: string): readonly number[] {
  const meta = isMetadataDirectory(data) ? readMetaProperties(data) : null;
  if (meta !== null) return [meta.nodeId];
  const path = join(data, FILE);
  if (!existsSync(path)) return unrecordedIds(data);
  const ids = parseControllerIds(readFileSync(path, "utf8"));
  if (ids === null) throw new Error(`${path} is damaged. Expected ${ID_LIST}.`);
  return ids.sort((a, b) => a - b);
}

/** Without the file, the folder is new, comes from an earlier build, or has lost the file. */
function unrecordedIds(data: string): readonly number[] {
  const ids = defaultControllerIds();
  const isFromEarlierBuild =
    hasControllers(data) && ids.every((id) => findDatabase(data, id) === null);
  return isFromEarlierBuild ? FORMER_DEFAULT_IDS : ids;
}

/** Whether controllers have run in the data folder. Their IDs can no longer change then. */
export function hasControllers(data: string): boolean {
  return [singleFolder(data), processesFolder(data)].some(existsSync);
}

/** Sets the voters of a new cluster. */
export function writeControllerIds(data: string, ids: readonly number[]): void {
  writePrivateFile(join(data, FILE), `${ids.join()}\n`);
}

// The node ids of the controllers of a data folder. The names of their databases derive from them.

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ID_LIST, parseControllerIds } from "../../../workers/bindings/placement.ts";
import { writePrivateFile } from "../secrets/private-files.ts";
import { readMetaProperties } from "./meta-properties.ts";
import { isMetadataDirectory } from "./metadata-directory.ts";

export const DEFAULT_CONTROLLER_IDS: readonly number[] = [1, 2, 3];

/** Exists only for other ids than the default ones. */
const FILE = "controller-ids";

/** Ascending. A metadata directory has one controller. Throws if a file is damaged. */
export function controllerIdsOf(data: string): readonly number[] {
  const meta = isMetadataDirectory(data) ? readMetaProperties(data) : null;
  if (meta !== null) return [meta.nodeId];
  const path = join(data, FILE);
  if (!existsSync(path)) return DEFAULT_CONTROLLER_IDS;
  const ids = parseControllerIds(readFileSync(path, "utf8"));
  if (ids === null) throw new Error(`${path} is damaged. Expected ${ID_LIST}.`);
  return ids.sort((a, b) => a - b);
}

/** Sets the voters of a new cluster. */
export function writeControllerIds(data: string, ids: readonly number[]): void {
  const path = join(data, FILE);
  if (ids.join() === DEFAULT_CONTROLLER_IDS.join()) rmSync(path, { force: true });
  else writePrivateFile(path, `${ids.join()}\n`);
}

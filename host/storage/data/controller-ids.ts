// The node ids of the controllers of a data folder. The names of their databases derive from them.

import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ID_LIST, parseControllerIds } from "../../../workers/bindings/placement.ts";
import { writeDurableFile, writePrivateFile } from "../secrets/private-files.ts";
import { readMetaProperties } from "./meta-properties.ts";
import { isMetadataDirectory } from "./metadata-directory.ts";

export const DEFAULT_CONTROLLER_IDS: readonly number[] = [1, 2, 3];

/** The first voters. Exists only for other ids than the default ones. */
const FILE = "controller-ids";
/** The present controllers as `id:slot`. Exists only after one was created or deleted. */
const SLOTS_FILE = "controller-slots";

/** By controller id, the distance of its ports from the first ones. */
export type Slots = ReadonlyMap<number, number>;

/** Ascending. A metadata directory has one controller. Throws if a file is damaged. */
export function controllerIdsOf(data: string): readonly number[] {
  const meta = isMetadataDirectory(data) ? readMetaProperties(data) : null;
  return meta === null ? [...slotsOf(data).keys()] : [meta.nodeId];
}

/** The ids with which the cluster was created, ascending. */
export function firstIdsOf(data: string): readonly number[] {
  const path = join(data, FILE);
  if (!existsSync(path)) return DEFAULT_CONTROLLER_IDS;
  const ids = parseControllerIds(readFileSync(path, "utf8"));
  if (ids === null) throw new Error(`${path} is damaged. Expected ${ID_LIST}.`);
  return ids.sort((a, b) => a - b);
}

/** The controllers that have storage in the folder, by ascending id. Only their log says which of them are voters. */
export function slotsOf(data: string): Slots {
  const path = join(data, SLOTS_FILE);
  if (!existsSync(path)) return new Map(firstIdsOf(data).map((id, slot) => [id, slot]));
  const text = readFileSync(path, "utf8").trim();
  if (!/^\d+:\d(,\d+:\d)*$/.test(text))
    throw new Error(
      `${path} is damaged. Expected the id and the slot of each controller, such as 2:1,3:2,4:3.`,
    );
  const pairs = text.split(",").map((pair) => pair.split(":").map(Number) as [number, number]);
  return new Map(pairs.sort(([a], [b]) => a - b));
}

export function writeSlots(data: string, slots: Slots): void {
  writeDurableFile(join(data, SLOTS_FILE), `${[...slots].map((pair) => pair.join(":")).join()}\n`);
}

/** Sets the first voters of a new cluster. */
export function writeControllerIds(data: string, ids: readonly number[]): void {
  const path = join(data, FILE);
  rmSync(join(data, SLOTS_FILE), { force: true });
  if (ids.join() === DEFAULT_CONTROLLER_IDS.join()) rmSync(path, { force: true });
  else writePrivateFile(path, `${ids.join()}\n`);
}

// Writes the file `protection` of a data folder again if it was lost (`start-properties.ts`).
// Without it, the HTTP API would be open, whatever the log keeps.

import { existsSync } from "node:fs";
import { valuesToKeep } from "../../src/controller/config/kept-properties.ts";
import { compareEnds } from "../../src/raft/storage/raft-log.ts";
import { AUTHENTICATION_REQUIRED } from "../../workers/gateway/auth/access.ts";
import { replay } from "../restore/replay.ts";
import { hasAdministrator } from "../restore/source-access.ts";
import { readDataFolder } from "../restore/sources/data-folder.ts";
import { Workspace } from "../restore/sources/workspace.ts";
import { controllerIdsOf, hasControllers } from "../storage/data/controller-ids.ts";
import { keepInFolder, keptInFolder } from "../storage/data/start-properties.ts";
import { launchedDirectory } from "../storage/databases/controller-databases.ts";
import { readKafkaProperties } from "../storage/text-files.ts";

/** The folder must be locked. Throws if its newest log cannot be read. */
export function restoreProtection(data: string): void {
  if (!hasControllers(data) || keptInFolder(data) !== undefined) return;
  // With --processes the log keeps nothing, but each controller has the file of its last start.
  const file = controllerIdsOf(data)
    .map((id) => `${launchedDirectory(data, id)}.properties`)
    .find(existsSync);
  const values = file ? Object.fromEntries(readKafkaProperties(file)) : keptInLog(data);
  if (values !== null) keepInFolder(data, values);
}

function keptInLog(data: string) {
  using workspace = new Workspace();
  const [newest] = readDataFolder(data, workspace).copies.sort((a, b) => compareEnds(b.end, a.end));
  if (newest === undefined) return null;
  const { view } = replay(newest, workspace);
  // The log does not say whether tokens were required. We assume it if the administrator has one.
  const required = hasAdministrator(view) && { [AUTHENTICATION_REQUIRED]: "true" };
  return { ...valuesToKeep(view.keptProperties().values), ...required };
}

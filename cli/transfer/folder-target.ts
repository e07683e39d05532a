// Writes the databases of all controllers into a data folder, for `quorate start`.

import { existsSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { assert } from "../../src/base/assert.ts";
import { tokenText } from "../../src/controller/api/access-token-text.ts";
import type { FormatDocument } from "../../src/controller/api/format-document.ts";
import { sqlStores } from "../../src/controller/node-stores.ts";
import { DEFAULT_ADMIN_PRINCIPAL } from "../../src/controller/quorum/administrator.ts";
import { MAX_SOURCE_EPOCH, takeoverEpoch } from "../../src/controller/restore/takeover.ts";
import { SnapshotUpload } from "../../src/controller/snapshot-upload.ts";
import { MAX_CONTROLLERS } from "../../workers/bindings/placement.ts";
import { AUTHENTICATION_REQUIRED } from "../../workers/gateway/auth/access.ts";
import { firstAccessToken } from "../../workers/gateway/auth/bootstrap.ts";
import { restoredDocument } from "../../workers/gateway/backup/restore-cluster.ts";
import {
  controllerIdsOf,
  DEFAULT_CONTROLLER_IDS,
  writeControllerIds,
} from "../data/controller-ids.ts";
import { writeCreatedPort } from "../data/created-port.ts";
import { lockDataFolder } from "../data/data-lock.ts";
import { NodeSql } from "../data/node-sql.ts";
import { recordedProtection, recordProtection } from "../data/start-properties.ts";
import { databaseOf, processesFolder, singleFolder } from "../hosts/controller-databases.ts";
import { createPrivateFolder, makePrivate } from "../secrets/private-files.ts";
import { newSecret } from "../secrets/secret-sources.ts";
import type { FirstSnapshot } from "./first-snapshot.ts";
import type { Source } from "./source.ts";
import { fileParts } from "./sources/batch-file.ts";
import { readDataFolder } from "./sources/data-folder.ts";
import type { Workspace } from "./sources/workspace.ts";
import { endpointsFor, firstPort, freeIds, type Target, type TargetOptions } from "./target.ts";

export interface FolderOptions extends TargetOptions {
  readonly data: string;
  /** The node ids of the new controllers, ascending. */
  readonly controllerIds?: readonly number[] | undefined;
  /** Allows a folder that has a cluster. */
  readonly replace?: boolean | undefined;
}

const AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

/** Throws if the quorum of the folder runs, or if the folder has a cluster that may not be replaced. */
export function folderTarget(source: Source, options: FolderOptions, workspace: Workspace): Target {
  const { data, replace = false } = options;
  const { clusterId, snapshot } = source;
  const { copies, errors } = readDataFolder(data, workspace);
  if (copies.length + errors.length > 0 && !replace) {
    throw new Error(
      `${data} has a cluster. Use --replace to replace all its controllers, or --data for another folder.`,
    );
  }
  const controllers = endpointsFor(idsFor(source, options), source, options);
  const epochs = copies.map((copy) => copy.highestEpoch).filter((one) => one <= MAX_SOURCE_EPOCH);
  const endOffset = Math.max(...copies.map(({ end }) => end.endOffset));
  const replaced =
    copies[0] && `, in place of cluster ${copies[0].clusterId} with end offset ${endOffset}`;
  const isNewer = copies[0]?.clusterId === clusterId && endOffset > snapshot.id.endOffset;
  const loss = isNewer
    ? `. Its ${endOffset - snapshot.id.endOffset} further records will be lost`
    : "";
  return {
    description: `data folder ${data}${replaced ?? ""}${loss}`,
    controllers,
    async write() {
      const { document, epoch, accessToken } = await newRestore(source, controllers, epochs);
      install(source, document, options);
      const message = `Wrote all controllers with epoch ${epoch}. Start them: quorate start --data ${data}`;
      return { message, accessToken };
    },
  };
}

/** The document of new controllers, with a new token of the administrator. Their epoch is also above `replacedEpochs`. */
export async function newRestore(
  { clusterId, snapshot, highestEpoch }: Source,
  controllers: Target["controllers"],
  replacedEpochs: readonly number[] = [],
): Promise<{ document: FormatDocument; epoch: number; accessToken: string }> {
  const timestampMs = Date.now();
  const epoch = takeoverEpoch(Math.max(highestEpoch, ...replacedEpochs), timestampMs);
  const restore = { restoreId: snapshot.sha256, snapshotId: snapshot.id, epoch, timestampMs };
  const { token, first } = await firstAccessToken(newSecret(), clusterId, DEFAULT_ADMIN_PRINCIPAL);
  const document = restoredDocument({ clusterId, controllers, accessToken: first, restore });
  return { document, epoch, accessToken: tokenText(token) };
}

/** By default the ids of the former controllers, unless they were too few to survive a failure. */
function idsFor(source: Source, { controllerIds, controllers }: FolderOptions): readonly number[] {
  const given = controllerIds ?? controllers?.map(({ id }) => id);
  if (given !== undefined && given.length > MAX_CONTROLLERS)
    throw new Error(`A data folder has at most ${MAX_CONTROLLERS} controllers.`);
  const former = source.controllers.map(({ id }) => id);
  const isKept = former.length >= DEFAULT_CONTROLLER_IDS.length && former.length <= MAX_CONTROLLERS;
  return given ?? freeIds(isKept ? former : DEFAULT_CONTROLLER_IDS, source);
}

/** One rename puts all new databases in place, so no start finds old and new voters together. */
function install(source: Source, document: FormatDocument, options: FolderOptions): void {
  const { data } = options;
  const unlock = lockDataFolder(data, "Stop the quorum first.");
  const staging = join(data, "restoring");
  const ids = document.controllers.map(({ id }) => id);
  try {
    rmSync(staging, { recursive: true, force: true });
    for (const id of ids) writeDatabase(databaseOf(staging, id), source.snapshot, document);
    makePrivate(staging);
    setAside(data);
    writeControllerIds(data, ids);
    writeCreatedPort(data, firstPort(source, options));
    recordProtection(data, {
      ...(source.hasAcls && { "authorizer.class.name": AUTHORIZER }),
      ...(source.isAuthenticationRequired && { [AUTHENTICATION_REQUIRED]: "true" }),
      ...recordedProtection(data),
    });
    renameSync(staging, singleFolder(data));
  } finally {
    rmSync(staging, { recursive: true, force: true });
    unlock();
  }
}

/** Moves the former databases to a data folder below `replaced`. */
function setAside(data: string): void {
  const layouts = [singleFolder, processesFolder].filter((folderOf) => existsSync(folderOf(data)));
  if (layouts.length === 0) return;
  createPrivateFolder(join(data, "replaced"));
  const time = new Date().toISOString().replaceAll(/[-:]|\..*/g, "");
  const folder = mkdtempSync(join(data, "replaced", `${time}-`));
  writeControllerIds(folder, controllerIdsOf(data));
  for (const folderOf of layouts) renameSync(folderOf(data), folderOf(folder));
}

/** Creates the database of a controller whose log starts at the snapshot. */
export function writeDatabase(
  path: string,
  snapshot: FirstSnapshot,
  document: FormatDocument,
): void {
  createPrivateFolder(dirname(path));
  const sql = new NodeSql(path);
  const file = { restoreId: snapshot.sha256, snapshotId: snapshot.id };
  try {
    sql.transactionSync(() => {
      const stores = sqlStores(sql);
      const upload = new SnapshotUpload(stores);
      for (const part of fileParts(snapshot.path)) {
        const reply = upload.append({ ...file, ...part }, Date.now());
        if (reply.kind === "refused") throw new Error(reply.message);
      }
      const problem = upload.end(document, true);
      assert(problem === null, `Cannot write ${path}: ${problem}`);
      stores.formats.save(document);
    });
  } finally {
    sql.close();
  }
}

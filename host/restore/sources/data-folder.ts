// Reads the databases in a data folder, or in the metadata directory of one controller. Changes
// nothing in it.

import { existsSync } from "node:fs";
import { dirname } from "node:path";
import type { Sql } from "../../../src/base/sql.ts";
import { hasAuthorizer, valuesToKeep } from "../../../src/controller/config/kept-properties.ts";
import { bootstrapEndpointsOf } from "../../../src/controller/quorum/hosted-quorum.ts";
import { UnsupportedStorageError } from "../../../src/controller/storage/format-store.ts";
import { sqlSourceStores } from "../../../src/controller/storage/node-stores.ts";
import { type Batch, readBatches } from "../../../src/protocol/record-batch.ts";
import type { RaftLog } from "../../../src/raft/storage/raft-log.ts";
import type { Snapshot } from "../../../src/raft/storage/snapshot-store.ts";
import { Snapshots } from "../../../src/raft/storage/snapshots.ts";
import { AUTHENTICATION_REQUIRED } from "../../../workers/gateway/auth/access.ts";
import { controllerIdsOf } from "../../storage/data/controller-ids.ts";
import { isHostRunning } from "../../storage/data/data-lock.ts";
import { keptInFolder } from "../../storage/data/start-properties.ts";
import {
  databasePaths,
  findDatabase,
  incompletenessOf,
} from "../../storage/databases/controller-databases.ts";
import { databaseIn, lossOf, quarantinedDatabases } from "../../storage/databases/quarantine.ts";
import type { MetadataCopy } from "./metadata-copy.ts";
import type { Workspace } from "./workspace.ts";

const READ_BYTES = 1024 * 1024;

/**
 * Returns a copy for each formatted controller, and an error message for each damaged or unreadable
 * database. If a controller is still recovering, its quarantined databases are read too.
 *
 * Throws for an unsupported storage version. Such a database is intact and may have the newest
 * records, so it must not be skipped.
 */
export function readDataFolder(
  data: string,
  workspace: Workspace,
): { readonly copies: MetadataCopy[]; readonly errors: string[] } {
  const isRunning = isHostRunning(data);
  const intact: MetadataCopy[] = [];
  const damaged: MetadataCopy[] = [];
  const errors: string[] = [];
  const read = (id: number, step: () => void): void => {
    try {
      step();
    } catch (error) {
      const message = `Cannot read controller ${id} in ${data}: ${(error as Error).message}`;
      if (error instanceof UnsupportedStorageError) throw new Error(message);
      errors.push(message);
    }
  };
  const open = (id: number, path: string | null, isInUse = false): MetadataCopy[] => {
    const copy = path === null ? null : copyOf(workspace.openDatabase(path, { isInUse }), data, id);
    return copy === null ? [] : [{ ...copy, isRunning }];
  };
  for (const id of controllerIdsOf(data)) {
    read(id, () => {
      const reason = incompletenessOf(data, id);
      if (reason === null) {
        intact.push(...open(id, findDatabase(data, id), isRunning));
        return;
      }
      errors.push(`Controller ${id} in ${data} is damaged, and may lack changes: ${reason}.`);
      for (const path of damagedDatabases(data, id)) {
        // Clear `node`, so that a damaged copy does not count towards the majority of voters read.
        const marked = (copy: MetadataCopy) => ({ ...copy, node: null, path: dirname(path) });
        read(id, () => damaged.push(...open(id, path).map(marked)));
      }
    });
  }
  return { copies: [...intact, ...damaged], errors };
}

/**
 * Reads a quarantined database, or returns null if `folder` has none. It does not count as a voter.
 */
export function readQuarantined(folder: string, workspace: Workspace): MetadataCopy | null {
  const database = databaseIn(folder);
  return database === null ? null : copyOf(workspace.openDatabase(database), folder, null);
}

function damagedDatabases(data: string, id: number): string[] {
  const paths = databasePaths(data, id);
  const isRecovering = paths.some((path) => lossOf(path) !== null);
  const quarantined = isRecovering ? paths.flatMap((path) => quarantinedDatabases(path, id)) : [];
  return [...paths, ...quarantined].filter(existsSync);
}

function copyOf(sql: Sql, path: string, id: number | null): MetadataCopy | null {
  const stores = sqlSourceStores(sql);
  const { formats, log, elections } = stores;
  const document = formats.load();
  const node =
    id === null ? null : (document?.node ?? document?.controllers.find((one) => one.id === id));
  if (document === null || node === undefined) return null;
  const snapshots = new Snapshots(stores.snapshots);
  const from = (start: Snapshot | null) => ({
    snapshot: start && { id: start, batches: () => snapshots.batches(start) },
    batches: () => batchesFrom(log, start?.endOffset ?? 0),
  });
  const election = elections.load();
  const kept = keptInFolder(path);
  const copy: MetadataCopy = {
    kind: "quorate",
    path,
    clusterId: document.clusterId,
    // A voter that is refetching its log lacks records that it acknowledged, so it does not count.
    node: election?.floor ? null : node,
    end: { endOffset: log.endOffset, epoch: log.lastEpoch },
    committedEndOffset: log.committedEndOffset,
    highestEpoch: Math.max(elections.leaderEpoch(), log.lastEpoch),
    ...from(snapshots.latest),
    whole: () => ({ ...copy, ...from(log.startOffset === 0 ? null : (snapshots.live[0] ?? null)) }),
    election,
    excludesFormerVoters: document.restore?.excludesFormerVoters === true,
    bootstrapServers: bootstrapEndpointsOf(document),
    isAuthenticationRequired: kept && AUTHENTICATION_REQUIRED in kept,
    hasAuthorizer: kept && hasAuthorizer(kept),
    properties: valuesToKeep(kept ?? {}),
  };
  return copy;
}

function* batchesFrom(log: RaftLog, startOffset: number): Generator<Batch> {
  for (let offset = startOffset; offset < log.endOffset;) {
    const batches = [...readBatches(log.read(offset, READ_BYTES, log.endOffset))];
    yield* batches;
    offset = (batches.at(-1)?.lastOffset ?? log.endOffset) + 1;
  }
}

// Reads the databases in the data folder of a stopped Quorate quorum. Changes nothing in it.

import type { Sql } from "../../../src/base/sql.ts";
import { sqlSourceStores } from "../../../src/controller/node-stores.ts";
import { type Batch, readBatches } from "../../../src/protocol/record-batch.ts";
import type { RaftLog } from "../../../src/raft/storage/raft-log.ts";
import { Snapshots } from "../../../src/raft/storage/snapshots.ts";
import { AUTHENTICATION_REQUIRED } from "../../../workers/gateway/auth/access.ts";
import { requireStopped } from "../../data/data-lock.ts";
import { recordedProtection } from "../../data/start-properties.ts";
import { CONTROLLER_IDS, findDatabase } from "../../hosts/controller-databases.ts";
import type { MetadataCopy } from "./metadata-copy.ts";
import type { Workspace } from "./workspace.ts";

const READ_BYTES = 1024 * 1024;

/** The copies of the formatted controllers, and an error for each database that cannot be opened. Throws if the quorum runs. */
export function readDataFolder(
  data: string,
  workspace: Workspace,
): { readonly copies: MetadataCopy[]; readonly errors: string[] } {
  requireStopped(data);
  const copies: MetadataCopy[] = [];
  const errors: string[] = [];
  for (const id of CONTROLLER_IDS) {
    const path = findDatabase(data, id);
    try {
      const copy = path === null ? null : copyOf(workspace.openDatabase(path), data, id);
      if (copy !== null) copies.push(copy);
    } catch (error) {
      errors.push(`Cannot read controller ${id} in ${data}: ${(error as Error).message}`);
    }
  }
  return { copies, errors };
}

function copyOf(sql: Sql, path: string, id: number): MetadataCopy | null {
  const stores = sqlSourceStores(sql);
  const { formats, log, elections } = stores;
  const document = formats.load();
  const node = document?.controllers.find((controller) => controller.id === id);
  if (document === null || node === undefined) return null;
  const snapshots = new Snapshots(stores.snapshots);
  const { latest } = snapshots;
  return {
    kind: "quorate",
    path,
    clusterId: document.clusterId,
    node,
    end: { endOffset: log.endOffset, epoch: log.lastEpoch },
    highestEpoch: Math.max(elections.leaderEpoch(), log.lastEpoch),
    snapshot: latest === null ? null : { id: latest, batches: () => snapshots.batches(latest) },
    batches: () => batchesFrom(log, latest?.endOffset ?? 0),
    isAuthenticationRequired: AUTHENTICATION_REQUIRED in recordedProtection(path),
  };
}

function* batchesFrom(log: RaftLog, startOffset: number): Generator<Batch> {
  for (let offset = startOffset; offset < log.endOffset; ) {
    const batches = [...readBatches(log.read(offset, READ_BYTES, log.endOffset))];
    yield* batches;
    offset = (batches.at(-1)?.lastOffset ?? log.endOffset) + 1;
  }
}

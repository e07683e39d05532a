// `quorate repair-epoch`: lowers the epochs of all controllers in a data folder.

import { controllerIdsOf } from "../host/storage/data/controller-ids.ts";
import { killLeftProcesses, lockDataFolder } from "../host/storage/data/data-lock.ts";
import { NodeSql } from "../host/storage/data/node-sql.ts";
import { findDatabase, incompletenessOf } from "../host/workerd/controller-databases.ts";
import { sqlSourceStores } from "../src/controller/node-stores.ts";
import {
  canLowerEpochs,
  lowerEpochs,
  loweredEpoch,
  storedEpochs,
} from "../src/raft/storage/epoch-repair.ts";

const BROKER_ADVICE =
  "Brokers store the epoch too. Stop each broker and delete its folder __cluster_metadata-0, then start the quorum and the brokers.";

/** Returns the lines to print. Throws, before any change, if the quorum runs or a database is missing or damaged. */
export async function repairEpoch(data: string): Promise<string[]> {
  const ids = controllerIdsOf(data);
  const paths = ids.map((id) => {
    const path = findDatabase(data, id);
    if (path !== null) return path;
    throw new Error(
      `${data} has no database of controller ${id}. Use --data for the data folder of the quorum.`,
    );
  });
  const unlock = lockDataFolder(data, "Stop the quorum first.");
  const databases: NodeSql[] = [];
  try {
    await killLeftProcesses(data);
    for (const id of ids) {
      const reason = incompletenessOf(data, id);
      if (reason === null) continue;
      throw new Error(
        `The storage of controller ${id} is damaged: ${reason}. Start the quorum first, so that it recovers. Nothing was changed.`,
      );
    }
    for (const path of paths) databases.push(new NodeSql(path));
    return repair(databases, ids);
  } finally {
    for (const sql of databases) sql.close();
    unlock();
  }
}

function repair(databases: readonly NodeSql[], ids: readonly number[]): string[] {
  // Closing a database rolls its transaction back, and with it the upgrade of an earlier layout.
  for (const sql of databases) sql.exec("BEGIN");
  forEach(databases, ids, sqlSourceStores);
  const epochs = databases.map(storedEpochs);
  const highest = epochs.flat().reduce((a, b) => Math.max(a, b), 0);
  if (loweredEpoch(highest) === highest)
    return [`Epoch ${highest} leaves room for elections. Nothing was changed.`];
  if (!epochs.every(canLowerEpochs)) {
    throw new Error(
      `Cannot lower epoch ${highest}: the log already uses the lower epochs. Nothing was changed.`,
    );
  }
  forEach(databases, ids, lowerEpochs);
  for (const sql of databases) sql.exec("COMMIT");
  return [`Lowered the epoch from ${highest} to ${loweredEpoch(highest)}.`, BROKER_ADVICE];
}

function forEach(
  databases: readonly NodeSql[],
  ids: readonly number[],
  step: (sql: NodeSql) => unknown,
): void {
  for (const [i, sql] of databases.entries()) {
    try {
      step(sql);
    } catch (cause) {
      throw new Error(
        `Cannot repair controller ${ids[i]}. ${(cause as Error).message}. Nothing was changed.`,
        { cause },
      );
    }
  }
}

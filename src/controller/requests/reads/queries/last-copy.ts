/**
 * Finds the log record at which a partition lost its last copy, because every replica is now on a
 * new disk. The record itself only lists directory IDs, so we compare it with the state before it.
 */

import { NO_LEADER } from "../../../../state/model/metadata-view.ts";
import { isEmptied } from "../../../../state/model/survivors.ts";
import { historyAfter } from "../../../../state/partitions/replica-history.ts";
import type { LogRecordJson } from "../../../call-data/log-record.ts";
import { dataOf, type StateAroundBatch } from "./log-filter.ts";

/**
 * Whether `record` puts the last surviving replica on a new disk. False if the earlier state is
 * pruned.
 */
export function emptiesLastReplica(record: LogRecordJson, state: () => StateAroundBatch): boolean {
  if (record.type !== "PARTITION_CHANGE_RECORD") return false;
  const { topicId, partitionId, directories, replicas } = dataOf(record);
  if (directories === undefined || replicas !== undefined) return false;
  const view = state().before();
  if (view.offset >= record.offset) return false;
  const before = view.partition(String(topicId), Number(partitionId));
  if (before === null) return false;
  // Ignore the leader. The same record may elect the replica, and `historyAfter` no longer counts
  // an elected replica as emptied.
  const assigned = { ...before, directories: directories as string[], leader: NO_LEADER };
  const after = { ...assigned, history: historyAfter(before, assigned, (id) => view.broker(id)) };
  const survivors = before.replicas.filter((id) => !isEmptied(before, id));
  return survivors.length > 0 && after.replicas.every((id) => isEmptied(after, id));
}

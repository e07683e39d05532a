/**
 * Recognizes the record after which no replica of a partition has its former disk. The record
 * itself has only directory ids.
 */

import { NO_LEADER } from "../../../state/model/metadata-view.ts";
import { isEmptied } from "../../../state/model/survivors.ts";
import { historyAfter } from "../../../state/partitions/replica-history.ts";
import type { LogRecordJson } from "../../call-data/log-record.ts";
import { dataOf, type StateAroundBatch } from "./log-filter.ts";

/**
 * Reads the state only for an assignment of directories. False once the state before the batch is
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
  // The same record can elect the emptied replica, which then no longer counts as emptied.
  const assigned = { ...before, directories: directories as string[], leader: NO_LEADER };
  const after = { ...assigned, history: historyAfter(before, assigned, (id) => view.broker(id)) };
  const survivors = before.replicas.filter((id) => !isEmptied(before, id));
  return survivors.length > 0 && after.replicas.every((id) => isEmptied(after, id));
}

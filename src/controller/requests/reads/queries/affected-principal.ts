/** Finds whose token or ACL a record of the log changes, and which ACL it removes. */

import type { Uuid } from "../../../../base/uuid.ts";
import type { AclState } from "../../../../state/model/metadata-view.ts";
import type { LogRecordJson } from "../../../call-data/log-record.ts";
import { dataOf, type StateAroundBatch } from "./log-filter.ts";

/**
 * The owner of a token, or the principal of a new ACL. A removal contains only an ID, so we look
 * that up in the state before its batch. Undefined for other records, and if that state is pruned.
 */
export function affectedPrincipal(
  record: LogRecordJson,
  state: () => StateAroundBatch,
): string | undefined {
  const data = dataOf(record);
  switch (record.type) {
    case "ACCESS_TOKEN_RECORD":
    case "ACCESS_CONTROL_ENTRY_RECORD":
      return String(data.principal);
    case "DELEGATION_TOKEN_RECORD":
      return String(data.owner);
    case "REMOVE_ACCESS_TOKEN_RECORD":
      return state().before().accessToken(String(data.tokenId))?.principal;
    case "REMOVE_DELEGATION_TOKEN_RECORD":
      return state().before().delegationToken(String(data.tokenId))?.owner;
    default:
      return undefined;
  }
}

/** Undefined for other records, and if the state before the batch is pruned. */
export function removedAcl(
  record: LogRecordJson,
  state: () => StateAroundBatch,
): AclState | undefined {
  if (record.type !== "REMOVE_ACCESS_CONTROL_ENTRY_RECORD") return undefined;
  return (
    state()
      .before()
      .acl(dataOf(record).id as Uuid) ?? undefined
  );
}

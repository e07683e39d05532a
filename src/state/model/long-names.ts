/**
 * Limits the length of names in new ACLs, configs, credentials and quotas. Kafka has no such limit.
 * We need it because these names become part of row keys, and we size each step of work on the
 * table by its number of rows.
 */

import { encodeUtf8 } from "../../base/byte-writer.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";

export const MAX_NAME_BYTES = 1024;
export const NAME_TOO_LONG = `The name of a resource, config, principal, host or client can have at most ${MAX_NAME_BYTES} bytes.`;

/** True when the name is too long for the key of a new row. */
export function isLongName(name: string): boolean {
  return encodeUtf8(name).length > MAX_NAME_BYTES;
}

/**
 * Whether the record stores a name above the limit. A deletion never does, so imported entries with
 * long names can still be deleted.
 */
export function hasLongName(record: NewRecord): boolean {
  return namesOf(record).some((name) => isLongName(name ?? ""));
}

function namesOf({ type, data }: NewRecord): readonly (string | null | undefined)[] {
  switch (type) {
    case "accessControlEntry":
      return [data.resourceName, data.principal, data.host];
    case "userScramCredential":
      return [data.name];
    case "clientQuota":
      return data.remove === true ? [] : (data.entity ?? []).map(({ entityName }) => entityName);
    case "delegationToken":
      return [data.owner, data.requester];
    default:
      return [];
  }
}

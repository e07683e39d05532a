// Reads a controller's copy of its cluster's record, and notes in it what the cluster keeps.

import { ADMIN_PRINCIPAL } from "../../src/controller/config/administrator.ts";
import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import { AUTHORIZER, SUPER_USERS } from "../../src/controller/config/kept-properties.ts";
import { type ClusterRecord, RECORD_KEY } from "../bindings/cluster-record.ts";
import type { Env } from "../bindings/env.ts";
import { keepNamed, keepNewer, keptProperties, notesOf } from "../bindings/kept-values.ts";

/** Release 40df7dbd stores only this about its deployment's properties. */
const HAD_AUTHORIZER = "had-authorizer";

/** Pass `env` to note the values that the deployment names. */
export function loadRecord({ kv }: DurableObjectStorage, env?: Env): ClusterRecord | undefined {
  const stored = kv.get<ClusterRecord>(RECORD_KEY);
  if (stored === undefined) return undefined;
  const hadAuthorizer = kv.get(HAD_AUTHORIZER) !== undefined;
  const migrated = hadAuthorizer ? withAuthorizer(stored) : stored;
  const record = env === undefined ? migrated : keepNamed(migrated, env, Date.now());
  try {
    if (record !== stored) kv.put(RECORD_KEY, record);
    if (hadAuthorizer) kv.delete(HAD_AUTHORIZER);
  } catch {
    // The database is full. The controller must still start, because it repairs that.
  }
  return record;
}

/**
 * The former super users are unknown, so only the administrator remains. The notes are only just
 * newer than ours, and therefore lose against whatever a deployment has named since.
 */
function withAuthorizer(record: ClusterRecord): ClusterRecord {
  const values = {
    [AUTHORIZER]: STANDARD_AUTHORIZER,
    ...(!(SUPER_USERS in keptProperties(record)) && { [SUPER_USERS]: ADMIN_PRINCIPAL }),
  };
  return keepNewer(record, notesOf(record, Object.entries(values), 0));
}

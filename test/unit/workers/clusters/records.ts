/** Builds the records of clusters as the registry does. */

import type {
  ClusterRecord,
  ClusterSettings,
} from "../../../../workers/bindings/cluster-record.ts";
import { decideChange } from "../../../../workers/gateway/registry/decide-change.ts";

/** A cluster that was registered at the time 1000, with the key `key_<name>`. */
export function registered(name: string, settings: ClusterSettings = {}): ClusterRecord {
  const scope = { env: { CONTROLLER_IDS: "1,2,3" }, name, nowMs: 1000, newKey: `key_${name}` };
  const decided = decideChange(null, { kind: "register", settings }, scope);
  if ("status" in decided) throw new Error(decided.message);
  return decided;
}

// The record of its cluster that a Durable Object stores, so that it starts without the registry.

import { clusterEnv } from "../bindings/cluster-env.ts";
import { type ClusterRecord, RECORD_KEY } from "../bindings/cluster-record.ts";
import { clusterKeyOfName, controllerIdOfName } from "../bindings/controller-stub.ts";
import type { Env } from "../bindings/env.ts";
import { isCloudflare } from "../bindings/host.ts";
import { forgetHostFaults } from "../bindings/host-faults.ts";
import { EXPECTED_RESTART } from "../bindings/lifecycle.ts";

/**
 * The bindings of the object's controller. Null if it must not run: its cluster is deleted, or the
 * registry has not created it.
 */
export function objectEnv(ctx: DurableObjectState, env: Env): Env | null {
  // Local hosts have one cluster, and their runtime must be the first to read a database that may
  // be damaged.
  if (!isCloudflare(env)) return env;
  const record = ctx.storage.kv.get<ClusterRecord>(RECORD_KEY);
  return record?.state === "active" ? clusterEnv(env, record) : null;
}

/**
 * Stores a newer record, or deletes the storage for a purged one. Aborts a controller that
 * `hasStarted` with other properties or must stop, so the sender has to repeat the call.
 */
export async function storeRecord(
  ctx: DurableObjectState,
  record: ClusterRecord,
  hasStarted: boolean,
): Promise<void> {
  const { storage, id } = ctx;
  if (record.key !== clusterKeyOfName(id.name))
    throw new Error("Cannot store the record: it is of another cluster");
  const stored = storage.kv.get<ClusterRecord>(RECORD_KEY);
  if (stored !== undefined && stored.version >= record.version) return;
  const isSame = JSON.stringify(stored?.properties ?? {}) === JSON.stringify(record.properties);
  await ctx.blockConcurrencyWhile(async () => {
    if (record.state === "purged") await storage.deleteAll();
    else storage.kv.put(RECORD_KEY, record);
    if (!hasStarted || (isSame && record.state === "active")) return;
    await storage.sync();
    forgetHostFaults(controllerIdOfName(id.name), record.key);
    ctx.abort(`${EXPECTED_RESTART}: cluster ${record.name} was changed or deleted`);
  });
}

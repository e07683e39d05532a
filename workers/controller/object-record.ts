// Each Durable Object keeps a copy of its cluster's record from the registry. It can therefore
// start with the right settings even while the registry is down.

import { STANDARD_AUTHORIZER } from "../../src/controller/config/controller-config.ts";
import { AUTHORIZER } from "../../src/controller/config/kept-properties.ts";
import { clusterEnv } from "../bindings/cluster-env.ts";
import { type ClusterRecord, isServing, RECORD_KEY } from "../bindings/cluster-record.ts";
import type { GatewayReply } from "../bindings/controller-rpc.ts";
import { clusterKeyOfName, controllerIdOfName } from "../bindings/controller-stub.ts";
import type { Env } from "../bindings/env.ts";
import { isCloudflare } from "../bindings/host.ts";
import { forgetHostFaults } from "../bindings/host-faults.ts";
import { notesOf, withNotes } from "../bindings/kept-values.ts";
import { EXPECTED_RESTART } from "../bindings/lifecycle.ts";

function loadRecord({ kv }: DurableObjectStorage): ClusterRecord | undefined {
  const record = kv.get<ClusterRecord>(RECORD_KEY);
  // This is all that the first release has stored about its deployment's properties.
  const values = kv.get("had-authorizer") ? { [AUTHORIZER]: STANDARD_AUTHORIZER } : {};
  return record && withNotes(record, notesOf(values, 1));
}

/**
 * Returns the `env` for this object's controller. Returns null if the controller must not run,
 * because its cluster is deleted or has expired, or the registry has never sent it a record.
 */
export function objectEnv(ctx: DurableObjectState, env: Env): Env | null {
  // A local host has only one cluster, so there is no record. Do not even look for one: the
  // database may be damaged, and the controller must be the first to read it so that it reports the
  // damage.
  if (!isCloudflare(env)) return env;
  const record = loadRecord(ctx.storage);
  return record !== undefined && isServing(record, Date.now()) ? clusterEnv(env, record) : null;
}

/**
 * Aborts a started object whose cluster has expired. The registry deletes such a cluster, but its
 * alarm may be lost, and brokers that are connected never make a gateway ask it.
 */
export function stopIfExpired(ctx: DurableObjectState, record: ClusterRecord | null): void {
  if (record !== null && !isServing(record, Date.now())) stop(ctx, record, "has expired");
}

function stop(ctx: DurableObjectState, { key, name }: ClusterRecord, reason: string): void {
  forgetHostFaults(controllerIdOfName(ctx.id.name), key);
  ctx.abort(`${EXPECTED_RESTART}: cluster ${name} ${reason}`);
}

/** The reply to every call while `objectEnv` returns null. */
export function absentReply({ storage }: DurableObjectState): GatewayReply {
  const isDeleted = storage.kv.get(RECORD_KEY) !== undefined;
  return { kind: "not-formatted", isAbsent: true, ...(isDeleted && { isDeleted }) };
}

/**
 * Stores the record if it is newer than ours, or erases the storage if the cluster was purged. If
 * the controller `hasStarted`, and its properties have changed or its cluster is no longer active,
 * this aborts the object. The call then fails, and the registry has to retry it.
 */
export async function storeRecord(
  ctx: DurableObjectState,
  record: ClusterRecord,
  hasStarted: boolean,
): Promise<void> {
  const { storage, id } = ctx;
  if (record.key !== clusterKeyOfName(id.name))
    throw new Error("Cannot store the record: it is of another cluster");
  const stored = loadRecord(storage);
  if (stored !== undefined && stored.version >= record.version) return;
  // An earlier release has noted values here that the registry may have missed.
  const merged = withNotes(record, stored?.kept);
  const textOf = (one: ClusterRecord): string => JSON.stringify([one.properties, one.kept]);
  const isSame = stored !== undefined && textOf(stored) === textOf(merged);
  await ctx.blockConcurrencyWhile(async () => {
    if (record.state === "purged") await storage.deleteAll();
    else storage.kv.put(RECORD_KEY, merged);
    if (!hasStarted || (isSame && record.state === "active")) return;
    await storage.sync();
    stop(ctx, record, "was changed or deleted");
  });
}

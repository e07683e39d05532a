// Sends the requests that create and delete controllers to their objects on Cloudflare.

import { registryOf } from "../../bindings/cluster-env.ts";
import type { ClusterRecord } from "../../bindings/cluster-record.ts";
import { localController } from "../../bindings/controller-stub.ts";
import type { Env } from "../../bindings/env.ts";
import { isCloudflare } from "../../bindings/host.ts";
import type { LifecycleReply, LifecycleRequest } from "../../bindings/lifecycle.ts";
import { newestView } from "../../bindings/voter-view.ts";
import type { ControllerHost } from "../quorum/controller-transport.ts";

/** Undefined on the local hosts, which cannot create controllers. */
export function controllerHostOf(env: Env): ControllerHost | undefined {
  if (!isCloudflare(env)) return undefined;
  return {
    backups: env.BACKUPS,
    backupFolder: backupFolderOf(env),
    create: async (id, document, region) =>
      (await register(env, id, region)) ??
      sendToObject(env, id, { kind: "create", document, region }),
    async delete(id, directoryId) {
      if (directoryId === undefined && !(await mayHaveObject(env, id)))
        return { kind: "deleted", hadStorage: false };
      const reply = await sendToObject(env, id, {
        kind: "delete",
        directoryId,
        view: newestView(env),
      });
      if (reply.kind === "deleted") await unregister(env, id);
      return reply;
    },
    onVotersChanged: () => recordVoters(env),
  };
}

/**
 * Stores the known voters, so that a new isolate does not depend on removed ones. They are a hint,
 * so a failure is ignored.
 */
async function recordVoters(env: Env): Promise<void> {
  const record = env.CLUSTER?.record;
  const voters = newestView(env)?.endpoints;
  if (!record || voters === undefined) return;
  await registryOf(env)
    .change(record.name, { kind: "set-voters", key: record.key, voters })
    .catch(() => undefined);
}

/** The key tells clusters apart that have had the same name. No encoded cluster id has an "@". */
function backupFolderOf(env: Env): string | undefined {
  const record = env.CLUSTER?.record;
  return record ? `${record.name}@${record.key}` : undefined;
}

/**
 * The registry must know each object of a cluster, to change and to purge it. Null unless it
 * refuses.
 */
async function register(
  env: Env,
  id: number,
  region: string | undefined,
): Promise<LifecycleReply | null> {
  const record = env.CLUSTER?.record;
  if (!record) return null;
  const change = { kind: "add-controller", key: record.key, id, region } as const;
  const result = await registryOf(env).change(record.name, change);
  if (!("status" in result)) return null;
  if (result.status === 503) throw new Error(result.message);
  return { kind: "refused", message: result.message };
}

/** A call would create the object, and any broker can register an id. */
async function mayHaveObject(env: Env, id: number): Promise<boolean> {
  const record = env.CLUSTER?.record;
  if (!record || hasId(record, id)) return true;
  const newest = await registryOf(env).find(record.name);
  return newest?.key === record.key && hasId(newest, id);
}

function hasId({ controllerIds, addedIds }: ClusterRecord, id: number): boolean {
  return controllerIds.includes(id) || addedIds.includes(id);
}

/** A voter can be removed while the registry is down. */
async function unregister(env: Env, id: number): Promise<void> {
  const record = env.CLUSTER?.record;
  if (!record) return;
  const change = { kind: "remove-controller", key: record.key, id } as const;
  await registryOf(env)
    .change(record.name, change)
    .catch(() => undefined);
}

async function sendToObject(
  env: Env,
  controllerId: number,
  request: LifecycleRequest,
): Promise<LifecycleReply> {
  const region = request.kind === "create" ? request.region : undefined;
  const send = () => localController(env, controllerId, region).lifecycle(request);
  try {
    return await send();
  } catch {
    // A deletion ends the object with an error. Its next instance confirms it.
    const reply = await send();
    return reply.kind === "deleted" ? { kind: "deleted", hadStorage: true } : reply;
  }
}

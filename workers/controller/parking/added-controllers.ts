// The ids of all controllers that were ever added to the cluster. A sole voter cannot tell from its
// own storage whether that is an older copy from before others were added, so the list is in an
// object of its own.

import { UNFORMATTED_MEMBER } from "../../../src/controller/call-data/controller-facts.ts";
import type { ControllerObjectRpc } from "../../bindings/controller-rpc.ts";
import { controllerStub, namespaceOf, objectName } from "../../bindings/controller-stub.ts";
import type { Env } from "../../bindings/env.ts";
import { controllerIds, stubOptions } from "../../bindings/placement.ts";

const OBJECT_NAME = "added-controllers";
const KEY = "ids";

/** Implements `addedIds` on the storage of the object with the list. */
export function updateAddedIds({ kv }: DurableObjectStorage, newId?: number): readonly number[] {
  const ids = kv.get<readonly number[]>(KEY) ?? [];
  if (newId === undefined || ids.includes(newId)) return ids;
  kv.put(KEY, [...ids, newId]);
  return [...ids, newId];
}

/** Must succeed before the controller is formatted. */
export async function listAsAdded(env: Env, controllerId: number): Promise<void> {
  await listOf(env).addedIds(controllerId);
}

/**
 * The added controllers besides `ownId`, without those that reply that they are deleted or empty.
 * Null without the list.
 */
export async function findAddedControllers(
  env: Env,
  ownId: number,
): Promise<readonly number[] | null> {
  const ids = await listOf(env)
    .addedIds()
    .catch(() => null);
  if (ids === null) return null;
  const find = async (id: number): Promise<number[]> => {
    const status = controllerStub(env, id)?.api({ kind: "status" });
    const reply = await status?.catch(() => null);
    const isEmpty = reply?.kind === "status" && reply.status.role === UNFORMATTED_MEMBER.role;
    return isEmpty || reply?.kind === "not-controller" ? [] : [id];
  };
  return (await Promise.all(ids.filter((id) => id !== ownId).map(find))).flat();
}

/** The object is beside the first controller of the configuration, which never changes. */
export function listOf(env: Env): Pick<ControllerObjectRpc, "addedIds" | "configure"> {
  const [firstId = 0] = controllerIds(env);
  return namespaceOf(env).getByName(objectName(env, OBJECT_NAME), stubOptions(env, firstId));
}

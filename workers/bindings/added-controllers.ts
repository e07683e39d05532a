// Keeps the IDs of all controllers that were ever added to a cluster. A sole voter consults this
// list before it leads. Its storage could be an old copy from before other voters were added, and
// it cannot tell that from the storage itself. The list is therefore kept in a separate Durable
// Object (docs/internals/parking.md).

import { UNFORMATTED_MEMBER } from "../../src/controller/call-data/controller-facts.ts";
import type { ControllerObjectRpc } from "./controller-rpc.ts";
import { controllerStub, namespaceOf, objectName } from "./controller-stub.ts";
import type { Env } from "./env.ts";
import { controllerIds, stubOptions } from "./placement.ts";

const OBJECT_NAME = "added-controllers";
const KEY = "ids";

/** Implements `addedIds` on the storage of the object with the list. */
export function updateAddedIds({ kv }: DurableObjectStorage, newId?: number): readonly number[] {
  const ids = kv.get<readonly number[]>(KEY) ?? [];
  if (newId === undefined || ids.includes(newId)) return ids;
  kv.put(KEY, [...ids, newId]);
  return [...ids, newId];
}

/** Adds a controller to the list. This must succeed before the controller is formatted. */
export async function listAsAdded(env: Env, controllerId: number): Promise<void> {
  await listOf(env).addedIds(controllerId);
}

/**
 * Finds the other controllers that may be voters. It asks each listed controller for its status,
 * and leaves out those that are deleted or unformatted. A controller that does not reply is
 * included. Returns null if the list cannot be read.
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

/** Returns a stub for the list's object, which is placed like the cluster's first initial voter. */
export function listOf(env: Env): Pick<ControllerObjectRpc, "addedIds" | "configure"> {
  const [firstId = 0] = controllerIds(env);
  return namespaceOf(env).getByName(objectName(env, OBJECT_NAME), stubOptions(env, firstId));
}

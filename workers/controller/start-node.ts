// Creates a controller's node on its object's database. It also passes on what the host knows about
// that database, such as damage found before the restart.

import type { ControllerNode, NodeFactory } from "../../src/controller/node/node-event.ts";
import type { NodeOptions } from "../../src/controller/node/part-event.ts";
import { SCOPE } from "../bindings/cluster-record.ts";
import { hostOf, isCloudflare, listenerCheckerOf, localStorageOf } from "../bindings/host.ts";
import { keptByRecord } from "../bindings/kept-values.ts";
import type { ControllerContext } from "./platform/controller-context.ts";
import { durableSql } from "./platform/durable-sql.ts";
import { MAX_DATABASE_BYTES } from "./platform/sql-limits.ts";

/** The node's options that `wireController` supplies. */
type SharedOptions = Pick<
  NodeOptions,
  | "nowMs"
  | "properties"
  | "isolateMemory"
  | "observerChunkBytes"
  | "isStorageComplete"
  | "regionRanks"
>;

/** Throws if the database cannot be used, and then leaves it unchanged. */
export function startNode(
  { ctx, env, controllerId, faults }: ControllerContext,
  createNode: NodeFactory,
  shared: SharedOptions,
): ControllerNode {
  const host = hostOf(env);
  const localStorage = localStorageOf(env);
  const options: NodeOptions = {
    ...shared,
    controllerId,
    seed: crypto.getRandomValues(new Uint8Array(16)),
    secretSeed: crypto.getRandomValues(new Uint8Array(32)),
    document: host.kind === "machine" ? host.document : undefined,
    kept: host.kind === "machine" ? undefined : keptByRecord(env[SCOPE]?.record ?? {}),
    checksListeners: listenerCheckerOf(env) !== undefined,
    faultCounts: faults.counts,
    damage: faults.takeDamage(),
    wasFull: faults.isDiskFull,
    salvaged: localStorage?.salvaged[controllerId],
    lostStorage: localStorage?.lost[controllerId],
  };
  const maxBytes = isCloudflare(env) ? MAX_DATABASE_BYTES : undefined;
  const sql = durableSql(ctx.storage.sql, controllerId, maxBytes);
  return ctx.storage.transactionSync(() => createNode(sql, options));
}

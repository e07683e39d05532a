/**
 * Creates a controller on the disk of a host: on the stores in memory, or on the SQL stores if the
 * disk has a database.
 */

import type { WorkBudget } from "../../../src/base/work-budget.ts";
import type { NodeWithParts } from "../../../src/controller/controller-node.ts";
import type { NodeOptions } from "../../../src/controller/node/part-event.ts";
import { MirroredDatabase, type MirrorOptions } from "../damage/mirrored-database.ts";
import { SavepointDatabase } from "../damage/savepoint-database.ts";
import { Disk } from "../storage/disk.ts";
import { ownedStores } from "../storage/owned-stores.ts";
import type { WriteBehindState } from "../storage/write-behind-state.ts";
import type { ControllerHost } from "./controller-host.ts";
import type { World } from "./world.ts";

/** With these limits every commit writes its rows. */
const NO_BUFFER = { rows: 1, bytes: 1, records: 1 };

export interface CreatedNode {
  readonly node: NodeWithParts;
  /** Only for stores in memory that buffer rows. */
  readonly writeBehind: WriteBehindState | null;
  /** Counts the accesses of the log and the state in the current event. */
  readonly work: WorkBudget;
}

export function emptyDisk({ plan }: World): Disk {
  return new Disk(plan.usesSql === true ? new SavepointDatabase() : null);
}

/** To be called in a transaction. The new instance becomes the owner of the disk. */
export function createNode(
  world: World,
  host: ControllerHost,
  instance: number,
  options: NodeOptions,
): CreatedNode {
  const { disk, build } = host;
  const mirror = mirrorOptions(world, host);
  if (disk.database !== null) {
    const database = new MirroredDatabase(disk, instance, mirror);
    const node = world.parking.wrap(host, new build.QuorumNode(database, options), options);
    return { node, writeBehind: null, work: database.work };
  }
  const { writeBehind: limits } = world.plan;
  const buffering = limits && { code: build.writeBehindCode, limits, count: mirror.count };
  const stores = ownedStores(disk, instance, buffering, mirror);
  const node = new build.QuorumNode(
    {
      formats: () => stores.formats,
      elections: () => stores.elections,
      stores: () => stores,
      discard: mirror.beforeDiscard,
    },
    options,
  );
  stores.writeBehind?.started();
  const { writeBehind, work } = stores;
  return { node: world.parking.wrap(host, node, options), writeBehind, work };
}

export function mirrorOptions(world: World, host: ControllerHost): MirrorOptions {
  return {
    committed: world.checker.committedHistory.batches,
    restoredOffset: world.checker.committedHistory.startOffset,
    count: (what) => world.coverage.count(what),
    open: (sql) => host.build.sqlDatabase(sql, world.plan.writeBehind ?? NO_BUFFER),
    beforeDiscard: (what) => world.damage.beforeDiscard(host, what),
  };
}

/** Undoes the writes of a failed event. */
export function rollBack({ plan, coverage }: World, disk: Disk): void {
  const { state, table } = disk;
  const { lastOffset } = state;
  const { endOffset } = table;
  disk.rollback();
  if (plan.writeBehind === undefined) return;
  if (state.lastOffset < lastOffset) coverage.count("write-behind: rollback of rows");
  if (table.endOffset < endOffset) coverage.count("write-behind: rollback of a flush");
}

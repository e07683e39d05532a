/** One instance of a controller, from its start to its end, with its state in memory. */

import type { WorkBudget } from "../../../src/base/work-budget.ts";
import type { ParkedReplies } from "../../../src/controller/call-data/parked.ts";
import type { NodeWithParts } from "../../../src/controller/controller-node.ts";
import type * as renumbering from "../../../src/controller/migration/restore/renumbering.ts";
import type { NodeEffect, NodeEvent } from "../../../src/controller/node/node-event.ts";
import type { NodeOptions } from "../../../src/controller/node/part-event.ts";
import type { ParkedController } from "../../../src/controller/parking/parked-controller.ts";
import type { ParkingNode } from "../../../src/controller/parking/parking-node.ts";
import type { Database, sqlDatabase } from "../../../src/controller/storage/node-stores.ts";
import type { ListenerHistory } from "../../../src/state/brokers/listener-history.ts";
import type { WriteBehindCode } from "../storage/write-behind-options.ts";
import type { WriteBehindState } from "../storage/write-behind-state.ts";
import type { ControllerHost } from "./controller-host.ts";
import type { CreatedNode } from "./host-storage.ts";
import type { ReplicaView } from "./observation.ts";
import type { Item } from "./scheduler.ts";
import type { World } from "./world.ts";

const MAX_BATCH_EVENTS = 256;

/** The version of the code that a controller runs. */
export interface Build {
  readonly name: string;
  readonly QuorumNode: new (database: Database, options: NodeOptions) => NodeWithParts;
  readonly sqlDatabase: typeof sqlDatabase;
  readonly renumbering: typeof renumbering;
  readonly ListenerHistory: typeof ListenerHistory;
  readonly writeBehindCode: WriteBehindCode;
  readonly parkingCode: {
    readonly ParkingNode: typeof ParkingNode;
    readonly ParkedController: typeof ParkedController;
    readonly ParkedReplies: typeof ParkedReplies;
  };
}

/** The effects of one transaction, which wait until it is on disk. */
export interface Output {
  readonly wrote: boolean;
  readonly effects: readonly NodeEffect[];
  /**
   * The controller right after the transaction: not visible to others before this output leaves.
   */
  readonly view: ReplicaView | null;
}

export class ControllerInstance {
  readonly host: ControllerHost;
  readonly number: number;
  readonly node: NodeWithParts;
  #clockMs: number;
  readonly queue: NodeEvent[] = [];
  readonly outputs: Output[] = [];
  /** Callbacks for the end of this instance, by owner. */
  readonly onEnd = new Map<object, () => void>();
  /** By controller: time on this clock of its last request. */
  readonly lastRequestMs = new Map<number, number>();
  busyUntilMs = 0;
  /** The timer that handles waiting events after a busy period. */
  wake: Item | null = null;
  isSyncing = false;
  timer: Item | null = null;
  ended = false;
  /** Null when all rows are written at once. */
  readonly writeBehind: WriteBehindState | null;
  /** Counts the accesses of the log and the state in the current event. */
  readonly work: WorkBudget;
  /**
   * End offset of the table before the last transaction, and whether that transaction wrote to it.
   */
  tableEndOffset: number;
  hasFlushed = false;

  constructor(host: ControllerHost, number: number, { node, writeBehind, work }: CreatedNode) {
    this.host = host;
    this.number = number;
    this.node = node;
    this.#clockMs = host.wallMs;
    this.writeBehind = writeBehind;
    this.work = work;
    this.tableEndOffset = host.disk.table.endOffset;
  }

  /** Removes the next events from the queue: those of one transaction. */
  takeEvents({ trace, peerCalls }: World, nowMs: number): readonly NodeEvent[] {
    const events = this.queue.splice(0, MAX_BATCH_EVENTS);
    for (const event of events) {
      trace.mix(this.host.id, event.kind.length, nowMs);
      if ("bytes" in event) trace.mixBytes(event.bytes);
      if (event.kind === "peer-request") {
        this.lastRequestMs.set(peerCalls.callerOf(event.callId), nowMs);
      }
    }
    return events;
  }

  /** The event has accessed the storage, which takes time: the next events wait. */
  worked({ scheduler, plan }: World): void {
    const accessMs = plan.work?.accessMs ?? 0;
    this.busyUntilMs = Math.max(this.busyUntilMs, scheduler.nowMs) + this.work.spent * accessMs;
  }

  /**
   * The time that the controller gets. After a step back it stands still until the wall clock has
   * caught up.
   */
  get clockMs(): number {
    this.#clockMs = Math.max(this.#clockMs, this.host.wallMs);
    return this.#clockMs;
  }
}

/** What the benchmark does with each of the three systems. */

import type { LoadResult } from "../load/job.ts";
import type { Load } from "../load/load.ts";
import type { Machines } from "./machines.ts";
import type { LossMetric, SystemName } from "./results.ts";

/** Members are named by their index in `machines.servers`. */
export interface System {
  readonly name: SystemName;
  readonly machines: Machines;
  /** Waits until all members have caught up with a leader, and returns that. */
  settledLeader(): Promise<number>;
  /** The first process of a member. */
  pidOf(member: number): number;
  /** Starts what `firstWrite` needs, and makes each of its clients write once. */
  prepareLoss(): Promise<void>;
  /**
   * The time from `startMs` until a client can write without this member. Null if the system has no
   * such client.
   */
  firstWrite(lost: number, metric: LossMetric, startMs: number): Promise<number> | null;
  /** To be called when the machine of the member is reachable again. */
  rejoin(member: number): Promise<void>;
  /** Ends what `prepareLoss` has started, and starts what `load` needs. */
  prepareLoad(): Promise<void>;
  /** Each client writes to the leader, one write after the other. */
  load(load: Load, clients: number, durationMs: number): Promise<LoadResult>;
  /** Ends what `prepareLoad` has started. The members end with their network. */
  close(): Promise<void>;
}

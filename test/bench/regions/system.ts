/** What the benchmark `regions` does with each system. */

import type { SideName } from "../../harness/sample.ts";
import type { Controllers } from "../broker-calls/calls.ts";

/** Members are named by their index. The first one is the nearest to the brokers. */
export interface System {
  readonly side: SideName;
  /** Its connections lead from the brokers' place to the last result of `settledLeader`. */
  readonly controllers: Controllers;
  /** Whether it is expected to move its leader to the first member. */
  readonly hasPreference: boolean;
  /** Waits until all members have caught up with a leader, and returns that. */
  settledLeader(): Promise<number>;
  /** Stops a member, in an orderly way if it has one, and starts it again. */
  restart(member: number): Promise<void>;
}

/** Starts a system, and leaves its end to `cleanup`, also if the start fails. */
export type StartSystem = (cleanup: AsyncDisposableStack) => Promise<System>;

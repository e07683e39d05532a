/**
 * Moves each broker in maintenance through its states (see `MAINTENANCE_STATES`). A periodic task
 * of the active controller calls `step`, which does as much as the work budget allows.
 *
 * The current state is in the log, but the progress within it is only in memory. A new active
 * controller starts that state from the beginning.
 */

import { SeededMap } from "../../base/seeded-keys.ts";
import { isPause } from "../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../base/work-budget.ts";
import { withCause } from "../../protocol/batch-cause.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import {
  type BrokerState,
  FIRST_PARTITION,
  type MetadataView,
  NO_LEADER,
  type PartitionPosition,
  type PartitionState,
} from "../model/metadata-view.ts";
import { isActive, maintenanceIds } from "../partitions/leader-election.ts";
import { partitionChange } from "../partitions/partition-change.ts";
import { type PartitionStep, partitionStep } from "../partitions/partition-steps.ts";
import { TopicRuleCache } from "../partitions/topic-rules.ts";
import type { ReadonlyBrokerSessions } from "./broker-sessions.ts";
import { balanceLeaders } from "./decide-leader-balance.ts";
import { maintenanceRecord } from "./decide-maintenance.ts";

/** One pass over the partitions of a broker. */
interface Pass {
  /** The broker at the start of the pass. */
  readonly broker: BrokerState;
  /** The partition at which to continue, or null when the pass is done. */
  from: PartitionPosition | null;
  /** Like `from`, for the second pass of a returning broker. */
  reliefFrom: PartitionPosition | null;
  /** The offset that heartbeats have to report before the state can end; null until it is known. */
  awaitedOffset: number | null;
}

/** A step returns records (possibly none), has to wait for brokers, or completes the state. */
type Step = readonly NewRecord[] | "waiting" | "complete";

const NEXT_STATES = { draining: "drained", recovering: "returning", returning: "ended" } as const;

/** Whether the broker's maintenance is in a state that advances by itself. */
export function isMaintenanceChanging({ maintenance }: BrokerState): boolean {
  return maintenance !== undefined && maintenance.state !== "drained";
}

export class MaintenanceProgress {
  readonly #sessions: ReadonlyBrokerSessions;
  readonly #budget: WorkBudget;
  #passes = new SeededMap<number, Pass>();

  constructor(sessions: ReadonlyBrokerSessions, budget: WorkBudget) {
    this.#sessions = sessions;
    this.#budget = budget;
  }

  /**
   * Returns the records of the next step, possibly none. After "waiting" only a heartbeat or a
   * change of an ISR allows progress.
   */
  step(view: MetadataView): readonly NewRecord[] | "waiting" | "idle" {
    const passes = view
      .brokers()
      .filter(isMaintenanceChanging)
      .map((broker) => this.#passOf(broker));
    this.#passes = new SeededMap(passes.map((pass) => [pass.broker.brokerId, pass] as const));
    for (const pass of passes) {
      const { brokerId, maintenance } = pass.broker;
      if (maintenance === undefined || maintenance.state === "drained") continue;
      const { state, holder } = maintenance;
      const step = this.#continue(state, view, pass);
      if (step === "complete") return [maintenanceRecord(brokerId, NEXT_STATES[state], holder)];
      if (step === "waiting") continue;
      return withCause({ records: step }, { reason: `maintenance-${state}`, brokerId }).records;
    }
    return passes.length === 0 ? "idle" : "waiting";
  }

  #passOf(broker: BrokerState): Pass {
    const pass = this.#passes.get(broker.brokerId);
    const isCurrent =
      pass?.broker.epoch === broker.epoch &&
      pass.broker.fenced === broker.fenced &&
      pass.broker.maintenance?.state === broker.maintenance?.state;
    if (isCurrent) return pass;
    return { broker, from: FIRST_PARTITION, reliefFrom: FIRST_PARTITION, awaitedOffset: null };
  }

  #continue(state: keyof typeof NEXT_STATES, view: MetadataView, pass: Pass): Step {
    switch (state) {
      case "draining":
        return this.#drain(view, pass);
      case "recovering":
        return this.#awaitIsrs(view, pass);
      case "returning":
        return this.#returnLeaderships(view, pass);
    }
  }

  /**
   * Moves the broker's leaderships away. One pass is enough. If a partition has no other leader
   * yet, any later change to it, such as a larger ISR, also replaces a leader in maintenance.
   */
  #drain(view: MetadataView, pass: Pass): Step {
    if (pass.from === null) return this.#awaitHeartbeats(view, pass, view.brokers());
    const { brokerId } = pass.broker;
    const { records, next } = this.#replaceLeaders(view, brokerId, pass.from, [brokerId]);
    pass.from = next;
    return records;
  }

  /** Goes through a broker's partitions, and holds an election where one of `leaderIds` leads. */
  #replaceLeaders(
    view: MetadataView,
    brokerId: number,
    from: PartitionPosition,
    leaderIds: readonly number[],
  ): PartitionStep {
    const rules = new TopicRuleCache(view);
    const partitions = view.searchBroker(brokerId, from);
    return partitionStep(partitions, { budget: this.#budget }, (at) => {
      const { topicId, partitionIndex, partition } = at;
      if (!leaderIds.includes(partition.leader)) return null;
      return partitionChange(
        partition,
        { topicId, partitionIndex },
        rules.changeRules(topicId, partition),
      );
    });
  }

  #awaitIsrs(view: MetadataView, pass: Pass): Step {
    const { broker } = pass;
    // A killed broker stays in its ISRs until it is fenced, so first wait for a new heartbeat.
    const isRunning = this.#awaitHeartbeats(view, pass, [broker]) === "complete";
    if (!isRunning || !isActive(view, broker.brokerId)) return "waiting";
    let isFirst = true;
    for (const at of view.searchBroker(broker.brokerId, pass.from ?? undefined)) {
      pass.from = at;
      const isFound = !isPause(at);
      if (isFound && isCatchingUp(at.partition, broker.brokerId)) return "waiting";
      if (this.#budget.isSpent && !(isFound && isFirst)) return [];
      this.#budget.spend(WorkCost.PARTITION);
      isFirst = false;
    }
    return "complete";
  }

  #returnLeaderships(view: MetadataView, pass: Pass): Step {
    const { brokerId } = pass.broker;
    if (pass.from === null) return this.#relieveOthers(view, pass);
    const cursor = { group: brokerId, from: pass.from };
    const { records, next } = balanceLeaders(view, {
      cursor,
      budget: this.#budget,
      brokerIds: [brokerId],
    });
    pass.from = next?.from ?? null;
    return records;
  }

  /**
   * Other brokers in maintenance may still lead partitions that only the returning broker could
   * take over. Move those now.
   */
  #relieveOthers(view: MetadataView, pass: Pass): Step {
    const { broker, reliefFrom } = pass;
    const otherIds = maintenanceIds(view);
    if (reliefFrom === null || otherIds.length === 0) return "complete";
    const { records, next } = this.#replaceLeaders(view, broker.brokerId, reliefFrom, otherIds);
    pass.reliefFrom = next;
    return records;
  }

  /**
   * Waits until all active `brokers` have applied the log up to where it ended at the first call.
   */
  #awaitHeartbeats(view: MetadataView, pass: Pass, brokers: readonly BrokerState[]): Step {
    pass.awaitedOffset ??= view.offset;
    return this.#sessions.lowestActiveOffset(brokers) >= pass.awaitedOffset
      ? "complete"
      : "waiting";
  }
}

/**
 * Whether the broker's replica has yet to rejoin the ISR. Offline partitions do not count, nor does
 * a replica that a reassignment is still copying.
 */
function isCatchingUp(
  { leader, replicas, isr, addingReplicas }: PartitionState,
  brokerId: number,
): boolean {
  if (leader === NO_LEADER || addingReplicas.includes(brokerId)) return false;
  return replicas.includes(brokerId) && !isr.includes(brokerId);
}

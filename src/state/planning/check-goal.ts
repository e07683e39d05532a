/** Refuses invalid and impossible goals. It reads only the partitions that the goal names, and costs much less than a plan. */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededSet } from "../../base/seeded-keys.ts";
import type { Steps } from "../../base/steps.ts";
import { effectiveTopicConfig } from "../configs/effective-config.ts";
import type { BrokerState, MetadataView } from "../model/metadata-view.ts";
import { isExtendable } from "../model/operation-state.ts";
import { MAX_REPLICATION_FACTOR } from "../partitions/placement.ts";
import type { Goal, PlanOptions } from "./plan.ts";
import { canReceiveReplicas, finalReplicas } from "./rack-spread.ts";

/** The brokers that can get new replicas for a goal, by id. */
export function destinationsOf(
  view: MetadataView,
  goal: Goal,
  options: PlanOptions,
): BrokerState[] {
  const leaving = new SeededSet(goal.kind === "decommission" ? goal.brokerIds : []);
  const earlier = options.destinationIds && new SeededSet(options.destinationIds);
  return view
    .brokers()
    .filter(({ brokerId }) => !leaving.has(brokerId))
    .filter((broker) => earlier?.has(broker.brokerId) ?? canReceiveReplicas(view, broker));
}

/** Error codes: INVALID_REQUEST, BROKER_ID_NOT_REGISTERED, UNKNOWN_TOPIC_ID, INVALID_REPLICATION_FACTOR (also for too few brokers). */
export function* checkGoal(
  view: MetadataView,
  goal: Goal,
  options: PlanOptions = {},
): Steps<Refusal | null> {
  const destinations = new SeededSet(
    destinationsOf(view, goal, options).map(({ brokerId }) => brokerId),
  );
  if (goal.kind === "replication-factor") return yield* checkFactor(view, goal, destinations);
  if (goal.kind === "decommission") {
    const isRunning = options.destinationIds !== undefined;
    return yield* checkDecommission(view, new SeededSet(goal.brokerIds), destinations, isRunning);
  }
  if (destinations.size > 0) return null;
  return new Refusal(
    ErrorCode.INVALID_REQUEST,
    "No broker can take replicas. Start the brokers first.",
  );
}

function* checkDecommission(
  view: MetadataView,
  leaving: SeededSet<number>,
  destinations: SeededSet<number>,
  isRunning: boolean,
): Steps<Refusal | null> {
  if (leaving.size === 0) {
    return new Refusal(ErrorCode.INVALID_REQUEST, "Name at least one broker to decommission.");
  }
  const last = view.operation();
  const involved = isExtendable(last) ? [...last.brokerIds, ...last.destinationIds] : [];
  for (const brokerId of leaving) {
    // An unregistered broker disappears from the metadata when the operation has moved its last replica.
    let isKnown = isRunning || view.broker(brokerId) !== null || involved.includes(brokerId);
    for (const { partition } of view.partitionsOfBroker(brokerId)) {
      isKnown = true;
      const replicas = finalReplicas(partition);
      const staying = replicas.filter((id) => !leaving.has(id));
      const refusal = shortage(replicas.length, staying, destinations);
      if (refusal !== null) return refusal;
      yield;
    }
    if (!isKnown) {
      return new Refusal(
        ErrorCode.BROKER_ID_NOT_REGISTERED,
        `Broker ${brokerId} is not registered and has no replicas.`,
      );
    }
    yield;
  }
  return null;
}

function* checkFactor(
  view: MetadataView,
  { topicId, replicationFactor }: Extract<Goal, { kind: "replication-factor" }>,
  destinations: SeededSet<number>,
): Steps<Refusal | null> {
  const topic = view.topicById(topicId);
  if (topic === null) return new Refusal(ErrorCode.UNKNOWN_TOPIC_ID, "The topic does not exist.");
  const isInRange = replicationFactor >= 1 && replicationFactor <= MAX_REPLICATION_FACTOR;
  if (!isInRange || !Number.isInteger(replicationFactor)) {
    return invalidFactor(
      `The replication factor must be an integer from 1 to ${MAX_REPLICATION_FACTOR}.`,
    );
  }
  const minIsr = Number(effectiveTopicConfig(view, topic.name, "min.insync.replicas"));
  if (replicationFactor < minIsr) {
    return invalidFactor(
      `The replication factor ${replicationFactor} is below the topic's min.insync.replicas of ${minIsr}. Lower that config first.`,
    );
  }
  for (const { partition } of view.partitions(topicId)) {
    const refusal = shortage(replicationFactor, finalReplicas(partition), destinations);
    if (refusal !== null) return refusal;
    yield;
  }
  return null;
}

function shortage(
  needed: number,
  staying: readonly number[],
  destinations: SeededSet<number>,
): Refusal | null {
  const available = destinations.size + staying.filter((id) => !destinations.has(id)).length;
  if (available >= needed) return null;
  return invalidFactor(
    `Too few brokers: a partition with replication factor ${needed} would have only ${available} to choose from. Add or start brokers, or use a lower replication factor.`,
  );
}

function invalidFactor(message: string): Refusal {
  return new Refusal(ErrorCode.INVALID_REPLICATION_FACTOR, message);
}

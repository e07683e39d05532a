/**
 * Refuses a goal that is invalid or impossible, and otherwise finds its risks. Both the planner and
 * the start of an operation call it. Other changes wait during that start, so this reads only the
 * partitions that must change, and is much cheaper than a plan.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { isPause, PAUSE, type Pause, type Steps } from "../../base/steps.ts";
import {
  type BrokerState,
  type MetadataView,
  NO_LEADER,
  type PartitionAt,
  type PartitionPosition,
} from "../model/metadata-view.ts";
import { isExtendable } from "../model/operation-state.ts";
import { COMMANDS, OPTIONS } from "../model/operator-commands.ts";
import { chosenMinIsr, searchIncompleteIsrs } from "../partitions/min-isr.ts";
import { brokersText, destinationObstacles } from "../partitions/obstacles.ts";
import { MAX_REPLICATION_FACTOR } from "../partitions/placement.ts";
import { Cost, Effort } from "./effort.ts";
import { GoalRules, isInScope } from "./goal-rules.ts";
import type { Goal, PlanOptions, Risk } from "./plan.ts";
import { finalReplicas, isClosedToReplicas } from "./rack-spread.ts";
import { Role } from "./replica-table.ts";
import { RiskCheck } from "./risks.ts";

/**
 * A refusal that one partition has caused. The message does not name the topic, which the caller
 * may not be allowed to see. `namingPartition` adds it.
 */
export class PartitionRefusal extends Refusal {
  readonly at: PartitionPosition & { readonly topic: string };

  constructor(errorCode: number, message: string, at: PartitionRefusal["at"]) {
    super(errorCode, message);
    this.at = at;
  }
}

/** Adds the partition's name to a `PartitionRefusal`, if the caller may describe its topic. */
export function namingPartition(
  refusal: Refusal,
  mayDescribe: (topic: string) => boolean,
): Refusal {
  if (!(refusal instanceof PartitionRefusal && mayDescribe(refusal.at.topic))) return refusal;
  const { errorCode, message, at } = refusal;
  return new Refusal(errorCode, `Cannot move ${at.topic}/${at.partitionIndex}. ${message}`);
}

/**
 * Error codes: INVALID_REQUEST, BROKER_ID_NOT_REGISTERED, UNKNOWN_TOPIC_ID,
 * INVALID_REPLICATION_FACTOR (also for too few brokers).
 */
export function* checkGoal(
  view: MetadataView,
  goal: Goal,
  options: PlanOptions = {},
): Steps<Risk[] | Refusal> {
  const rules = new GoalRules(view, goal, options);
  // Check the brokers only at the start. Once the operation has emptied an unregistered broker, the
  // metadata no longer mentions it, and the check would fail.
  const isRunning = options.destinationIds !== undefined;
  const refusal =
    (isRunning ? null : yield* checkBrokers(view, rules)) ??
    (goal.kind === "replication-factor" ? factorRefusal(view, goal) : null);
  if (refusal !== null) return refusal;
  if (goal.kind !== "rebalance") return yield* checkPartitions(view, rules);
  // A rebalance has no risks for single partitions. It skips those whose producers it would
  // interrupt, and never makes the spread over racks worse.
  if (rules.receiverIds.length > 0) return mixedRacks(rules);
  const reasons = unusedBrokerReasons(view, rules) || "Start the brokers first.";
  return new Refusal(ErrorCode.INVALID_REQUEST, `No broker can take replicas. ${reasons}`);
}

function* hasPartitions(view: MetadataView, brokerId: number): Steps<boolean> {
  for (const at of view.searchBroker(brokerId)) {
    if (!isPause(at)) return true;
    yield;
  }
  return false;
}

function* checkBrokers(view: MetadataView, { goal, leavingIds }: GoalRules): Steps<Refusal | null> {
  if (goal.kind === "decommission" && leavingIds.size === 0) {
    return new Refusal(ErrorCode.INVALID_REQUEST, "Name at least one broker to decommission.");
  }
  const last = view.operation();
  const involved = isExtendable(last) ? [...last.brokerIds, ...last.destinationIds] : [];
  for (const brokerId of leavingIds) {
    yield;
    if (view.broker(brokerId) !== null || involved.includes(brokerId)) continue;
    if (yield* hasPartitions(view, brokerId)) continue;
    const message = `Broker ${brokerId} is not registered and has no replicas.`;
    return new Refusal(ErrorCode.BROKER_ID_NOT_REGISTERED, message);
  }
  for (const brokerId of goal.toBrokerIds ?? []) {
    yield;
    const broker = view.broker(brokerId);
    const start = `Broker ${brokerId} cannot be a destination, because it is`;
    if (broker === null)
      return new Refusal(ErrorCode.BROKER_ID_NOT_REGISTERED, `${start} not registered.`);
    if (leavingIds.has(brokerId))
      return new Refusal(ErrorCode.INVALID_REQUEST, `${start} decommissioned.`);
    if (!isClosedToReplicas(view, broker)) continue;
    const message = `Broker ${brokerId} cannot be a destination. ${destinationObstacles(view, [brokerId])}`;
    return new Refusal(ErrorCode.INVALID_REQUEST, message);
  }
  return null;
}

function factorRefusal(
  view: MetadataView,
  { topicId, replicationFactor }: Extract<Goal, { kind: "replication-factor" }>,
): Refusal | null {
  const topic = view.topicById(topicId);
  if (topic === null) return new Refusal(ErrorCode.UNKNOWN_TOPIC_ID, "The topic does not exist.");
  const isInRange = replicationFactor >= 1 && replicationFactor <= MAX_REPLICATION_FACTOR;
  if (!isInRange || !Number.isInteger(replicationFactor)) {
    return invalidFactor(
      `The replication factor must be an integer from 1 to ${MAX_REPLICATION_FACTOR}.`,
    );
  }
  const minIsr = chosenMinIsr(view, topicId);
  if (replicationFactor < minIsr) {
    return invalidFactor(
      `The replication factor ${replicationFactor} is below the topic's min.insync.replicas of ${minIsr}. Lower that config first.`,
    );
  }
  return null;
}

/**
 * Checks that each affected partition has enough brokers, and finds the risks. This needs no plan:
 * racks are the planner's first priority, so we can predict the spread over racks without knowing
 * which brokers it will pick.
 */
function* checkPartitions(view: MetadataView, rules: GoalRules): Steps<Risk[] | Refusal> {
  const check = new RiskCheck(view, rules.leavingIds);
  const effort = new Effort();
  const { topics = [], excludeTopics = [] } = rules.goal;
  const hasScope = topics.length + excludeTopics.length > 0;
  let hasCopies = false;
  for (const at of affectedPartitions(view, rules)) {
    yield;
    if (isPause(at)) continue;
    const { topicId, partitionIndex, partition } = at;
    if (hasScope && !isInScope(rules.goal, view.topicById(topicId)?.name ?? "")) continue;
    const from = finalReplicas(partition);
    const size = rules.sizeOf(partition);
    const roles = rules.rolesOf(partition);
    const candidates =
      size < from.length
        ? from.filter((_, i) => roles[i] === Role.MAY_LEAVE)
        : rules.receiverIds.filter((id) => !from.includes(id));
    const kept = from.filter((_, i) => roles[i] === Role.STAYS);
    const to = check.racks.spread(kept, candidates, size);
    if (to.length < size && size >= from.length) return shortage(view, rules, at, to.length);
    // Skip a partition that is blocked now. The executor checks its move when it can start.
    if (partition.leader !== NO_LEADER && to.length === size)
      check.add({ topicId, partitionIndex, from, to });
    hasCopies ||= size >= from.length && kept.length < size;
    effort.add((1 + size - kept.length) * size * rules.receiverIds.length * Cost.BROKER);
    if (effort.isPauseDue) yield* effort.pause();
  }
  if (hasCopies) return [...check.risks(rackAdvice(view, rules)), ...mixedRacks(rules)];
  return check.risks(
    "The plan removes the replicas that are out of sync. Wait until they are in sync.",
  );
}

/** Yields each partition that the goal may have to change, once. */
function* affectedPartitions(view: MetadataView, rules: GoalRules): Iterable<PartitionAt | Pause> {
  const { goal } = rules;
  const firstLeaving = ({ partition }: PartitionAt) =>
    finalReplicas(partition).find((id) => rules.mustLeave(partition, id));
  if (goal.kind === "replication-factor") yield* view.partitions(goal.topicId);
  if (goal.kind === "repair") {
    for (const at of searchIncompleteIsrs(view))
      yield !isPause(at) && firstLeaving(at) !== undefined ? at : PAUSE;
  }
  for (const brokerId of rules.leavingIds) {
    yield PAUSE;
    for (const at of view.searchBroker(brokerId))
      yield !isPause(at) && firstLeaving(at) === brokerId ? at : PAUSE;
  }
}

function rackAdvice(view: MetadataView, rules: GoalRules): string {
  // Waiting does not help if an operator has closed the broker to replicas.
  const unusedIds = unusedBrokers(view, rules)
    .filter((broker) => !isClosedToReplicas(view, broker))
    .map(({ brokerId }) => brokerId);
  const isLimited = rules.receiverIds.length < rules.destinations.length;
  const scope = isLimited
    ? `Check that ${OPTIONS.destinations} names a broker in each of their racks. `
    : "";
  if (unusedIds.length > 0)
    return `${scope}The plan cannot use ${brokersText(unusedIds)} now. Wait until all brokers are active, or name the destinations with ${OPTIONS.destinations}, so that the moves wait for them. ${destinationObstacles(view, unusedIds)}`;
  return `${scope}To avoid the risk, each of their racks needs another broker that may get replicas.`;
}

function mixedRacks({ destinations }: GoalRules): Risk[] {
  const ids = destinations.filter(({ rack }) => rack === null).map(({ brokerId }) => brokerId);
  if (ids.length === 0 || ids.length === destinations.length) return [];
  const message = `broker.rack is not set on ${brokersText(ids)}, but on the others. The plan treats all brokers without a rack as one rack, which can overload the others. To avoid that, set broker.rack on all brokers.`;
  return [{ risk: "mixed-racks", message, partitionCount: 0, partitions: [] }];
}

function shortage(
  view: MetadataView,
  rules: GoalRules,
  { topicId, partitionIndex, partition }: PartitionAt,
  available: number,
): Refusal {
  const isLimited = rules.receiverIds.length < rules.destinations.length;
  const lower = `, or lower the factor with ${COMMANDS.changeFactor(available)}`;
  const sentences = [
    `Too few brokers: a partition with replication factor ${rules.sizeOf(partition)} would have only ${available} to choose from.`,
    unusedBrokerReasons(view, rules),
    `${isLimited ? `Name more brokers with ${OPTIONS.destinations}` : "Add brokers"}${available > 0 ? lower : ""}.`,
  ];
  const at = { topicId, partitionIndex, topic: view.topicById(topicId)?.name ?? "" };
  const message = sentences.filter(Boolean).join(" ");
  return new PartitionRefusal(ErrorCode.INVALID_REPLICATION_FACTOR, message, at);
}

/** The registered brokers that are neither leaving nor destinations. */
function unusedBrokers(view: MetadataView, rules: GoalRules): BrokerState[] {
  return view
    .brokers()
    .filter(({ brokerId }) => !rules.isDestination(brokerId) && !rules.leavingIds.has(brokerId));
}

/** Why the unused brokers get no replicas. */
function unusedBrokerReasons(view: MetadataView, rules: GoalRules): string {
  const ids = unusedBrokers(view, rules).map(({ brokerId }) => brokerId);
  return destinationObstacles(view, ids);
}

function invalidFactor(message: string): Refusal {
  return new Refusal(ErrorCode.INVALID_REPLICATION_FACTOR, message);
}

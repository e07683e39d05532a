// Formats reassignment plans, and the operations that carry them out, for the terminal.

import type { KafkaOperation, KafkaReassignmentPlan } from "../../client/quorate-client.ts";
import {
  hasEnded,
  operationPace,
  operationProgress,
  operationTitle,
  rateText,
} from "../../client/sentences/operations.ts";
import { brokerList, grouped } from "../../client/sentences/words.ts";
import { tableLines } from "../../host/output/table.ts";
import { listed } from "../../src/base/name-list.ts";

type Place = Omit<KafkaOperation["blockers"][number], "reason">;

const MAX_BLOCKERS = 20;

export function planLines(plan: KafkaReassignmentPlan): string[] {
  const rows = plan.brokers.map((broker) => [
    broker.broker_id,
    broker.rack ?? "-",
    changeText(broker.replicas_before, broker.replicas_after),
    changeText(broker.preferred_leaders_before, broker.preferred_leaders_after),
  ]);
  return [
    ...tableLines(["BROKER", "RACK", "REPLICAS", "PREFERRED LEADERS"], rows),
    "",
    `Partitions to change  ${grouped(plan.move_count)}`,
    `Replicas to copy      ${grouped(plan.copies)} (lower bound: ${grouped(plan.copies_lower_bound)})`,
    `Rack violations       ${changeText(plan.rack_violations_before, plan.rack_violations_after)}`,
    `Blocked partitions    ${grouped(plan.blocked_count)}`,
    ...blockerLines(plan),
    ...findingLines(plan),
  ];
}

/** The skipped partitions, the warnings and the risks. */
export function findingLines(plan: KafkaReassignmentPlan): string[] {
  return [
    ...(plan.skipped_count === 0
      ? []
      : [`Skipped partitions    ${partitionList(plan.skipped_count, plan.skipped_partitions)}`]),
    ...(plan.warnings.length === 0 ? [] : ["", ...plan.warnings]),
    ...plan.risks.flatMap(({ risk, message, partition_count: count, partitions }) => [
      "",
      `Risk ${risk}: ${message}`,
      ...(count === 0 ? [] : [`Affected partitions   ${partitionList(count, partitions)}`]),
    ]),
  ];
}

/** For example "3: logs/0, logs/1 and 1 more". Just the count if we may not describe the topics. */
function partitionList(
  count: number,
  partitions: KafkaReassignmentPlan["skipped_partitions"],
): string {
  const names = partitions
    .filter(({ topic_name }) => topic_name !== null)
    .map(({ topic_name, partition_id }) => `${topic_name}/${partition_id}`);
  if (names.length === 0) return grouped(count);
  const list = listed(names, { limit: MAX_BLOCKERS, omittedCount: count - names.length });
  return `${grouped(count)}: ${list}`;
}

export function operationLines(operation: KafkaOperation): string[] {
  const { state, leaving_broker_ids: leavingIds } = operation;
  const pace = operationPace(operation);
  return [
    `Operation  ${operationTitle(operation)}`,
    `State      ${state}${pace === null ? "" : `, ${pace}`}`,
    `Started    ${new Date(operation.started_timestamp_ms).toISOString()} by ${operation.principal}`,
    `Progress   ${operationProgress(operation)}`,
    ...(hasEnded(operation) ? [] : [`Rate       ${rateText(operation.rate_bytes_per_second)}`]),
    ...(leavingIds.length === 0 ? [] : [`Leaving    ${brokerList(leavingIds)}`]),
    ...obstacleLines(operation),
  ];
}

/** What keeps an operation from finishing. */
export function obstacleLines(operation: KafkaOperation): string[] {
  const { moves } = operation;
  const lines = [
    ...reasonLines("Stalled", moves, (move) => move.stall_reason),
    ...reasonLines("Slow", moves, (move) => move.slow_reason),
    ...blockerLines(operation),
  ];
  if (operation.state !== "paused") return lines;
  const reason = operation.pause_reason ?? "The operation is paused.";
  return [`${reason} Continue with \`quorate reassignment resume\`.`, ...lines];
}

function blockerLines({
  blockers,
  blocked_count,
}: Pick<KafkaOperation, "blockers" | "blocked_count">): string[] {
  const shown = blockers.slice(0, MAX_BLOCKERS);
  const lines = reasonLines("Blocked", shown, (blocker) => blocker.reason);
  const omitted = blocked_count - shown.length;
  return omitted > 0 ? [...lines, `Blocked: ${grouped(omitted)} more.`] : lines;
}

/** One line for each reason: "Stalled logs/0, logs/1: Broker 3 is fenced." */
function reasonLines<T extends Place>(
  label: string,
  items: readonly T[],
  reasonOf: (item: T) => string | null,
): string[] {
  const reasons = new Set(items.flatMap((item) => reasonOf(item) ?? []));
  return [...reasons].map((reason) => {
    const named = items.filter((item) => reasonOf(item) === reason && item.topic_name !== null);
    return `${label}${named.map(placeOf).join()}: ${reason}`;
  });
}

function placeOf({ topic_name, partition_id }: Place): string {
  return topic_name === null ? "" : ` ${topic_name}/${partition_id}`;
}

function changeText(before: number, after: number): string {
  return before === after ? grouped(before) : `${grouped(before)} -> ${grouped(after)}`;
}

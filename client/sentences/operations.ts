/** Describes an operation that moves replicas, for the CLI and the console. */

import type { KafkaOperation } from "../generated/types.ts";
import { brokerList, counted, grouped, SIZE_UNITS } from "./words.ts";

/** Returns a title such as "decommission of broker 13". */
export function operationTitle(operation: KafkaOperation): string {
  switch (operation.goal) {
    case "decommission":
      return `decommission of ${brokerList(operation.broker_ids)}`;
    case "rebalance":
      return "rebalance";
    case "repair":
      return "repair of replicas on failed disks";
    case "replication-factor":
      return `change of ${operation.topic_name ?? "a topic"} to replication factor ${operation.replication_factor}`;
    case "assignments":
      return "reassignment of listed partitions";
  }
}

/** Returns a text such as "3 of 18 moves finished". */
export function operationProgress(operation: KafkaOperation): string {
  const { finished_moves: finished, remaining_moves: remaining } = operation;
  if (remaining === null || hasEnded(operation)) return `${counted(finished, "move")} finished`;
  return `${grouped(finished)} of ${counted(finished + remaining, "move")} finished`;
}

/** Returns "stalled" if a move has a known obstacle, or "slow" if a move is just taking long. */
export function operationPace({ is_stalled, moves }: KafkaOperation): "stalled" | "slow" | null {
  if (is_stalled) return "stalled";
  return moves.some(({ slow_reason }) => slow_reason !== null) ? "slow" : null;
}

export function hasEnded({ state }: KafkaOperation): boolean {
  return state === "completed" || state === "cancelled";
}

/** "50 MiB/s per broker"; "unlimited" for 0. */
export function rateText(bytesPerSecond: number): string {
  return bytesPerSecond === 0 ? "unlimited" : `${sizeText(bytesPerSecond)}/s per broker`;
}

/** "1.5 GiB". */
export function sizeText(bytes: number): string {
  const [size, unit] = SIZE_UNITS.find(([least]) => bytes >= least) ?? [1, "B"];
  return `${Math.round((10 * bytes) / size) / 10} ${unit}`;
}

/** The metrics of the operation that moves replicas. All are 0 while none is in progress. */

import type { OperationFacts } from "../../../src/controller/call-data/controller-facts.ts";
import { type ControllerFamily, gauge, type Read } from "./controller-family.ts";

function ofOperation(read: (operation: OperationFacts) => number | boolean): Read {
  return ({ metadata }) => metadata && (metadata.operation ? Number(read(metadata.operation)) : 0);
}

export const OPERATION_FAMILIES: readonly ControllerFamily[] = [
  gauge(
    "quorate_operation_in_progress",
    "1 while an operation that moves replicas, such as a decommission or a rebalance, has not ended, else 0.",
    ofOperation(() => true),
  ),
  gauge(
    "quorate_operation_paused",
    "1 while the operation is paused, by an operator or by the controller, else 0.",
    ofOperation(({ isPaused }) => isPaused),
  ),
  gauge(
    "quorate_operation_stalled",
    "1 while a move of the operation has a known obstacle, such as a fenced broker, or all remaining ones are blocked, else 0. Age alone does not count.",
    ofOperation(({ isStalled }) => isStalled),
  ),
  gauge(
    "quorate_operation_active_moves",
    "Partitions that the operation is copying.",
    ofOperation(({ activeMoves }) => activeMoves),
  ),
  gauge(
    "quorate_operation_slow_moves",
    "Partitions that the operation has been copying for more than 10 minutes without a known obstacle. That is normal for large ones.",
    ofOperation(({ slowMoves }) => slowMoves),
  ),
  gauge(
    "quorate_operation_remaining_moves",
    "Partitions that the operation still has to change, including those that it is copying.",
    ofOperation(({ remainingMoves }) => remainingMoves),
  ),
];

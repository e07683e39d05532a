/**
 * Decides which moves may start, and in what order. The partitions in most danger go first, and a
 * move waits if it has a risk that the operator has not accepted.
 */

import type { MetadataView, PartitionAt } from "../model/metadata-view.ts";
import type { OperationState } from "../model/operation-state.ts";
import { isUnderReplicated } from "../model/partition-mark.ts";
import type { MinIsr } from "../partitions/min-isr.ts";
import type { Move } from "../planning/plan.ts";
import { RiskCheck, unacceptedReason } from "../planning/risks.ts";
import { nextStep } from "./move-steps.ts";

/** How endangered a partition is, from the most urgent to the least. */
export const DANGERS = ["under-min-isr", "at-min-isr", "under-replicated", "none"] as const;

export function dangerOf(
  at: Pick<PartitionAt, "topicId" | "partition">,
  minIsr: MinIsr,
): (typeof DANGERS)[number] {
  return isUnderReplicated(at.partition) ? (minIsr.stateOf(at) ?? "under-replicated") : "none";
}

/**
 * Returns a version of `nextStep` that also checks the risks. They were checked when the operation
 * started, but configs and brokers can change, and a later plan can contain different moves.
 */
export function acceptedSteps(
  view: MetadataView,
  { acceptedRisks, kind, targetPages }: OperationState,
): (move: Move) => ReturnType<typeof nextStep> {
  const check = new RiskCheck(view);
  return (move) => {
    const step = nextStep(view, move);
    if (step.kind !== "ready") return step;
    const risks = check.risksOf(move, step.partition.replicas.length);
    // If the controller plans this rebalance, drop the move. Its next plan will avoid the risk.
    if (kind === "rebalance" && targetPages === 0 && risks.length > 0) return { kind: "obsolete" };
    const risk = risks.find((one) => !acceptedRisks.includes(one));
    return risk === undefined ? step : { kind: "blocked", reason: unacceptedReason(risk) };
  };
}

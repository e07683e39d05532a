/**
 * Which moves may start, and which ones first: no risk that the operator has not accepted, and the
 * most endangered partitions first.
 */

import type { MetadataView, PartitionAt } from "../model/metadata-view.ts";
import type { OperationState } from "../model/operation-state.ts";
import { isUnderReplicated } from "../model/partition-mark.ts";
import type { MinIsr } from "../partitions/min-isr.ts";
import type { Move } from "../planning/plan.ts";
import { RiskCheck, unacceptedReason } from "../planning/risks.ts";
import { nextStep } from "./move-steps.ts";

/** In the order of their repair. */
export const DANGERS = ["under-min-isr", "at-min-isr", "under-replicated", "none"] as const;

export function dangerOf(
  at: Pick<PartitionAt, "topicId" | "partition">,
  minIsr: MinIsr,
): (typeof DANGERS)[number] {
  return isUnderReplicated(at.partition) ? (minIsr.stateOf(at) ?? "under-replicated") : "none";
}

/**
 * Returns `nextStep` with a further check of the risks. The start of the operation has checked
 * them, but configs and brokers can change, and a later plan can have other moves.
 */
export function acceptedSteps(
  view: MetadataView,
  { acceptedRisks, kind, targetPages }: OperationState,
): (move: Move) => ReturnType<typeof nextStep> {
  const check = new RiskCheck(view);
  return (move) => {
    const step = nextStep(view, move);
    if (step.kind !== "ready") return step;
    const risks = check.risksOf(move);
    // The next plan of a rebalance avoids the risk, unless its moves are listed.
    if (kind === "rebalance" && targetPages === 0 && risks.length > 0) return { kind: "obsolete" };
    const risk = risks.find((one) => !acceptedRisks.includes(one));
    return risk === undefined ? step : { kind: "blocked", reason: unacceptedReason(risk) };
  };
}

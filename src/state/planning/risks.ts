/**
 * Finds the harm that moves could do: interrupting producers, or spreading a partition worse over
 * the racks. An operation starts only if the operator has accepted each of its risks.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { listed } from "../../base/name-list.ts";
import { Refusal } from "../../base/refusal.ts";
import type { MetadataView } from "../model/metadata-view.ts";
import { OPTIONS } from "../model/operator-commands.ts";
import { CopyOutages } from "../partitions/min-isr-hold.ts";
import { MAX_LISTED_PARTITIONS, type Move, type Risk, type RiskName } from "./plan.ts";
import { RackRule } from "./rack-spread.ts";

const MAX_NAMED_IN_REFUSAL = 10;

const MESSAGES = {
  outage:
    "Partitions with fewer replicas than min.insync.replicas would refuse producers with acks=all, and hide new messages from consumers, until their new replica is in sync. In __consumer_offsets, that stops consumer groups. The controller cannot lower that config during the copy, because their topic has its own value, or has partitions that are below it. To avoid the outage, first lower or delete the topic's value, or bring those partitions back in sync.",
  "rack-spread":
    "Partitions would be spread less evenly over the racks, so the loss of one rack would affect more of their replicas.",
} as const;

type MoveRisk = keyof typeof MESSAGES;

/** Judges moves in one view, and collects the partitions of each risk. */
export class RiskCheck {
  readonly racks: RackRule;
  readonly #view: MetadataView;
  readonly #outages: CopyOutages;
  readonly #found = new Map<MoveRisk, { count: number; listed: Risk["partitions"][number][] }>();

  /** `leavingIds` are the brokers of a decommission that has not started yet. */
  constructor(view: MetadataView, leavingIds: Iterable<number> = []) {
    this.#view = view;
    this.#outages = new CopyOutages(view);
    this.racks = new RackRule(view, leavingIds);
  }

  /** `replicaCount` differs from that of `from` once a move with several steps has begun. */
  risksOf({ topicId, from, to }: Move, replicaCount = from.length): MoveRisk[] {
    const risks: MoveRisk[] = [];
    const isCopying = to.some((id) => !from.includes(id));
    if (isCopying && this.#outages.isStoppedByCopy(topicId, replicaCount)) risks.push("outage");
    if (this.racks.isWorse(from, to)) risks.push("rack-spread");
    return risks;
  }

  add(move: Move): void {
    for (const risk of this.risksOf(move)) {
      const found = this.#found.get(risk) ?? { count: 0, listed: [] };
      this.#found.set(risk, found);
      found.count += 1;
      if (found.count > MAX_LISTED_PARTITIONS) continue;
      const topic = this.#view.topicById(move.topicId)?.name ?? "";
      found.listed.push({ topic, partitionIndex: move.partitionIndex });
    }
  }

  /** The risks of the added moves. `rackAdvice` says how to keep the spread over the racks. */
  risks(rackAdvice: string): Risk[] {
    return [...this.#found].map(([risk, { count, listed }]) => ({
      risk,
      message: risk === "rack-spread" ? `${MESSAGES[risk]} ${rackAdvice}` : MESSAGES[risk],
      partitionCount: count,
      partitions: listed,
    }));
  }
}

/** Why a running operation does not start a move with a risk that has arisen since its start. */
export function unacceptedReason(risk: RiskName, message?: string): string {
  const explanation = message ?? MESSAGES[risk as MoveRisk];
  return `${explanation} To accept this risk, cancel the operation and start it again with ${OPTIONS.acceptRisks(risk)}.`;
}

/**
 * POLICY_VIOLATION unless all risks are accepted. Names only the topics that the caller may
 * describe.
 */
export function riskRefusal(
  risks: readonly Risk[],
  accepted: readonly RiskName[],
  mayDescribe: (topic: string) => boolean,
): Refusal | null {
  const open = risks.filter(({ risk }) => !accepted.includes(risk));
  if (open.length === 0) return null;
  const sentences = open.map(({ message, partitionCount, partitions }) => {
    if (partitionCount === 0) return message;
    const names = partitions
      .slice(0, MAX_NAMED_IN_REFUSAL)
      .filter(({ topic }) => mayDescribe(topic))
      .map(({ topic, partitionIndex }) => `${topic}/${partitionIndex}`);
    const omittedCount = partitionCount - names.length;
    const list =
      names.length > 0
        ? listed(names, { omittedCount })
        : `${omittedCount} in topics that you may not describe`;
    return `${message} Affected partitions: ${list}.`;
  });
  const all = risks.map(({ risk }) => risk).join();
  const remedy = `To start anyway, use ${OPTIONS.acceptRisks(all)}, or set "accept" in the HTTP request.`;
  return new Refusal(ErrorCode.POLICY_VIOLATION, [...sentences, remedy].join(" "));
}

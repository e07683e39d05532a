// Chooses an offline partition's leader for `quorate election unclean`. The other replicas will
// truncate their logs to match the leader, so we look for a replica that has all of their messages.
// The evidence is their log end offsets and the order in which they left the ISR. If that does not
// settle it, we return an `Obstacle`, and the operator decides.

import type { KafkaPartition } from "../../client/quorate-client.ts";
import { brokerList } from "../../client/sentences/words.ts";
import {
  type ReplicaEvidence,
  syncOrderOf,
  truncatedBy,
} from "../../src/state/partitions/replica-evidence.ts";
import { partitionName } from "../sizes/log-dirs.ts";
import type { LogEnds } from "./log-ends.ts";

/** Why a partition gets no leader. The operator gets one remedy for each kind. */
export interface Obstacle {
  readonly kind:
    | "no-replica"
    | "unavailable"
    | "undecided"
    | "unmeasured"
    | "restored-absent"
    | "restored-unproven"
    | "loss";
  readonly reason: string;
}

/** The replicas on registered brokers. Any other replica is gone as far as the cluster knows. */
export function replicasOf(
  partition: KafkaPartition,
  registeredIds: ReadonlySet<number>,
  logEnds: LogEnds,
): ReplicaEvidence[] {
  const {
    isr,
    elr,
    adding_replicas: addingReplicas,
    candidates = [],
    disk_problems = [],
  } = partition;
  return candidates
    .filter(({ broker_id }) => registeredIds.has(broker_id))
    .map(
      ({
        broker_id: brokerId,
        is_active: isActive,
        is_restored: isRestored,
        left_isr_epoch: epoch,
      }) => {
        const problem = disk_problems.find((one) => one.broker_id === brokerId)?.problem;
        return {
          brokerId,
          isEmptied: problem === "emptied",
          isAvailable: isActive && (problem === undefined || problem === "emptied"),
          isRestored,
          syncOrder: syncOrderOf(
            { isr, elr, addingReplicas },
            { brokerId, isRestored, leftIsrEpoch: epoch ?? 0 },
          ),
          endOffset: logEnds.get(brokerId)?.get(partitionName(partition)),
        };
      },
    );
}

/**
 * Returns the ID of an available broker that can lead without truncating another replica, or the
 * reason why there is none. `acceptsDoubt` allows a choice that the evidence cannot confirm.
 */
export function chooseLeader(
  replicas: readonly ReplicaEvidence[],
  acceptsDoubt: boolean,
): number | Obstacle {
  const seemsEmpty = (one: ReplicaEvidence) => Number(one.isEmptied && !one.endOffset);
  const available = replicas
    .filter(({ isAvailable }) => isAvailable)
    .sort((a, b) => seemsEmpty(a) - seemsEmpty(b) || b.syncOrder - a.syncOrder);
  const [first] = available;
  if (first === undefined) {
    const kind = hasRestoredIsr(replicas) ? "restored-absent" : "no-replica";
    return { kind, reason: "no replica is available" };
  }
  const leader = available.find(({ brokerId }) => truncatedBy(brokerId, replicas).length === 0);
  if (leader === undefined) return rivalsOf(first, replicas);
  return (acceptsDoubt ? null : doubtAbout(leader, replicas)) ?? leader.brokerId;
}

/** Describes what electing `leaderId` may lose. Null if no other replica appears to have more. */
export function lossWith(leaderId: number, replicas: readonly ReplicaEvidence[]): Obstacle | null {
  const truncated = truncatedBy(leaderId, replicas);
  if (truncated.length === 0) return null;
  const reason = `${named(truncated)} may have messages that broker ${leaderId} lacks`;
  return { kind: "loss", reason };
}

function rivalsOf(first: ReplicaEvidence, replicas: readonly ReplicaEvidence[]): Obstacle {
  const rivals = truncatedBy(first.brokerId, replicas);
  const absent = rivals.filter(({ isAvailable }) => !isAvailable);
  if (absent.length > 0 && hasRestoredIsr(replicas)) {
    const reason = `the ISR dates from a restore, so ${named(absent)} can be ahead or behind`;
    return { kind: "restored-absent", reason };
  }
  if (absent.length > 0)
    return {
      kind: "unavailable",
      reason: `${named(absent)} may have newer messages, but cannot lead now`,
    };
  const reason = `each of ${named([first, ...rivals])} may have messages that another one lacks`;
  return { kind: "undecided", reason };
}

/**
 * Finds a gap in the evidence. The controller would allow the election, but we require `--accept`.
 */
function doubtAbout(
  leader: ReplicaEvidence,
  replicas: readonly ReplicaEvidence[],
): Obstacle | null {
  const others = replicas.filter((one) => one !== leader && one.endOffset !== 0);
  const isUnmeasured = (one: ReplicaEvidence) =>
    one.endOffset === undefined || leader.endOffset === undefined;
  const different = others.filter((one) => isUnmeasured(one) || one.endOffset !== leader.endOffset);
  if (different.length > 0 && hasRestoredIsr(replicas)) {
    const reason = `the ISR dates from a restore, and does not show which of ${named([leader, ...different])} were in sync`;
    return { kind: "restored-unproven", reason };
  }
  const unmeasured = others
    .filter((one) => one.isEmptied || one.syncOrder === leader.syncOrder)
    .filter(isUnmeasured);
  if (unmeasured.length === 0) return null;
  const reason = `only the log end offsets can show whether ${named(unmeasured)} may have more than broker ${leader.brokerId}`;
  return { kind: "unmeasured", reason };
}

function hasRestoredIsr(replicas: readonly ReplicaEvidence[]): boolean {
  return replicas.some(({ isRestored }) => isRestored);
}

function named(replicas: readonly ReplicaEvidence[]): string {
  return brokerList(replicas.map(({ brokerId }) => brokerId).sort((a, b) => a - b));
}

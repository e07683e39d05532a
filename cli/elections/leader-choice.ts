// Chooses the leader of an offline partition from the sizes of its replicas, and the order in which
// they left the ISR.

import type { KafkaPartition } from "../../client/quorate-client.ts";
import { brokerList } from "../../client/sentences/words.ts";
import {
  type ReplicaEvidence,
  syncOrderOf,
  truncatedBy,
} from "../../src/state/partitions/replica-evidence.ts";
import { type LogDirs, partitionName, replicaBytes } from "../sizes/log-dirs.ts";

export interface Replica extends ReplicaEvidence {
  /** Whether its broker is active and its directory online. */
  readonly isAvailable: boolean;
}

/** Why a partition gets no leader. The operator gets one remedy for each kind. */
export interface Obstacle {
  readonly kind: "no-replica" | "unavailable" | "undecided" | "emptied" | "unknown-sizes" | "loss";
  readonly reason: string;
}

/** The replicas on registered brokers. Any other replica is gone as far as the cluster knows. */
export function replicasOf(
  partition: KafkaPartition,
  registeredIds: ReadonlySet<number>,
  logDirs: LogDirs,
): Replica[] {
  const {
    isr,
    elr,
    adding_replicas: addingReplicas,
    candidates = [],
    disk_problems = [],
  } = partition;
  return candidates
    .filter(({ broker_id }) => registeredIds.has(broker_id))
    .map(({ broker_id: brokerId, is_active: isActive, left_isr_epoch: epoch }) => {
      const problem = disk_problems.find((one) => one.broker_id === brokerId)?.problem;
      return {
        brokerId,
        isEmptied: problem === "emptied",
        isAvailable: isActive && (problem === undefined || problem === "emptied"),
        syncOrder: syncOrderOf({ isr, elr, addingReplicas }, brokerId, epoch ?? 0),
        bytes: replicaBytes(logDirs, brokerId, partitionName(partition)),
      };
    });
}

/** The id of the available replica to which no other one would lose messages. */
export function chooseLeader(
  replicas: readonly Replica[],
  acceptsUnknownSizes: boolean,
): number | Obstacle {
  const seemsEmpty = (one: Replica) => Number(one.isEmptied && !one.bytes);
  const available = replicas
    .filter(({ isAvailable }) => isAvailable)
    .sort((a, b) => seemsEmpty(a) - seemsEmpty(b) || b.syncOrder - a.syncOrder);
  const [first] = available;
  if (first === undefined) return { kind: "no-replica", reason: "no replica is available" };
  const leader = available.find(({ brokerId }) => truncatedBy(brokerId, replicas).length === 0);
  if (leader === undefined) return rivalsOf(first, replicas);
  return doubtAbout(leader, replicas, acceptsUnknownSizes) ?? leader.brokerId;
}

/** Null if no replica is known to have more messages than that of `leaderId`. */
export function lossWith(leaderId: number, replicas: readonly Replica[]): Obstacle | null {
  const truncated = truncatedBy(leaderId, replicas);
  if (truncated.length === 0) return null;
  const reason = `${named(truncated)} may have messages that broker ${leaderId} lacks`;
  return { kind: "loss", reason };
}

function rivalsOf(first: Replica, replicas: readonly Replica[]): Obstacle {
  const rivals = truncatedBy(first.brokerId, replicas);
  const absent = rivals.filter(({ isAvailable }) => !isAvailable);
  if (absent.length > 0)
    return { kind: "unavailable", reason: `${named(absent)} may have more, but cannot lead now` };
  const reason = `each of ${named([first, ...rivals])} may have messages that another one lacks`;
  return { kind: "undecided", reason };
}

/** The controller allows these choices, but the command does not make them unasked. */
function doubtAbout(
  leader: Replica,
  replicas: readonly Replica[],
  acceptsUnknownSizes: boolean,
): Obstacle | null {
  const others = replicas.filter((one) => one !== leader);
  const withData = others.filter((one) => one.isEmptied && one.bytes && one.bytes !== leader.bytes);
  if (withData.length > 0 && !leader.isEmptied) {
    const reason = `broker ${leader.brokerId} seems most complete, but the emptied replica on ${named(withData)} has data`;
    return { kind: "emptied", reason };
  }
  const unmeasured = others
    .filter((one) => one.isEmptied || one.syncOrder === leader.syncOrder)
    .filter((one) => one.bytes !== 0 && (one.bytes === undefined || leader.bytes === undefined));
  if (unmeasured.length === 0 || acceptsUnknownSizes) return null;
  const reason = `only the log sizes can show whether ${named(unmeasured)} may have more than broker ${leader.brokerId}`;
  return { kind: "unknown-sizes", reason };
}

function named(replicas: readonly Replica[]): string {
  return brokerList(replicas.map(({ brokerId }) => brokerId));
}

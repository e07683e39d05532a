/**
 * Says why a broker or a replica is skipped or causes a wait, and what an operator can do about it.
 * Plans, operations and the stop check share these sentences. They name no topic, because the
 * reader may lack the permission to describe it.
 */

import { listedWithoutCount } from "../../base/name-list.ts";
import type { Uuid } from "../../base/uuid.ts";
import { isInMaintenance, type MetadataView, type PartitionState } from "../model/metadata-view.ts";
import { COMMANDS, OPTIONS } from "../model/operator-commands.ts";
import { isActive } from "./leader-election.ts";
import { hasUncordonedDirs } from "./placement.ts";
import { diskProblemOf, leaderCandidates } from "./replica-problems.ts";

/**
 * The most brokers or directories that a message names. An OperationRecord stores up to 20
 * messages.
 */
const MAX_NAMED = 3;
/** The most brokers that a message about a whole plan names. */
const MAX_NAMED_DESTINATIONS = 20;

const REPAIR = "Repair or replace the disk, and restart the broker.";

/** Says why a broker is not active, or returns null if it is. */
export function absenceOf(view: MetadataView, brokerId: number): string | null {
  if (isActive(view, brokerId)) return null;
  const broker = view.broker(brokerId);
  const state = broker === null ? "not registered" : broker.fenced ? "fenced" : "shutting down";
  return `Broker ${brokerId} is ${state}. Start it again.`;
}

/** Says that a broker is in maintenance, or returns null if it is not. */
export function reservationOf(view: MetadataView, brokerId: number): string | null {
  const broker = view.broker(brokerId);
  if (!isInMaintenance(broker)) return null;
  const subject = `Broker ${brokerId} is in maintenance for "${broker?.maintenance?.holder}"`;
  return broker?.maintenance?.state === "recovering"
    ? `${subject} until it is running and in sync.`
    : `${subject}. When that work is done, run ${COMMANDS.endMaintenance(brokerId)}.`;
}

/** Why a broker gets no new replica; null if it can get one. */
export function destinationObstacle(view: MetadataView, brokerId: number): string | null {
  const broker = view.broker(brokerId);
  if (view.leavingBrokerIds().includes(brokerId))
    return `Broker ${brokerId} is decommissioned. To use it again, run ${COMMANDS.recommission(brokerId)}.`;
  if (broker === null || !isActive(view, brokerId)) return absenceOf(view, brokerId);
  if (broker.failedLogDirs.length > 0)
    return `Broker ${brokerId} has a failed log directory${inBrackets(broker.failedLogDirs)}. ${REPAIR}`;
  if (hasUncordonedDirs(broker)) return reservationOf(view, brokerId);
  return `All log directories of broker ${brokerId} are cordoned. Remove one from its config cordoned.log.dirs.`;
}

export function destinationObstacles(view: MetadataView, brokerIds: readonly number[]): string {
  return firstSentences(brokerIds, (id) => destinationObstacle(view, id), MAX_NAMED_DESTINATIONS);
}

/** Why a replica can neither lead nor fetch; null if it is online. */
export function offlineReason(
  view: MetadataView,
  partition: PartitionState,
  brokerId: number,
): string | null {
  const absence = absenceOf(view, brokerId);
  if (absence !== null) return absence;
  const problem = diskProblemOf(view, partition, brokerId);
  const subject = `The replica on broker ${brokerId} is in`;
  if (problem === "missing")
    return `${subject} a log directory that the broker no longer has. Restart the broker with that directory.`;
  if (problem !== "failed") return null;
  return `${subject} a failed log directory${inBrackets(view.broker(brokerId)?.failedLogDirs ?? [])}. ${REPAIR}`;
}

/** Why these replicas are not in the ISR of a partition that has a leader. */
export function lagReasons(
  view: MetadataView,
  partition: PartitionState,
  brokerIds: readonly number[],
): string {
  return firstSentences(
    brokerIds,
    (id) => offlineReason(view, partition, id) ?? `Broker ${id} is catching up.`,
  );
}

/** Says that a partition is offline, why, and how to bring it back. */
export function leaderlessReason(view: MetadataView, partition: PartitionState): string {
  const candidates = leaderCandidates(view, partition) ?? [];
  if (candidates.some(({ isRestored }) => isRestored))
    return `The partition has no leader, and its ISR dates from a restore. Before you start a broker, run ${COMMANDS.electUncleanLeader}, which names the choices.`;
  const electable = candidates.filter(({ isAwaited }) => isAwaited);
  const reasons = firstSentences(
    (electable.length > 0 ? electable : candidates).map(({ brokerId }) => brokerId),
    (id) => offlineReason(view, partition, id) ?? `The replica on broker ${id} may lack messages.`,
  );
  return `The partition has no leader. ${reasons} If no complete replica will return, ${COMMANDS.electUncleanLeader} compares the others, and names the choices. If all replicas are gone, the messages are lost: add ${OPTIONS.restartEmpty} to restart the partition empty, or delete the topic.`;
}

/** The sentences about the first brokers, and the number of the others. */
function firstSentences(
  brokerIds: readonly number[],
  sentenceOf: (brokerId: number) => string | null,
  limit = MAX_NAMED,
): string {
  const sentences = brokerIds.slice(0, limit).flatMap((id) => sentenceOf(id) ?? []);
  if (brokerIds.length > limit)
    sentences.push(`Other brokers affected: ${brokerIds.length - limit}.`);
  return sentences.join(" ");
}

/** "broker 11", "brokers 11, 12". */
export function brokersText(brokerIds: readonly number[]): string {
  return `${brokerIds.length === 1 ? "broker" : "brokers"} ${brokerIds.join(", ")}`;
}

function inBrackets(directories: readonly Uuid[]): string {
  return directories.length === 0 ? "" : ` (${listedWithoutCount(directories, MAX_NAMED)})`;
}

// Finds the Kafka messages that would be lost if the cluster returned to older metadata, by
// comparing it with the brokers' partition folders. There are two causes. Brokers discard replicas
// that the metadata does not assign to them ("strays"). And an outdated ISR can let a replica that
// is behind become leader, so that the others truncate their logs ("lags").

import { RESTORED_ISR_STEPS } from "../../client/sentences/disks.ts";
import { listed } from "../../src/base/name-list.ts";
import type { MetadataView, PartitionState } from "../../src/state/model/metadata-view.ts";
import type { LogDirectory, StoredReplica } from "./sources/log-directory.ts";

/**
 * A replica that may be elected, although `best` has messages from `fromOffset` on that it lacks.
 */
interface Lag {
  readonly brokerId: number;
  readonly role: string;
  readonly fromOffset: number;
  readonly best: StoredReplica;
}

/**
 * A line of the plan for each loss, and the message of the risk `data-loss`; null without a loss.
 * `mayBeNewer` says whether a broker may have acted on newer metadata than `view`.
 */
export function lostMessages(
  view: MetadataView,
  directories: readonly LogDirectory[],
  mayBeNewer: (brokerId: number) => boolean,
): { readonly lines: string[]; readonly risk: string | null } {
  const replicas = directories.flatMap((directory) => directory.replicas);
  const strays = replicas.filter(
    ({ topicId, index, brokerId }) => !view.partition(topicId, index)?.replicas.includes(brokerId),
  );
  const readIds = new Set(
    directories.filter((one) => one.hasCheckpoints).map(({ node }) => node.directoryId),
  );
  const partitions = Map.groupBy(replicas, ({ topicId, index }) => `${topicId}-${index}`);
  const lags = [...partitions.values()].flatMap((stored) => {
    // Skip brokers whose metadata is not newer. The ISR is right for them, and offsets differ only
    // because we read running brokers at different times.
    const [best] = stored.filter(({ brokerId }) => mayBeNewer(brokerId)).sort(newestFirst);
    return best === undefined ? [] : lagsBehind(best, stored, view, readIds);
  });
  const sentences = [
    strays.length > 0 &&
      `The metadata lacks replicas that brokers store and would discard: ${listed(strays.map(placeOf))}.`,
    lags.length > 0 &&
      `A replica that is behind can lead, and the others would then truncate: ${listed(lags.map(({ best }) => nameOf(best)))}.`,
  ].filter((sentence) => sentence !== false);
  const advice = "See docs/operating/recovery.md#messages-at-risk.";
  return {
    lines: [
      ...new Set(strays.map((replica) => strayLine(replica, view))),
      ...lags.map(lagLine),
      ...unreadLines(view, directories, readIds, mayBeNewer),
    ],
    risk: sentences.length === 0 ? null : [...sentences, advice].join(" "),
  };
}

/**
 * Advice for keeping the messages of brokers whose directories `lostMessages` could not compare.
 */
export function uncomparedAdvice(
  view: MetadataView,
  directories: readonly LogDirectory[],
  mayBeNewer: (brokerId: number) => boolean,
): string[] {
  const all = view.brokers().map(({ brokerId }) => brokerId);
  const ids = all.filter(
    (id) => mayBeNewer(id) && !directories.some((one) => one.node.id === id && one.hasCheckpoints),
  );
  if (ids.length === 0 || all.length === 1) return [];
  return [
    `Messages at risk: the replicas on brokers ${listed(ids)} were not compared. If one has fallen behind and becomes the leader, the others discard acknowledged messages.`,
    "To prevent that, take step 1 before the new controllers start, and the other steps afterwards:",
    ...RESTORED_ISR_STEPS,
  ];
}

function nameOf({ topicName, index }: StoredReplica): string {
  return `${topicName}-${index}`;
}

function placeOf(replica: StoredReplica): string {
  return `${nameOf(replica)} on broker ${replica.brokerId}`;
}

function strayLine(replica: StoredReplica, view: MetadataView): string {
  const { topicId, topicName, index } = replica;
  const partition = view.partition(topicId, index);
  if (partition !== null)
    return `Moved replica: ${placeOf(replica)}. The metadata assigns it to brokers ${listed(partition.replicas)}.`;
  if (view.topicById(topicId) !== null) return `Unknown partition: ${nameOf(replica)}.`;
  const isNameTaken = view.topicByName(topicName) !== null;
  return `Unknown topic: ${topicName}.${isNameTaken ? " The metadata has another topic of that name." : ""}`;
}

function lagLine({ brokerId, role, fromOffset, best }: Lag): string {
  return `Replica behind: ${nameOf(best)} on broker ${brokerId}, ${role}, may lack offsets ${fromOffset} to ${best.endOffset - 1}, which broker ${best.brokerId} has.`;
}

/**
 * Orders replicas by their last message's epoch, and then by length. Length alone would mislead,
 * because a former leader's log can end with messages that were never committed.
 */
function newestFirst(a: StoredReplica, b: StoredReplica): number {
  const lastEpoch = ({ epochs, endOffset }: StoredReplica) =>
    epochs.findLast(({ startOffset }) => startOffset < endOffset)?.epoch ?? -1;
  return lastEpoch(b) - lastEpoch(a) || b.endOffset - a.endOffset;
}

function lagsBehind(
  best: StoredReplica,
  stored: readonly StoredReplica[],
  view: MetadataView,
  readIds: ReadonlySet<string>,
): Lag[] {
  const partition = view.partition(best.topicId, best.index);
  if (partition === null) return [];
  return partition.replicas.flatMap((brokerId, position) => {
    const role = electableRole(partition, brokerId);
    const replica = stored.find((one) => one.brokerId === brokerId);
    const isRead = replica !== undefined || readIds.has(partition.directories[position] ?? "");
    if (role === null || !isRead) return [];
    const fromOffset = replica === undefined ? 0 : sharedEndOffset(replica, best);
    return fromOffset < best.endOffset ? [{ brokerId, role, fromOffset, best }] : [];
  });
}

/** Says why the broker could lead without an unclean election, or returns null if it could not. */
function electableRole({ leader, isr, elr }: PartitionState, brokerId: number): string | null {
  if (leader === brokerId) return "the leader";
  if (isr.includes(brokerId)) return "in the ISR";
  return elr.includes(brokerId) ? "an eligible leader" : null;
}

/**
 * Where a replica stops matching `best`. However long its log, it lacks all later epochs (KIP-101).
 */
function sharedEndOffset({ epochs, endOffset }: StoredReplica, best: StoredReplica): number {
  const last = epochs.at(-1);
  const unknown = last && best.epochs.find(({ epoch }) => epoch > last.epoch);
  return Math.min(endOffset, unknown?.startOffset ?? endOffset);
}

/**
 * Notes the brokers that were only partly compared. `unverified` covers those not compared at all.
 */
function unreadLines(
  view: MetadataView,
  directories: readonly LogDirectory[],
  readIds: ReadonlySet<string>,
  mayBeNewer: (brokerId: number) => boolean,
): string[] {
  const brokerIds = [...new Set(directories.map(({ node }) => node.id))].filter(
    (id) => mayBeNewer(id) && view.broker(id)?.logDirs.some((one) => !readIds.has(one)),
  );
  if (brokerIds.length === 0) return [];
  return [
    `Note: Not all partitions of brokers ${listed(brokerIds)} were compared. Pass each of their log.dirs that still exists, with its checkpoint files.`,
  ];
}

/**
 * Sets the replication throttles (KIP-73) for the active moves of an operation, and restores the
 * configs afterwards.
 */

import type { Steps } from "../../base/steps.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { configRecord } from "../configs/config-records.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import type {
  ActiveMove,
  OperationState,
  ThrottledBroker,
  ThrottledTopic,
} from "../model/operation-state.ts";
import { without } from "./move-steps.ts";

/** The longest value of a ConfigRecord. */
const MAX_LIST_LENGTH = 32_767;
/**
 * The total length of the lists that one batch writes. Topic owners can make their lists so long
 * that 50 of them would not fit in a batch. The rest change in the executor's next round.
 */
const MAX_BATCH_LIST_LENGTH = 16 * MAX_LIST_LENGTH;

interface Throttles {
  readonly records: NewRecord[];
  readonly throttledTopics: ThrottledTopic[];
  readonly throttledBrokers: ThrottledBroker[];
}

/**
 * Returns the config records that throttle exactly `operation.moves`, and the settings that the
 * operation will later have to undo.
 */
export function* decideThrottles(view: MetadataView, operation: OperationState): Steps<Throttles> {
  const throttles: Throttles = { records: [], throttledTopics: [], throttledBrokers: [] };
  const moves = operation.rateBytesPerSecond > 0 ? operation.moves : [];
  // Each change makes a broker reload its configuration, so a rate stays as long as any move is
  // active.
  const rate = moves.length > 0 ? String(operation.rateBytesPerSecond) : null;
  let writtenLength = 0;
  for (const isLeader of [true, false]) {
    const brokersOf = ({ from, to }: ActiveMove) => (isLeader ? from : without(to, from));
    const topics = operation.throttledTopics.filter((one) => one.isLeader === isLeader);
    for (const topicId of new Set([...topics, ...moves].map((one) => one.topicId))) {
      const entries = moves
        .filter((move) => move.topicId === topicId)
        .flatMap((move) => brokersOf(move).map((id) => `${move.partitionIndex}:${id}`));
      const owned = topics.find((one) => one.topicId === topicId);
      if (writtenLength < MAX_BATCH_LIST_LENGTH)
        writtenLength += setEntries(view, throttles, { topicId, isLeader, entries }, owned);
      else if (owned !== undefined) throttles.throttledTopics.push(owned);
      yield;
    }
    const brokers = operation.throttledBrokers.filter((one) => one.isLeader === isLeader);
    const involved = moves.flatMap(brokersOf).filter((id) => view.broker(id) !== null);
    for (const brokerId of new Set([...brokers.map((one) => one.brokerId), ...involved])) {
      const owned = brokers.find((one) => one.brokerId === brokerId);
      setRate(view, throttles, { brokerId, isLeader, rate }, owned);
      yield;
    }
  }
  return throttles;
}

/**
 * Replaces the operation's own entries in a list of throttled replicas, and keeps those of other
 * clients. Returns the length of the list that it writes.
 */
function setEntries(
  view: MetadataView,
  { records, throttledTopics }: Throttles,
  wanted: Omit<ThrottledTopic, "wasSet">,
  owned: ThrottledTopic | undefined,
): number {
  const resourceName = view.topicById(wanted.topicId)?.name;
  if (resourceName === undefined) return 0;
  const name = `${sideOf(wanted.isLeader)}.replication.throttled.replicas`;
  const current = view.configs(ConfigResource.TOPIC, resourceName).get(name) ?? null;
  // The wildcard covers the moves, and cannot be combined with entries.
  if (current?.includes("*")) return 0;
  const own = new Set(owned?.entries);
  const foreign = (current?.trim() ? current.split(",") : []).filter((one) => !own.has(one.trim()));
  const known = new Set(foreign.map((one) => one.trim()));
  const missing = wanted.entries.filter((entry) => !known.has(entry));
  const entries = [...foreign, ...missing].join().length > MAX_LIST_LENGTH ? [] : missing;
  const wasSet = current !== null && (owned?.wasSet ?? true);
  const value = [...foreign, ...entries].join() || (wasSet ? "" : null);
  if (entries.length > 0) throttledTopics.push({ ...wanted, entries, wasSet });
  if (value === current) return 0;
  records.push(configRecord({ resourceType: ConfigResource.TOPIC, resourceName }, name, value));
  return value?.length ?? 0;
}

/**
 * Sets a broker's rate, or restores its previous value if `rate` is null. If another client has
 * changed the config meanwhile, we leave that value until the operation's rate changes, and restore
 * it at the end. If the client has deleted the config, we set it again.
 */
function setRate(
  view: MetadataView,
  { records, throttledBrokers }: Throttles,
  { brokerId, isLeader, rate }: { brokerId: number; isLeader: boolean; rate: string | null },
  owned: ThrottledBroker | undefined,
): void {
  const resourceName = String(brokerId);
  const name = `${sideOf(isLeader)}.replication.throttled.rate`;
  const current = view.configs(ConfigResource.BROKER, resourceName).get(name) ?? null;
  const previous = owned?.value === current ? owned.previous : current;
  const value = owned?.value === rate ? (current ?? rate) : (rate ?? previous);
  if (rate !== null) throttledBrokers.push({ brokerId, isLeader, value: rate, previous });
  if (value === current) return;
  records.push(configRecord({ resourceType: ConfigResource.BROKER, resourceName }, name, value));
}

function sideOf(isLeader: boolean): string {
  return isLeader ? "leader" : "follower";
}

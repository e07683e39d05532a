/** Describes voter changes, and the progress of nodes that are about to join the quorum. */

import type { KafkaQuorum, QuorumReplica, VoterSetChange } from "../generated/types.ts";
import { grouped, idList, idSet } from "./words.ts";

export interface JoiningNode {
  readonly replica: QuorumReplica;
  /** The share of the committed log that it has, from 0 to 99; null once it has caught up. */
  readonly percent: number | null;
  readonly text: string;
}

/** Several times the interval at which an idle observer fetches. */
const RECENT_MS = 3000;
/** Caps the list, because any client with CLUSTER_ACTION can fetch under any number of IDs. */
const MAX_JOINING_NODES = 10;

/**
 * Describes a voter set, as in "controller 4 became a voter: the voters are now 1, 2, 3, 4". The
 * first voter set in a log has no `change`.
 */
export function voterSetText(ids: readonly number[], change: VoterSetChange | undefined): string {
  const phrase = (of: readonly number[] = [], one: string, many: string): string[] => {
    if (of.length === 0) return [];
    return [of.length === 1 ? `controller ${of} ${one}` : `controllers ${idList(of)} ${many}`];
  };
  const changed = [
    ...phrase(change?.removed_ids, "was removed from the voters", "were removed from the voters"),
    ...phrase(change?.added_ids, "became a voter", "became voters"),
  ];
  const moved = phrase(change?.moved_ids, "got a new address", "got new addresses");
  const all = [...changed, ...moved].join(", ");
  if (all === "") return `the voters ${idSet(ids)} were written to the log`;
  return changed.length === 0 ? all : `${all}: the voters are now ${idSet(ids)}`;
}

/** The observers with these ids, the one with the latest fetch first. */
export function observersAmong(
  { observers }: KafkaQuorum,
  ids: readonly number[],
): QuorumReplica[] {
  return observers
    .filter(({ replica_id: id }) => ids.includes(id))
    .sort((a, b) => b.last_fetch_timestamp_ms - a.last_fetch_timestamp_ms);
}

/**
 * Whether this voter's controller has come back with a new directory, and so cannot vote. It then
 * appears as an observer with the same ID, whose last fetch is more than `marginMs` after the
 * voter's.
 */
export function awaitsReplacement(
  quorum: KafkaQuorum,
  voter: QuorumReplica,
  marginMs = RECENT_MS,
): boolean {
  const [observer] = observersAmong(quorum, [voter.replica_id]);
  if (observer === undefined || voter.is_leader) return false;
  return observer.last_fetch_timestamp_ms - voter.last_fetch_timestamp_ms > marginMs;
}

/**
 * Lists the observers that are fetching but are not registered brokers, with registered controllers
 * first. A controller registers only once it has caught up. Until then it looks like a new broker,
 * so we just call it a node.
 */
export function joiningNodes(
  { voters, observers, high_watermark: highWatermark }: KafkaQuorum,
  known: { readonly brokerIds: readonly number[]; readonly controllerIds: readonly number[] },
): JoiningNode[] {
  // Our clock may differ from the leader's, which the leader reports as its own last fetch time.
  const sinceMs = Math.max(...voters.map((one) => one.last_fetch_timestamp_ms)) - RECENT_MS;
  const brokerIds = new Set(known.brokerIds);
  const isController = ({ replica_id: id }: QuorumReplica) => known.controllerIds.includes(id);
  const describe = (replica: QuorumReplica): JoiningNode => {
    const { replica_id: id, last_caught_up_timestamp_ms: caughtUpMs } = replica;
    const disk = voters.some(({ replica_id }) => replica_id === id) ? " with a new directory" : "";
    const name = `${isController(replica) ? "Controller" : "Node"} ${id}${disk}`;
    const offset = Math.max(replica.log_end_offset, 0);
    if (offset >= highWatermark || caughtUpMs >= sinceMs)
      return { replica, percent: null, text: `${name} has caught up, but is not a voter yet.` };
    const percent = Math.floor((100 * offset) / highWatermark);
    const text = `${name} is catching up: offset ${grouped(offset)} of ${grouped(highWatermark)} (${percent} %).`;
    return { replica, percent, text };
  };
  return observers
    .filter((one) => !brokerIds.has(one.replica_id) && one.last_fetch_timestamp_ms >= sinceMs)
    .sort((a, b) => +isController(b) - +isController(a) || a.replica_id - b.replica_id)
    .slice(0, MAX_JOINING_NODES)
    .map(describe);
}

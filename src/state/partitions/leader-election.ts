/** Elects the leader of a partition among its replicas (KIP-704, KIP-858, KIP-966). */

import type { Uuid } from "../../base/uuid.ts";
import {
  type BrokerState,
  isInMaintenance,
  type MetadataView,
  NO_LEADER,
  type PartitionState,
  type ViewCache,
} from "../model/metadata-view.ts";
import { bestSurvivors, eligibleReplicas, isEmptied, ranked } from "../model/survivors.ts";

/**
 * `preferred` elects the first replica if it is eligible; `online` keeps an eligible leader; `unclean` accepts any active
 * replica if none is eligible.
 */
export type ElectionMode = "preferred" | "online" | "unclean";

/** Reserved directory ids (KIP-858): not assigned yet, lost, and not reported yet since the migration from ZooKeeper. */
export const UNASSIGNED_DIR: Uuid = "AAAAAAAAAAAAAAAAAAAAAQ";
export const LOST_DIR: Uuid = "AAAAAAAAAAAAAAAAAAAAAg";
export const MIGRATING_DIR: Uuid = "AAAAAAAAAAAAAAAAAAAAAA";

interface Election {
  readonly mode: ElectionMode;
  readonly replicas: readonly number[];
  /** The ISR and ELR after the change. */
  readonly isr: readonly number[];
  readonly elr: readonly number[];
  readonly lastKnownElr: readonly number[];
  readonly currentLeader: number;
  readonly elrEnabled: boolean;
  isAcceptable(replica: number): boolean;
  /** These brokers lead only if no other replica is eligible. */
  readonly lastResortIds: readonly number[];
  /** The partition whose history ranks the replicas. Undefined for Apache's rules. */
  readonly ranking: PartitionState | undefined;
}

interface Elected {
  /** -1 when no replica is eligible. */
  readonly leader: number;
  /** True when the leader may lack committed messages. */
  readonly unclean: boolean;
  /** True when a survivor is elected in place of an emptied replica. */
  readonly replacesEmptied?: boolean;
}

/** An emptied replica does not lead while a survivor exists, because the survivor would truncate its log to that of the leader. */
export function electLeader(election: Election): Elected {
  const { ranking, replicas } = election;
  const elected = electAmongAcceptable(election);
  if (ranking === undefined || !isEmptied(ranking, elected.leader)) return elected;
  const best = bestSurvivors(ranking, replicas);
  if (best.length === 0) return elected;
  const isSurvivor = (id: number) => !isEmptied(ranking, id);
  const isAcceptable = (id: number) => isSurvivor(id) && election.isAcceptable(id);
  const other = electAmongAcceptable({ ...election, isAcceptable });
  // An eligible survivor has all committed messages, so it is worth waiting for.
  if (other.leader !== NO_LEADER || eligibleReplicas(election).some(isSurvivor)) return other;
  // A survivor that left the ISR earlier would make the best ones truncate.
  const leader = best.find(isAcceptable);
  return leader === undefined ? other : { leader, unclean: true, replacesEmptied: true };
}

function electAmongAcceptable(election: Election): Elected {
  const clean = electWithLastResort(election);
  if (clean !== NO_LEADER) return { leader: clean, unclean: false };
  const { mode, replicas, isr, elr, lastKnownElr, elrEnabled, isAcceptable, ranking } = election;
  if (elrEnabled && isr.length === 0 && elr.length === 0) {
    const [lastKnown] = lastKnownElr;
    if (lastKnown !== undefined && lastKnownElr.length === 1 && isAcceptable(lastKnown)) {
      return { leader: lastKnown, unclean: true };
    }
  }
  if (mode !== "unclean") return { leader: NO_LEADER, unclean: false };
  const candidates = ranking === undefined ? replicas : ranked(ranking, replicas);
  const uncleanLeader = candidates.find((replica) => isAcceptable(replica));
  return { leader: uncleanLeader ?? NO_LEADER, unclean: uncleanLeader !== undefined };
}

function electWithLastResort(election: Election): number {
  const { lastResortIds } = election;
  if (lastResortIds.length === 0) return electCleanly(election);
  const isAcceptable = (id: number) => !lastResortIds.includes(id) && election.isAcceptable(id);
  const leader = electCleanly({ ...election, isAcceptable });
  return leader === NO_LEADER ? electCleanly(election) : leader;
}

function electCleanly(election: Election): number {
  const { mode, replicas, isr, elr, currentLeader, isAcceptable } = election;
  const eligible = isr.length === 0 ? elr : isr;
  const isValid = (replica: number): boolean => eligible.includes(replica) && isAcceptable(replica);
  const [preferred] = replicas;
  if (mode === "preferred" && preferred !== undefined && isValid(preferred)) return preferred;
  if (isValid(currentLeader)) return currentLeader;
  return replicas.find(isValid) ?? NO_LEADER;
}

/** True when the broker is registered, unfenced, not in a controlled shutdown, and not being removed from its partitions. */
export function isActive(view: MetadataView, brokerId: number): boolean {
  const broker = view.broker(brokerId);
  if (broker === null || broker.fenced || broker.inControlledShutdown) return false;
  return view.node.departures?.()?.isBrokerDeparting(brokerId) !== true;
}

const MAINTENANCE_IDS: ViewCache<{ ids: readonly number[] | null }> = {
  group: "brokers",
  create: () => ({ ids: null }),
};

/** The ids of the brokers in maintenance. Usually there are none. */
export function maintenanceIds(view: MetadataView): readonly number[] {
  const cached = view.cached(MAINTENANCE_IDS);
  cached.ids ??= view
    .brokers()
    .filter(isInMaintenance)
    .map(({ brokerId }) => brokerId);
  return cached.ids;
}

/** True when the broker has a replica of the partition in a directory that is not known to be offline (KIP-858). */
export function isDirectoryOnline(
  view: MetadataView,
  partition: PartitionState,
  brokerId: number,
): boolean {
  const directory = partition.directories[partition.replicas.indexOf(brokerId)];
  // An ELR can contain a broker whose replica a reassignment has removed.
  const broker = view.broker(brokerId);
  if (directory === undefined || broker === null || !isDirectoryOf(broker, directory)) return false;
  return view.node.departures?.()?.isDirectoryDeparting(directory) !== true;
}

/** The work budget does not count the search, which is repeated for each replica of each partition. */
const MAX_SEARCHED_DIRS = 16;
const DIRECTORY_SETS = new WeakMap<readonly Uuid[], ReadonlySet<Uuid>>();

/** True when the directory is online or not known yet. */
export function isDirectoryOf({ logDirs }: BrokerState, directory: Uuid): boolean {
  if (directory === UNASSIGNED_DIR || directory === MIGRATING_DIR) return true;
  if (directory === LOST_DIR) return false;
  if (logDirs.length <= MAX_SEARCHED_DIRS)
    return logDirs.length === 0 || logDirs.includes(directory);
  const known = DIRECTORY_SETS.get(logDirs) ?? new Set(logDirs);
  DIRECTORY_SETS.set(logDirs, known);
  return known.has(directory);
}

// Predicts the bytes that moves copy between brokers.

import {
  type LogDirs,
  type NamedPartition,
  partitionBytes,
  partitionName,
  replicaBytes,
  sumOf,
} from "./log-dirs.ts";

export interface Move extends NamedPartition {
  readonly from_replicas: readonly number[];
  readonly to_replicas: readonly number[];
}

/** The replicas that a broker has yet to copy. */
export interface Arrivals {
  readonly count: number;
  readonly bytes: number;
  readonly largestBytes: number;
}

export const NO_ARRIVALS: Arrivals = { count: 0, bytes: 0, largestBytes: 0 };

export interface Copies {
  readonly bytes: number;
  /** The bytes that each broker sends, assuming that each partition's preferred leader sends it. */
  readonly sentBytes: ReadonlyMap<number, number>;
  readonly arrivals: ReadonlyMap<number, Arrivals>;
  /** The names of the partitions that each broker gives up. */
  readonly departures: ReadonlyMap<number, ReadonlySet<string>>;
  /** The moves that copy a partition of unknown size. */
  readonly unknown: readonly Move[];
}

interface CopyOptions {
  /** The moves are in progress, so the bytes that a new replica already has are not counted. */
  readonly areStarted?: boolean;
  /**
   * Copies that are already in progress. Their new replicas are incomplete, so we also look up a
   * partition's size on the brokers that it is leaving.
   */
  readonly backlog?: Copies;
}

export function sumArrivals(a = NO_ARRIVALS, b = NO_ARRIVALS): Arrivals {
  const largestBytes = Math.max(a.largestBytes, b.largestBytes);
  return { count: a.count + b.count, bytes: a.bytes + b.bytes, largestBytes };
}

export function withArrival(arrivals: Arrivals, bytes: number): Arrivals {
  return sumArrivals(arrivals, { count: 1, bytes, largestBytes: bytes });
}

/** Reverts `withArrival`, except that `largestBytes` remains as an upper bound. */
export function withoutArrival(arrivals: Arrivals, bytes: number): Arrivals {
  return { ...arrivals, count: arrivals.count - 1, bytes: arrivals.bytes - bytes };
}

/** What each broker sends, receives and deletes in these moves. */
export function predictCopies(
  logDirs: LogDirs,
  moves: readonly Move[],
  { areStarted = false, backlog }: CopyOptions,
): Copies {
  const earlierDepartures = [...(backlog?.departures ?? [])];
  const sentBytes = new Map<number, number>();
  const arrivals = new Map<number, Arrivals>();
  const departures = new Map<number, Set<string>>();
  const unknown: Move[] = [];
  for (const move of moves) {
    const { from_replicas: from, to_replicas: to } = move;
    const name = partitionName(move);
    const leavingIds = earlierDepartures.filter(([, names]) => names.has(name)).map(([id]) => id);
    const sizeBytes = partitionBytes(logDirs, [...from, ...leavingIds], name);
    const added = to.filter((id) => !from.includes(id));
    const [sender = -1] = from;
    if (sizeBytes === undefined && added.length > 0) unknown.push(move);
    for (const id of added) {
      const copiedBytes = areStarted ? (replicaBytes(logDirs, id, name) ?? 0) : 0;
      const bytes = Math.max((sizeBytes ?? 0) - copiedBytes, 0);
      arrivals.set(id, withArrival(arrivals.get(id) ?? NO_ARRIVALS, bytes));
      sentBytes.set(sender, (sentBytes.get(sender) ?? 0) + bytes);
    }
    for (const id of from.filter((one) => !to.includes(one)))
      departures.set(id, (departures.get(id) ?? new Set<string>()).add(name));
  }
  return { bytes: sumOf(sentBytes.values()), sentBytes, arrivals, departures, unknown };
}

export function isUnreplicatedCopy({ from_replicas, to_replicas }: Move): boolean {
  return from_replicas.length === 1 && to_replicas.some((id) => id !== from_replicas[0]);
}

// Predicts the bytes that moves copy, and how full they make the disks.

import {
  type LogDir,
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

/** Parts of a volume, from 0 on. */
export interface DiskUse {
  readonly before: number;
  readonly peak: number;
  readonly after: number;
}

export interface Copies {
  readonly bytes: number;
  /** By broker. The preferred leader is taken for the sender. */
  readonly sentBytes: ReadonlyMap<number, number>;
  readonly arrivals: ReadonlyMap<number, Arrivals>;
  /** The names of the partitions that each broker gives up. */
  readonly departures: ReadonlyMap<number, ReadonlySet<string>>;
  /** The moves that copy a partition of unknown size. */
  readonly unknown: readonly Move[];
}

/** With the count -1, takes an arrival back. */
export function withArrival(arrivals: Arrivals, bytes: number, count: 1 | -1 = 1): Arrivals {
  return joined(arrivals, { count, bytes: count * bytes, largestBytes: bytes });
}

export function joined(a = NO_ARRIVALS, b = NO_ARRIVALS): Arrivals {
  const largestBytes = Math.max(a.largestBytes, b.largestBytes);
  return { count: a.count + b.count, bytes: a.bytes + b.bytes, largestBytes };
}

/**
 * With `areStarted`, the bytes that a new replica has already are not counted. `earlier` are the
 * copies in progress: a plan counts them as finished, but only the replicas that they replace may
 * have the full size.
 */
export function copiesOf(
  logDirs: LogDirs,
  moves: readonly Move[],
  areStarted = false,
  earlier?: Copies,
): Copies {
  const replaced = [...(earlier?.departures ?? [])];
  const sentBytes = new Map<number, number>();
  const arrivals = new Map<number, Arrivals>();
  const departures = new Map<number, Set<string>>();
  const unknown: Move[] = [];
  for (const move of moves) {
    const { from_replicas: from, to_replicas: to } = move;
    const name = partitionName(move);
    const formerIds = replaced.filter(([, names]) => names.has(name)).map(([id]) => id);
    const size = partitionBytes(logDirs, [...from, ...formerIds], name);
    const added = to.filter((id) => !from.includes(id));
    const [sender = -1] = from;
    if (size === undefined && added.length > 0) unknown.push(move);
    for (const id of added) {
      const copied = areStarted ? (replicaBytes(logDirs, id, name) ?? 0) : 0;
      const bytes = Math.max((size ?? 0) - copied, 0);
      arrivals.set(id, withArrival(arrivals.get(id) ?? NO_ARRIVALS, bytes));
      sentBytes.set(sender, (sentBytes.get(sender) ?? 0) + bytes);
    }
    for (const id of from.filter((one) => !to.includes(one)))
      departures.set(id, (departures.get(id) ?? new Set<string>()).add(name));
  }
  return { bytes: sumOf(sentBytes.values()), sentBytes, arrivals, departures, unknown };
}

/**
 * The use of the directory that gets fullest, among those that get replicas if there are any; null
 * without the size of a volume. Moves run in any order, so the peak assumes that all new replicas
 * arrive before an old one is deleted.
 */
export function diskUse(
  directories: readonly LogDir[],
  arrivals: Arrivals,
  departures: readonly string[] = [],
): DiskUse | null {
  const open = directories.filter(({ isCordoned }) => !isCordoned);
  const shares = sharesOf(open, arrivals.count);
  let fullest: DiskUse | null = null;
  for (const directory of arrivals.count === 0 ? directories : shares.keys()) {
    const { totalBytes, usedBytes, replicas } = directory;
    if (totalBytes === null) return null;
    const expected = (shares.get(directory) ?? 0) * arrivals.bytes;
    // A replica is not divided, so a directory can exceed its share by the largest one.
    const peak =
      (usedBytes + Math.min(expected + arrivals.largestBytes, arrivals.bytes)) / totalBytes;
    if (fullest !== null && fullest.peak >= peak) continue;
    const freed = sumOf(departures.map((name) => replicas.get(name) ?? 0));
    const after = Math.max(usedBytes + expected - freed, 0) / totalBytes;
    fullest = { before: usedBytes / totalBytes, peak, after };
  }
  return fullest;
}

/**
 * The part of the new replicas that each directory gets. A broker chooses the directory with the
 * fewest replicas, however full it is.
 */
function sharesOf(directories: readonly LogDir[], count: number): Map<LogDir, number> {
  const ascending = directories.toSorted((a, b) => a.replicas.size - b.replicas.size);
  let total = count;
  let level = Number.POSITIVE_INFINITY;
  for (const [index, { replicas }] of ascending.entries()) {
    total += replicas.size;
    level = Math.min(level, total / (index + 1));
  }
  const filled = ascending.filter(({ replicas }) => replicas.size < level);
  return new Map(filled.map((one) => [one, (level - one.replicas.size) / count]));
}

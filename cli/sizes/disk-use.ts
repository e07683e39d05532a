// Predicts how full the disks of a broker get when replicas arrive and leave.

import type { Arrivals } from "./copies.ts";
import { type LogDir, sumOf } from "./log-dirs.ts";

/** The used fraction of a volume. A value above 1 means that the replicas do not fit. */
export interface DiskUse {
  readonly before: number;
  /** Moves run in any order, so this assumes that all replicas arrive before any is deleted. */
  readonly peak: number;
  readonly after: number;
}

/**
 * The use of the log directory with the highest peak. If replicas arrive, only the directories that
 * get some count. `departures` are the names of the partitions that leave the broker. Returns null
 * if the size of a volume is unknown, or if no directory can take the replicas.
 */
export function diskUse(
  directories: readonly LogDir[],
  arrivals: Arrivals,
  departures: readonly string[] = [],
): DiskUse | null {
  const uncordoned = directories.filter(({ isCordoned }) => !isCordoned);
  const shares = distributeReplicas(uncordoned, arrivals.count);
  const candidates = arrivals.count === 0 ? directories : shares.keys();
  let fullest: DiskUse | null = null;
  for (const directory of candidates) {
    const { totalBytes, usedBytes, replicas } = directory;
    if (totalBytes === null) return null;
    const expectedBytes = (shares.get(directory) ?? 0) * arrivals.bytes;
    // Replicas cannot be split, so a directory can exceed its share by up to the largest replica.
    const worstCaseBytes = Math.min(expectedBytes + arrivals.largestBytes, arrivals.bytes);
    const peak = (usedBytes + worstCaseBytes) / totalBytes;
    if (fullest !== null && fullest.peak >= peak) continue;
    const freedBytes = sumOf(departures.map((name) => replicas.get(name) ?? 0));
    const after = Math.max(usedBytes + expectedBytes - freedBytes, 0) / totalBytes;
    fullest = { before: usedBytes / totalBytes, peak, after };
  }
  return fullest;
}

/**
 * The fraction of `count` new replicas that each directory gets; it omits those that get none. A
 * broker chooses the directory with the fewest replicas, however full it is. So all receiving
 * directories end with the same number: with 2, 4 and 20 replicas, 10 new ones bring the first two
 * to 8, and their fractions are 0.6 and 0.4.
 */
function distributeReplicas(directories: readonly LogDir[], count: number): Map<LogDir, number> {
  const fewestFirst = directories.toSorted((a, b) => a.replicas.size - b.replicas.size);
  let total = count;
  let finalCount = Number.POSITIVE_INFINITY;
  for (const [index, { replicas }] of fewestFirst.entries()) {
    total += replicas.size;
    // The average falls as long as the added directory is one that receives replicas.
    finalCount = Math.min(finalCount, total / (index + 1));
  }
  const receiving = fewestFirst.filter(({ replicas }) => replicas.size < finalCount);
  return new Map(receiving.map((one) => [one, (finalCount - one.replicas.size) / count]));
}

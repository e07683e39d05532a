/**
 * Majority arithmetic: the high watermark is the largest offset that a majority of the voters has
 * reached (KIP-595).
 */

/** The smallest majority of `voterCount` voters. */
export function majorityOf(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/** The largest value that a majority of the voters has reached; -1 when there are no voters. */
export function reachedByMajority(values: readonly number[]): number {
  const majority = majorityOf(values.length);
  let reached: number | null = null;
  // Counting is faster than sorting: there are few voters, and this runs several times for every
  // change.
  for (const value of values) {
    if (reached !== null && value <= reached) continue;
    if (countFrom(value, values) >= majority) reached = value;
  }
  return reached ?? -1;
}

/** The number of `values` that are `least` or more. */
function countFrom(least: number, values: readonly number[]): number {
  let count = 0;
  for (const value of values) if (value >= least) count += 1;
  return count;
}

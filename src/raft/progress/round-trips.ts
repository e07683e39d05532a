/** Estimates and compares the round trips between voters. */

/** Longer than a round trip between continents. The rest of a response time counts as a delay. */
const MAX_ROUND_TRIP_MS = 300;
/** An estimate is the shortest recent round trip, so most take a little longer. */
export const ROUND_TRIP_MARGIN = 1.25;
/** On a local network, smaller differences are noise. */
const MIN_DIFFERENCE_MS = 2;

/** The estimate falls at once, and rises slowly. Infinity stands for no estimate. */
export function nextRoundTripMs(estimateMs: number, elapsedMs: number): number {
  const sampleMs = Math.min(elapsedMs, MAX_ROUND_TRIP_MS);
  return sampleMs <= estimateMs ? sampleMs : estimateMs + (sampleMs - estimateMs) / 8;
}

/** Whether the first voter is clearly nearer than the second. Often neither of two voters is. */
export function isNearer(
  one: { readonly roundTripMs: number },
  other: { readonly roundTripMs: number },
): boolean {
  return ROUND_TRIP_MARGIN * one.roundTripMs + MIN_DIFFERENCE_MS < other.roundTripMs;
}

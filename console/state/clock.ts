/**
 * The time on the cluster's clock. The log's timestamps come from that clock, so with a browser
 * whose own clock is wrong, "the last minute" would be another minute.
 */

/** The Date header has whole seconds and arrives late, so a smaller difference means nothing. */
const MIN_SKEW_MS = 5000;

let skewMs = 0;

export function noteClock(response: Response): void {
  const date = response.headers.get("date");
  if (date === null) return;
  const differenceMs = Date.parse(date) - Date.now();
  // Round up, so that the newest records do not appear to lie in the future.
  skewMs = Math.abs(differenceMs) >= MIN_SKEW_MS ? differenceMs + 1000 : 0;
}

/** Converts a reading of the browser's clock, by default the current one. */
export function clusterTimeMs(browserMs = Date.now()): number {
  return browserMs + skewMs;
}

// Detects that the system clock was set back (docs/internals/clocks.md). When that happens,
// `Date.now()` stands still inside a Durable Object, and its timers wait until the system clock has
// caught up. workerd has no monotonic clock that we could use instead.
//
// Requests outside an object do see the real time, and they share this module with the objects.
// They can therefore compare it with the highest time seen so far, without waking an object.

/** The path at which a local host reports `clockSetBackMs` to `quorate start`. */
export const CLOCK_PATH = "/.quorate/clock";

let highestMs = 0;

/** The time in ms since 1970. */
export function readClock(): number {
  const nowMs = Date.now();
  if (nowMs > highestMs) highestMs = nowMs;
  return nowMs;
}

/**
 * How far the system clock is behind the highest time that this process has read, in ms. Always 0
 * in a Durable Object.
 */
export function clockSetBackMs(): number {
  const nowMs = readClock();
  return highestMs - nowMs;
}

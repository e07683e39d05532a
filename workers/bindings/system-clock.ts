// Detects that the system clock was set back. workerd has no clock for elapsed time. Inside a
// Durable Object, `Date.now()` then stands still and timers wait until the system clock has caught
// up. Other requests see the real time, and in workerd they share this module with the objects, so
// they can measure the standstill without waking one.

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

/** Counts how often each limit on clients has applied. */

/** The limits on clients, as metrics and log lines name them. */
const LIMIT_NAMES = [
  "request-rate",
  "change-rate",
  "request-bytes",
  "unsent-bytes",
  "connections",
  "connections-per-address",
  "unauthenticated",
  "failed-authentications",
] as const;

export type LimitName = (typeof LIMIT_NAMES)[number];

/** Every limit has a count from the start, so that an alert on its increase sees the first one. */
export function newLimitCounts(): Record<LimitName, number> {
  return Object.fromEntries(LIMIT_NAMES.map((name) => [name, 0])) as Record<LimitName, number>;
}

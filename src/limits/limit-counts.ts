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

/** Starts every count at 0, so that an alert on an increase also notices the first occurrence. */
export function newLimitCounts(): Record<LimitName, number> {
  return Object.fromEntries(LIMIT_NAMES.map((name) => [name, 0])) as Record<LimitName, number>;
}

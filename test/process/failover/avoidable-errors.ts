/**
 * Finds failed attempts that the gateway could have avoided: errors of a running gateway while other requests succeed, and
 * broken connections to a process that was not killed.
 */

import type { Downtime, Downtimes } from "./downtimes.ts";
import type { Attempt } from "./exchanges.ts";

/** Time after which a gateway reports that there is no leader; see docs/reference/http-api.md. */
const GATEWAY_BOUND_MS = 5000;
/** A gateway that starts its search for the leader this long before the timeout finds it. */
const SEARCH_MS = 500;
/** Tolerance for clock differences and a busy machine. */
const SLACK_MS = 100;

/** A client that sends attempts. */
export interface Sender {
  readonly name: string;
  /** Null for a client that ends attempts at random times. */
  readonly patienceMs: number | null;
  readonly attempts: readonly Attempt[];
}

/** Describes the avoidable failures; `excused` counts the others. */
export function avoidableErrors(
  senders: readonly Sender[],
  downtimes: Downtimes,
): { readonly violations: string[]; readonly excused: number } {
  const all = senders.flatMap(({ attempts }) => attempts);
  const served = all.filter(({ end }) => end.kind === "answered" && end.status < 300);
  const violations: string[] = [];
  let excused = 0;
  for (const { name, patienceMs, attempts } of senders) {
    for (const attempt of attempts) {
      const problem = problemOf(attempt, patienceMs, { served, downtimes });
      if (problem === null) continue;
      if (problem === "excused") excused += 1;
      else violations.push(`${name} ${problem} from controller ${inWords(attempt)}`);
    }
  }
  return { violations, excused };
}

interface Facts {
  readonly served: readonly Attempt[];
  readonly downtimes: Downtimes;
}

function problemOf(attempt: Attempt, patienceMs: number | null, facts: Facts): string | null {
  const { end } = attempt;
  const wasKilled = wasDown(attempt, "killed", facts);
  const wasFrozen = wasDown(attempt, "stopped", facts);
  switch (end.kind) {
    case "answered": {
      if (end.status < 500) return null;
      const isHelpless = wasFrozen || !hasLaterSuccess(attempt, facts);
      const isExcused = end.status === 503 && tookTheBound(attempt) && isHelpless;
      return isExcused ? "excused" : `got ${end.status} (${end.message})`;
    }
    case "refused":
      return wasKilled ? null : "was refused a connection";
    case "broken":
      return wasKilled ? null : `lost the connection (${end.reason})`;
    case "given-up": {
      const isOwnChoice = patienceMs === null || patienceMs < GATEWAY_BOUND_MS;
      return isOwnChoice || wasKilled || wasFrozen ? null : "got no response";
    }
  }
}

/** Whether the process was dead or frozen at any time during the attempt. */
function wasDown(
  { controllerId: id, invokedAt, endedAt }: Attempt,
  kind: Downtime["kind"],
  { downtimes }: Facts,
): boolean {
  return downtimes.all.some(
    (downtime) =>
      downtime.kind === kind &&
      downtime.controllerId === id &&
      downtime.fromMs <= endedAt &&
      invokedAt <= downtime.toMs + SLACK_MS,
  );
}

/** Whether a request that was sent later succeeded before this attempt failed. */
function hasLaterSuccess({ invokedAt, endedAt }: Attempt, { served }: Facts): boolean {
  return served.some((other) => other.invokedAt > invokedAt && other.endedAt < endedAt - SEARCH_MS);
}

function tookTheBound({ invokedAt, endedAt }: Attempt): boolean {
  return endedAt - invokedAt >= GATEWAY_BOUND_MS - SLACK_MS;
}

function inWords({ controllerId, invokedAt, endedAt }: Attempt): string {
  return `${controllerId} at ${invokedAt.toFixed(0)} to ${endedAt.toFixed(0)} ms`;
}

/**
 * Finds failed attempts that the gateway could have avoided: errors of a running gateway while
 * other requests succeed, and broken connections to a process that was not killed.
 */

import type { Downtimes } from "../driver/downtimes.ts";
import type { Attempt } from "./exchanges.ts";

/** Time after which a gateway reports that there is no leader; see docs/reference/http-api.md. */
const GATEWAY_BOUND_MS = 5000;
/** A gateway that starts its search for the leader this long before the timeout finds it. */
const SEARCH_MS = 500;
/** Tolerance for the difference between the clocks of client and gateway. */
const SLACK_MS = 100;

/** A client that sends attempts. */
export interface Sender {
  readonly name: string;
  /** The timeout of its first attempt. */
  readonly patienceMs: number;
  readonly attempts: readonly Attempt[];
}

interface Failures {
  readonly violations: string[];
  /** Failures that are avoidable unless a process did not get enough CPU time. */
  readonly delays: string[];
  /** 503s that no gateway could have avoided. */
  readonly excused: string[];
}

/**
 * Describes the failed attempts that the death of their process or the client's own timeout does
 * not explain.
 */
export function avoidableErrors(senders: readonly Sender[], downtimes: Downtimes): Failures {
  const all = senders.flatMap(({ attempts }) => attempts);
  const served = all.filter(({ end }) => end.kind === "answered" && end.status < 300);
  const failures: Failures = { violations: [], delays: [], excused: [] };
  for (const { name, patienceMs, attempts } of senders) {
    for (const attempt of attempts) {
      const problem = problemOf(attempt, patienceMs, { served, downtimes });
      if (problem === null) continue;
      const [kind, text] = problem;
      failures[kind].push(`${name} ${text} from controller ${inWords(attempt)}`);
    }
  }
  return failures;
}

interface Facts {
  readonly served: readonly Attempt[];
  readonly downtimes: Downtimes;
}

function problemOf(
  attempt: Attempt,
  patienceMs: number,
  facts: Facts,
): [kind: keyof Failures, text: string] | null {
  const { end } = attempt;
  const wasKilled = facts.downtimes.overlaps(attempt, "killed");
  const wasFrozen = facts.downtimes.overlaps(attempt, "stopped");
  switch (end.kind) {
    case "answered": {
      if (end.status < 500) return null;
      const text = `got ${end.status} (${end.message})`;
      if (end.status !== 503 || !tookTheBound(attempt)) return ["violations", text];
      return [wasFrozen || !hasLaterSuccess(attempt, facts) ? "excused" : "delays", text];
    }
    case "refused":
      return wasKilled ? null : ["violations", "was refused a connection"];
    case "broken":
      if (wasKilled) return null;
      // A process that continues late closes connections whose idle timeout has passed meanwhile.
      return [wasFrozen ? "delays" : "violations", `lost the connection (${end.reason})`];
    case "given-up": {
      const isOwnChoice = patienceMs < GATEWAY_BOUND_MS;
      return isOwnChoice || wasKilled || wasFrozen ? null : ["delays", "got no response"];
    }
  }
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

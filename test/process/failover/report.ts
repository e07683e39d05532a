/** The results of a run. */

import type { History } from "../kill/history.ts";
import type { Downtimes } from "./downtimes.ts";
import type { Exchange, Exchanges } from "./exchanges.ts";
import type { Failover } from "./failovers.ts";
import type { Subscriber } from "./subscriber.ts";

const MAX_VIOLATIONS = 50;

export interface Report {
  readonly seed: number;
  readonly elapsedMs: number;
  readonly failovers: readonly Failover[];
  readonly requests: number;
  readonly attempts: number;
  readonly retries: number;
  /** Responses that were marked as replayed. */
  readonly replays: number;
  readonly acknowledgedWrites: number;
  /** Number of attempts by status or error. */
  readonly ends: Readonly<Record<string, number>>;
  /** Errors that no gateway could have avoided. */
  readonly excused: number;
  /** Number of operations on topics by outcome. */
  readonly outcomes: Readonly<Record<string, number>>;
  /** Longest time that each patient client waited for a response, including retries. */
  readonly longestWaitMs: readonly number[];
  /** The same for requests that only reached running gateways. */
  readonly longestAtLivingMs: readonly number[];
  /** For each failover the longest of these requests, in the order of `failovers`. */
  readonly longestInFailoverMs: readonly number[];
  readonly events: readonly number[];
  readonly streams: number;
  /** Empty when no check failed. */
  readonly violations: readonly string[];
  readonly violationCount: number;
  /** The folder with the evidence; null when there is no violation. */
  readonly evidence: string | null;
}

export interface Facts {
  readonly options: { readonly seed: number };
  readonly elapsedMs: number;
  readonly exchanges: Exchanges;
  readonly history: History;
  readonly failovers: readonly Failover[];
  readonly subscribers: readonly Subscriber[];
  readonly downtimes: Downtimes;
  readonly excused: number;
  readonly violations: readonly string[];
  readonly evidence: string | null;
}

export function makeReport(facts: Facts): Report {
  const { exchanges, subscribers, violations } = facts;
  const { attempts, retries, replays, acknowledgements } = exchanges;
  const patient = exchanges.all.filter(({ patienceMs }) => patienceMs > 1000);
  const living = patient.filter((exchange) => atLiving(exchange, facts));
  return {
    seed: facts.options.seed,
    elapsedMs: facts.elapsedMs,
    failovers: facts.failovers,
    requests: exchanges.all.length,
    attempts,
    retries,
    replays,
    acknowledgedWrites: acknowledgements.count,
    ends: exchanges.byEnd(),
    excused: facts.excused,
    outcomes: Object.fromEntries([...facts.history.counts].sort()),
    longestWaitMs: longestOfEach(patient),
    longestAtLivingMs: longestOfEach(living),
    longestInFailoverMs: facts.failovers.map((failover) => longestDuring(failover, living)),
    events: subscribers.map(({ seen }) => seen.offsets.length),
    streams: subscribers.reduce((sum, subscriber) => sum + subscriber.streams, 0),
    violations: violations.slice(0, MAX_VIOLATIONS),
    violationCount: violations.length,
    evidence: facts.evidence,
  };
}

function longestOfEach(exchanges: readonly Exchange[]): number[] {
  return [...Map.groupBy(exchanges, ({ client }) => client).values()].map(longest);
}

function longestDuring({ atMs, unavailableMs }: Failover, exchanges: readonly Exchange[]): number {
  return longest(
    exchanges.filter(
      ({ invokedAt, endedAt }) => invokedAt <= atMs + unavailableMs && atMs <= endedAt,
    ),
  );
}

function longest(exchanges: readonly Exchange[]): number {
  return exchanges.reduce((most, { invokedAt, endedAt }) => Math.max(most, endedAt - invokedAt), 0);
}

/** Whether all gateways that got attempts of the request were running all the time. */
function atLiving({ attempts }: Exchange, { downtimes }: Facts): boolean {
  return !attempts.some(({ controllerId, invokedAt, endedAt }) =>
    downtimes.all.some(
      (downtime) =>
        downtime.controllerId === controllerId &&
        downtime.fromMs <= endedAt &&
        invokedAt <= downtime.toMs,
    ),
  );
}

/** Formats the metrics of the controllers as one page. */

import type { ControllerFacts } from "../../../src/controller/call-data/controller-facts.ts";
import {
  FAULT_NAMES,
  type Fault,
  type FaultCounts,
  type FaultName,
} from "../../../src/controller/call-data/faults.ts";
import { CONTROLLER_FAMILIES } from "./controller-families.ts";
import type { ControllerFamily } from "./controller-family.ts";
import { family, histogram, type Sample } from "./text-format.ts";

/** The result of reading the metrics of one controller. */
export interface Scraped {
  readonly controllerId: number;
  /** False when the controller did not reply in time. */
  readonly isUp: boolean;
  readonly isParked?: boolean;
  /**
   * True when the controller runs and is not active, but cannot authenticate the client, for
   * example without a leader.
   */
  readonly isBehind?: boolean;
  /** Null when the controller is parked, or cannot authenticate the client yet. */
  readonly facts: ControllerFacts | null;
  readonly faults: readonly Fault[];
  /** Null when the controller did not reply. */
  readonly faultCounts: FaultCounts | null;
}

/**
 * Formats the page. `ownId` is the local controller of a self-hosted gateway, or null if the
 * gateway serves all controllers. Prometheus scrapes every self-hosted machine, and sums must count
 * each controller once. With `ownId`, we therefore show only the health of the other controllers.
 */
export function metricsPage(scraped: readonly Scraped[], ownId: number | null = null): string {
  const up = family(
    {
      name: "quorate_controller_up",
      help: "1 if the controller replied to the gateway in time, else 0.",
    },
    "gauge",
    scraped.map(({ controllerId, isUp }) => ({
      labels: { controller_id: controllerId },
      value: isUp ? 1 : 0,
    })),
  );
  const parked = family(
    {
      name: "quorate_controller_parked",
      help: "1 while the controller is stopped because its cluster is idle (parked), else 0. A parked controller reports no other values.",
    },
    "gauge",
    scraped.map(({ controllerId, isParked }) => ({
      labels: { controller_id: controllerId },
      value: isParked === true ? 1 : 0,
    })),
  );
  const own = scraped.filter(({ controllerId }) => ownId === null || controllerId === ownId);
  const families = CONTROLLER_FAMILIES.map((each) =>
    family(
      each,
      each.type,
      (each.coversAllVoters ? scraped : own).flatMap((one) => samplesOf(each, one)),
    ),
  );
  const commits = histogram(
    {
      name: "quorate_commit_latency_seconds",
      help: "Time from append to commit at this leader since it started.",
    },
    own.flatMap(({ controllerId, facts }) =>
      facts === null
        ? []
        : { labels: { controller_id: controllerId }, counts: facts.runtime.commitLatencies },
    ),
  );
  return [up, parked, ...faultFamilies(scraped), ...families, commits].join("");
}

/**
 * Every fault gets a sample, even if it is 0, because Prometheus's `increase` ignores the first
 * value of a new series.
 */
function faultFamilies(scraped: readonly Scraped[]): string[] {
  const samples = (controllerId: number, read: (fault: FaultName) => number): Sample[] =>
    FAULT_NAMES.map((fault) => ({
      labels: { controller_id: controllerId, fault },
      value: read(fault),
    }));
  return [
    family(
      { name: "quorate_controller_fault", help: "1 while the controller has this fault, else 0." },
      "gauge",
      scraped.flatMap(({ controllerId, faults }) =>
        samples(controllerId, (fault) => (faults.some(({ name }) => name === fault) ? 1 : 0)),
      ),
    ),
    family(
      {
        name: "quorate_controller_faults_total",
        help: "How often this fault has begun since the start of the controller's process or isolate. Missing while the controller does not respond. Each instance of the gateway counts controller-down and timers-stopped for itself, so use quorate_controller_fault to alert on those two.",
      },
      "counter",
      scraped.flatMap(({ controllerId, faultCounts: counts }) =>
        counts === null ? [] : samples(controllerId, (fault) => counts[fault] ?? 0),
      ),
    ),
  ];
}

function samplesOf(
  { read, whileBehind }: ControllerFamily,
  { controllerId, facts, isBehind }: Scraped,
): readonly Sample[] {
  const withoutFacts = isBehind ? whileBehind : undefined;
  const found = facts === null ? (withoutFacts ?? null) : read(facts);
  if (found === null) return [];
  const samples = typeof found === "number" ? [{ labels: {}, value: found }] : found;
  return samples.map(({ labels, value }) => ({
    labels: { controller_id: controllerId, ...labels },
    value,
  }));
}

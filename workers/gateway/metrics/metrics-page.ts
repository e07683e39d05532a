/** Formats the metrics of all controllers as one page. */

import type { ControllerFacts } from "../../../src/controller/api/controller-facts.ts";
import { CONTROLLER_FAMILIES } from "./controller-families.ts";
import type { ControllerFamily } from "./controller-family.ts";
import { family, histogram, type Sample } from "./text-format.ts";

/** The result of reading the metrics of one controller. */
export interface Scraped {
  readonly controllerId: number;
  /** False when the controller did not reply in time. */
  readonly isUp: boolean;
  /** Null when the controller is up but cannot authenticate the client yet. */
  readonly facts: ControllerFacts | null;
}

export function metricsPage(scraped: readonly Scraped[]): string {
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
  const reachable = scraped.flatMap(({ controllerId, facts }) =>
    facts === null ? [] : [{ controllerId, facts }],
  );
  const families = CONTROLLER_FAMILIES.map((each) =>
    family(
      each,
      each.type,
      reachable.flatMap(({ controllerId, facts }) => samplesOf(each, controllerId, facts)),
    ),
  );
  const commits = histogram(
    {
      name: "quorate_commit_latency_seconds",
      help: "Time from append to commit at this leader since it started.",
    },
    reachable.map(({ controllerId, facts }) => ({
      labels: { controller_id: controllerId },
      counts: facts.runtime.commitLatencies,
    })),
  );
  return [up, ...families, commits].join("");
}

function samplesOf(
  { read }: ControllerFamily,
  controllerId: number,
  facts: ControllerFacts,
): readonly Sample[] {
  const found = read(facts);
  if (found === null) return [];
  const samples = typeof found === "number" ? [{ labels: {}, value: found }] : found;
  return samples.map(({ labels, value }) => ({
    labels: { controller_id: controllerId, ...labels },
    value,
  }));
}

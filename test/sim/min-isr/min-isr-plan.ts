/** Lets a plan mix everything that depends on min.insync.replicas. */

import { Prng } from "../../../src/base/prng.ts";
import type { ScheduledFault } from "../fault.ts";
import { pick } from "../pick.ts";
import { FIRST_BROKER_ID, LONGEST_FAULTY_MS, type Plan } from "../plan.ts";
import { withFewerRequests } from "../smaller-plans.ts";
import { ELR_FEATURE, MIN_ISR } from "../world/logged-minimums.ts";

const MIN_ISR_PLAN_STREAM = 42;
/** The oldest metadata.version of the plans that has eligible leader replicas. */
const ELR_METADATA_VERSION = 25;

/** The same plan with eligible leader replicas, uneven topics, power failures and failovers. */
export function withUnevenTopics(plan: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + MIN_ISR_PLAN_STREAM);
  const minimum = pick(prng, ["2", "2", "2", "3"]);
  const unevenTopics = { changesMinimum: prng.below(3) === 0 };
  // Replicas move only while there is an active controller. Some features have made room already.
  const isThinned = plan.checksListeners || plan.replacesDisks || plan.parkIdleMs !== undefined;
  const faults = plan.faults.filter(() => isThinned || prng.below(4) === 0);
  faults.push(...drawPowerFailures(prng, plan.brokers), ...drawFailovers(prng));
  return {
    ...withFewerRequests(plan),
    unevenTopics,
    hasOperations: true,
    // A copy takes seconds, in which the usual requests would spend the events of the run.
    pauseFactor: 5,
    metadataVersion: Math.max(plan.metadataVersion, ELR_METADATA_VERSION),
    features: { ...plan.features, [ELR_FEATURE]: 1 },
    properties: { ...plan.properties, [MIN_ISR]: minimum },
    faults: faults.sort((a, b) => a.atMs - b.atMs),
  };
}

/**
 * A broker is back only after its session has expired, so some failures overlap and some do not.
 */
function drawPowerFailures(prng: Prng, brokers: number): ScheduledFault[] {
  const maxGapMs = pick(prng, [15_000, 30_000, 60_000]);
  const faults: ScheduledFault[] = [];
  for (let atMs = 4000; atMs < LONGEST_FAULTY_MS;) {
    atMs += prng.below(faults.length === 0 ? 10_000 : maxGapMs);
    const broker = FIRST_BROKER_ID + prng.below(brokers);
    faults.push({ kind: "power-failure", atMs, broker, downMs: pick(prng, [100, 3000]) });
  }
  return faults;
}

function drawFailovers(prng: Prng): ScheduledFault[] {
  const faults: ScheduledFault[] = [];
  for (let atMs = 3000; atMs < LONGEST_FAULTY_MS;) {
    atMs += prng.below(20_000);
    faults.push({ kind: "crash", atMs, target: "leader", downMs: prng.below(1000) });
  }
  return faults;
}

/** Lets the controllers of a plan park. */

import { Prng } from "../../../src/base/prng.ts";
import type { ScheduledFault } from "../fault.ts";
import { pick } from "../pick.ts";
import type { Plan } from "../plan.ts";

const PARKING_PLAN_STREAM = 15;
/** The earliest time of a fault after which the cluster may never park again. */
const FIRST_LASTING_MS = 60_000;
const EVENTS_WITH_BROKERS = 5000;

/** The same plan with controllers that park, and with lulls of the clients and brokers. */
export function withParking(plan: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + PARKING_PLAN_STREAM);
  const parkIdleMs = pick(prng, [100, 400, 1500]);
  // Most faults restart a controller or elect one, and the cluster parks only in the gaps between
  // them.
  const gapMs = pick(prng, [500, 1500, 3000]);
  const { crashAfterTransaction, crashBetweenSends } = plan.rates;
  const rates = {
    ...plan.rates,
    crashAfterTransaction: Math.min(crashAfterTransaction, 1),
    crashBetweenSends: Math.min(crashBetweenSends, 1),
  };
  const faults: ScheduledFault[] = [];
  let lastMs = 0;
  for (const fault of plan.faults) {
    const isLasting = fault.kind === "lose-disk" || fault.kind === "clock-jump";
    const earliestMs = isLasting ? FIRST_LASTING_MS : 0;
    if (plan.replacesDisks && "broker" in fault) faults.push(fault);
    else if (fault.atMs >= Math.max(earliestMs, lastMs + gapMs)) {
      faults.push(fault);
      lastMs = fault.atMs;
    }
  }
  const properties = { ...plan.properties, "quorate.park.idle.ms": String(parkIdleMs) };
  // A controller with a skewed clock has a fault, and does not park.
  const skewMs = plan.skewMs.map((ms) => Math.floor(ms / 5));
  const parking = { ...plan, parkIdleMs, properties, rates, skewMs, faults };
  // Brokers are down in the lulls, so the features that need them get events of their own.
  const needsBrokers = plan.replacesDisks || plan.hasOperations || plan.hasMaintenance;
  if (!needsBrokers) return parking;
  const faultyEvents = plan.faultyEvents + EVENTS_WITH_BROKERS;
  return { ...parking, eventsBeforeLulls: EVENTS_WITH_BROKERS, faultyEvents };
}

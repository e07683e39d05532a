/** The monthly price of what the Durable Objects of a cluster use, at Cloudflare's list prices of December 2026. */

import type { PlatformUsage } from "./conditions.ts";

/** In US dollars for a million of each unit. */
const PRICES = { gigabyteSeconds: 12.5, requests: 0.15, rowsWritten: 1, rowsRead: 0.001 };
/** What the Workers Paid plan costs and includes. */
const PLAN_DOLLARS = 5;
const INCLUDED = { gigabyteSeconds: 400_000, requests: 1e6, rowsWritten: 50e6, rowsRead: 25e9 };
const GIGABYTES_PER_OBJECT = 0.128;
const MESSAGES_PER_REQUEST = 20;
const MONTH_MS = 30 * 24 * 3_600_000;

type Unit = keyof typeof PRICES;
type Metered = Omit<PlatformUsage, "starts" | "timersAtOneTime" | "refusedCalls">;

export interface MonthlyCost extends Readonly<Record<Unit, number>> {
  /** At list prices, without the plan and without rounding: the average that a further cluster adds. */
  readonly dollars: number;
  /** The bill with this cluster alone. Cloudflare rounds what exceeds the plan up to the next million of each unit. */
  readonly billDollars: number;
}

/** Scales the `usage` of one cluster to 30 days. Its controllers are awake together. */
export function monthlyCost(usage: Metered, controllerCount: number): MonthlyCost {
  const scale = MONTH_MS / usage.elapsedMs;
  const units = {
    gigabyteSeconds: controllerCount * GIGABYTES_PER_OBJECT * (usage.awakeMs / 1000) * scale,
    requests: (usage.calls + usage.alarms + usage.messages / MESSAGES_PER_REQUEST) * scale,
    rowsWritten: usage.rowsWritten * scale,
    rowsRead: usage.rowsRead * scale,
  };
  const priceOf = (millions: (unit: Unit) => number): number =>
    (Object.keys(PRICES) as Unit[]).reduce((sum, unit) => sum + millions(unit) * PRICES[unit], 0);
  const excess = (unit: Unit) => Math.ceil(Math.max(units[unit] - INCLUDED[unit], 0) / 1e6);
  return {
    ...units,
    dollars: priceOf((unit) => units[unit] / 1e6),
    billDollars: PLAN_DOLLARS + priceOf(excess),
  };
}

/** The monthly price of what a cluster uses, at Cloudflare's list prices of December 2026. */

import type { PlatformUsage } from "./conditions.ts";

/**
 * In US dollars for a million of each unit. `requests` are those of Durable Objects. The price of
 * logs is from secondary sources.
 */
const PRICES = {
  gigabyteSeconds: 12.5,
  requests: 0.15,
  rowsWritten: 1,
  rowsRead: 0.001,
  workerRequests: 0.3,
  logKilobytes: 0.25,
};
/** What the Workers Paid plan costs and includes. */
const PLAN_DOLLARS = 5;
const INCLUDED = {
  gigabyteSeconds: 400_000,
  requests: 1e6,
  rowsWritten: 50e6,
  rowsRead: 25e9,
  workerRequests: 10e6,
  logKilobytes: 50e6,
};
/** What the Free plan allows in a day. */
export const FREE_PER_DAY = {
  gigabyteSeconds: 13_000,
  requests: 100_000,
  rowsWritten: 100_000,
  rowsRead: 5e6,
  workerRequests: 100_000,
};
const GIGABYTES_PER_OBJECT = 0.128;
const MESSAGES_PER_REQUEST = 20;
const MONTH_MS = 30 * 24 * 3_600_000;

type Unit = keyof typeof PRICES;
type Metered = Omit<PlatformUsage, "starts" | "timersAtOneTime" | "refusedCalls">;

export interface MonthlyCost extends Readonly<Record<Unit, number>> {
  /**
   * At list prices, without the plan and without rounding: the average that a further cluster adds.
   */
  readonly dollars: number;
  /**
   * The bill with this cluster alone. Cloudflare rounds what exceeds the plan up to the next
   * million of each unit.
   */
  readonly billDollars: number;
}

/** Scales the `usage` of one cluster to 30 days. Its controllers are awake together. */
export function monthlyCost(usage: Metered, controllerCount: number): MonthlyCost {
  const scale = MONTH_MS / usage.elapsedMs;
  const units = {
    gigabyteSeconds: controllerCount * GIGABYTES_PER_OBJECT * (usage.awakeMs / 1000) * scale,
    requests:
      (usage.calls + usage.registryCalls + usage.alarms + usage.messages / MESSAGES_PER_REQUEST) *
      scale,
    rowsWritten: usage.rowsWritten * scale,
    rowsRead: usage.rowsRead * scale,
    workerRequests: usage.workerRequests * scale,
    logKilobytes: (usage.logBytes / 1000) * scale,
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

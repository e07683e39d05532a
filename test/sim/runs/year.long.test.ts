/** A cluster's storage, work and memory must not grow during a year of the same use. */

import { describe, expect, test } from "vitest";
import { once } from "../../../src/base/once.ts";
import { LARGE_SNAPSHOTS, runYear } from "../year/run-year.ts";
import type { YearPlan } from "../year/year.ts";

/** A month has four weeks, so that each has the same visits. */
const YEAR = { monthDays: 28, months: 13 };
const THREE = { ...YEAR, size: 3, everyDays: 7, acls: 100 } as const;
const PLANS = {
  "one controller": { ...YEAR, size: 1, parks: false, everyDays: 4, hours: 2 },
  "three controllers": { ...THREE, parks: false, hours: 2 },
  "three controllers that are mostly parked": { ...THREE, parks: true, hours: 1 },
  "snapshots that exceed the size limit": { ...YEAR, ...LARGE_SNAPSHOTS, size: 1, parks: false },
} satisfies Record<string, YearPlan>;
const MAX_GROWTH = 1.2;
/** Small counts vary by this much with the moment at which we look. */
const SPARE_COUNT = 8;
/** Lists of the most recent entries, which take months to reach their limits. */
const LIMITS: Readonly<Record<string, number>> = {
  "BrokerChanges.#changes": 256,
  "ClusterCounter.#recent": 4000,
  "Entries.epochs": 1100,
  "Snapshots.#deleted": 20,
  "LogTail.#batches": 2049,
};

const years = new Map(
  Object.entries(PLANS).map(([name, plan]) => [name, once(() => runYear(plan))]),
);

describe.concurrent.each([...years])("with %s", (_, year) => {
  test.each(["storedRows", "rowsRead", "rowsWritten", "alarms"] as const)(
    "the last month has hardly more %s than the second",
    async (name) => {
      const months = await year();
      const spare = name === "alarms" ? SPARE_COUNT : 0;
      expect(months).toHaveLength(YEAR.months);
      expect(months.at(-1)![name]).toBeLessThanOrEqual(MAX_GROWTH * months[1]![name] + spare);
    },
  );

  test("no collection of a controller keeps growing", async () => {
    const months = await year();
    const sizesOf = (name: string) => months.map(({ collections }) => collections[name] ?? 0);
    const names = Object.keys(months.at(-1)!.collections);
    const growing = names.filter((name) => {
      const sizes = sizesOf(name);
      const limit = LIMITS[name] ?? MAX_GROWTH * Math.max(...sizes.slice(0, 4)) + SPARE_COUNT;
      return Math.min(...sizes.slice(-2)) > limit;
    });
    expect(names.length).toBeGreaterThan(0);
    expect(growing.map((name) => [name, sizesOf(name)])).toEqual([]);
  });
});

test("one leader stays in office all year, and the bucket keeps 168 of its 182 backups", async () => {
  const months = await years.get("one controller")!();
  expect(months.at(-1)).toMatchObject({ epoch: months[0]!.epoch, storedBackups: 168 });
});

test("the history lasts a week all year, although the snapshots exceed the size limit", async () => {
  for (const month of await years.get("snapshots that exceed the size limit")!()) {
    expect(month.historyHours).toEqual([168]);
    expect(month.thinnedSnapshots).toBeGreaterThan(0);
  }
});

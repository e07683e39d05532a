/** A seed must always give the same plan, and many seeds must cover all kinds of worlds. */

import { expect, test } from "vitest";
import { controllerConfig } from "../../src/controller/config/controller-config.ts";
import { drawPlan, FEATURE_NAMES, featuresOf } from "./features.ts";
import { FAULT_KINDS, FIRST_BROKER_ID, type Rates, SUPER_USERS } from "./plan.ts";
import { withoutIdempotencyKeys, withoutWorkLimits, withoutWriteBehind } from "./smaller-plans.ts";

const PLANS = Array.from({ length: 300 }, (_, i) => drawPlan(i + 1));

test("a seed always gives the same plan, and different seeds give different plans", () => {
  for (const plan of PLANS) expect(drawPlan(plan.seed)).toEqual(plan);
  const bodies = new Set(PLANS.map(({ seed, ...plan }) => JSON.stringify(plan)));
  expect(bodies.size).toBe(PLANS.length);
});

test("a plan is unchanged after a round trip through JSON", () => {
  for (const plan of PLANS) expect(JSON.parse(JSON.stringify(plan))).toEqual(plan);
});

test("any three features occur together in some of 20,000 seeds, and each one alone", () => {
  const drawn = Array.from({ length: 20_000 }, (_, i) => featuresOf(i + 1));
  const triplesOf = (names: readonly string[]) =>
    names.flatMap((a, i) =>
      names.slice(i + 1).flatMap((b, j) => names.slice(i + j + 2).map((c) => `${a} ${b} ${c}`)),
    );
  expect(new Set(drawn.flatMap(triplesOf))).toEqual(new Set(triplesOf(FEATURE_NAMES)));
  const alone = drawn.filter((names) => names.length === 1).flat();
  expect(new Set(alone)).toEqual(new Set(FEATURE_NAMES));
});

test("no feature removes another one, or the work limits, from a plan", () => {
  expect(drawPlan(1, FEATURE_NAMES)).toMatchObject({
    work: { accessMs: expect.any(Number) },
    snapshots: expect.any(Object),
    properties: { "metadata.max.idle.interval.ms": "500" },
    hasOperations: true,
    hasMaintenance: true,
    hasPolicies: true,
    checksListeners: true,
    replacesDisks: true,
    faults: expect.arrayContaining([expect.objectContaining({ kind: "flip-bit" })]),
    voterChanges: { startsStatic: true },
    doubleFault: expect.any(Object),
    parkIdleMs: expect.any(Number),
    restores: expect.any(Array),
    unevenTopics: expect.any(Object),
  });
});

test.each(FAULT_KINDS)("the fault %s occurs in some plans and is missing in others", (kind) => {
  const worlds = PLANS.filter(({ faults }) => faults.some((fault) => fault.kind === kind)).length;
  expect(worlds).toBeGreaterThanOrEqual(15);
  expect(worlds).toBeLessThanOrEqual(285);
});

test.each(Object.keys(drawPlan(1).rates) as (keyof Rates)[])(
  "the rate of %s is zero in about half of the plans",
  (rate) => {
    const zero = PLANS.filter(({ rates }) => rates[rate] === 0).length;
    expect(zero).toBeGreaterThanOrEqual(105);
    expect(zero).toBeLessThanOrEqual(195);
  },
);

test("slow message tails and older builds occur in some plans and are missing in others", () => {
  const has = [
    PLANS.filter(({ speeds }) => speeds.tailPerMille > 0),
    PLANS.filter(({ olderBuilds }) => olderBuilds.length > 0),
  ];
  for (const worlds of has) {
    expect(worlds.length).toBeGreaterThanOrEqual(15);
    expect(worlds.length).toBeLessThanOrEqual(285);
  }
});

test("plans exist with and without administrators, ACLs and delegation tokens", () => {
  const counts = new Set(PLANS.map(({ administrators }) => administrators));
  expect(counts).toEqual(new Set([0, 1, 2, 3]));
  for (const name of ["authorizer.class.name", "delegation.token.secret.key"]) {
    const worlds = PLANS.filter(({ properties }) => name in properties).length;
    expect(worlds).toBeGreaterThanOrEqual(105);
    expect(worlds).toBeLessThanOrEqual(285);
  }
});

test("most plans use write-behind, with limits from one row to many", () => {
  const writeBehind = PLANS.flatMap((plan) =>
    plan.writeBehind === undefined ? [] : [plan.writeBehind],
  );
  expect(writeBehind.length).toBeGreaterThanOrEqual(195);
  expect(writeBehind.length).toBeLessThanOrEqual(255);
  for (const least of [1, 10, 100]) {
    const few = writeBehind.filter(({ rows, records }) => rows <= least && records <= least).length;
    expect(few).toBeGreaterThan(0);
  }
  expect(
    writeBehind.some(({ rows, records, bytes }) => rows > 50 && records > 50 && bytes > 1e5),
  ).toBe(true);
  expect(writeBehind.some(({ tailBytes }) => tailBytes < 100)).toBe(true);
  expect(writeBehind.some(({ tailBytes }) => tailBytes === 1_000_000)).toBe(true);
});

test("work takes time in two plans of three, with budgets from one unit to the default", () => {
  const limits = PLANS.flatMap(({ work }) => (work === undefined ? [] : [work]));
  expect(limits.length).toBeGreaterThanOrEqual(150);
  expect(limits.length).toBeLessThanOrEqual(250);
  const budgets = limits.map(({ budget = 5000 }) => budget);
  for (const [least, most] of [
    [1, 5],
    [6, 50],
    [51, 500],
    [5000, 5000],
  ] as const) {
    expect(budgets.filter((budget) => budget >= least && budget <= most).length).toBeGreaterThan(9);
  }
});

test("removing write-behind, work limits or idempotency keys leaves the rest of a plan unchanged", () => {
  for (const plan of PLANS) {
    expect({ ...withoutWriteBehind(plan), writeBehind: plan.writeBehind }).toEqual(plan);
    expect({ ...withoutWorkLimits(plan), work: plan.work }).toEqual(plan);
    expect({ ...withoutIdempotencyKeys(plan), idempotencyKeys: plan.idempotencyKeys }).toEqual(
      plan,
    );
    expect([
      withoutWriteBehind(plan).writeBehind,
      withoutIdempotencyKeys(plan).idempotencyKeys,
    ]).toEqual([undefined, undefined]);
  }
});

test("controllers accept the properties of every plan, and brokers are super users", () => {
  for (const { properties } of PLANS) {
    const { authorizerEnabled, superUsers } = controllerConfig(properties);
    if (authorizerEnabled) expect([...superUsers]).toEqual(SUPER_USERS);
  }
});

test("plans have one, three or five controllers, and name only controllers that exist", () => {
  expect(new Set(PLANS.map(({ controllers }) => controllers))).toEqual(new Set([1, 3, 5]));
  for (const { seed, controllers, brokers, skewMs, olderBuilds, faults } of PLANS) {
    const ids = [...olderBuilds];
    for (const fault of faults) {
      if ("target" in fault && fault.target !== "leader") ids.push(fault.target);
      if ("from" in fault && fault.from !== "leader") ids.push(fault.from);
      if ("to" in fault && fault.to !== "leader") ids.push(fault.to);
      if ("side" in fault) ids.push(...fault.side);
      if ("order" in fault) ids.push(...fault.order);
    }
    expect([seed, ids.filter((id) => id < 1 || id > controllers)]).toEqual([seed, []]);
    expect(skewMs.length).toBe(controllers);
    for (const fault of faults) {
      if (!("broker" in fault)) continue;
      expect(fault.broker).toBeGreaterThanOrEqual(FIRST_BROKER_ID);
      expect(fault.broker).toBeLessThan(FIRST_BROKER_ID + brokers);
    }
  }
});

test("the faults of a plan are sorted by time", () => {
  for (const { faults } of PLANS) {
    const times = faults.map(({ atMs }) => atMs);
    expect(times).toEqual(times.toSorted((a, b) => a - b));
  }
});

test("a network split has controllers on both sides", () => {
  const splits = PLANS.flatMap(({ controllers, faults }) =>
    faults.flatMap((fault) =>
      fault.kind === "split" ? [{ controllers, size: fault.side.length }] : [],
    ),
  );
  expect(splits.length).toBeGreaterThan(50);
  expect(splits.filter(({ controllers, size }) => size < 1 || size >= controllers)).toEqual([]);
});

/** Shrinking must find a small plan that breaks the same invariant. */

import { expect, test } from "vitest";
import type { ScheduledFault } from "../fault.ts";
import { drawBasePlan, type Plan } from "../plan.ts";
import type { Failure } from "../simulate.ts";
import { shrink } from "./shrink.ts";

const SIXTY: readonly ScheduledFault[] = Array.from({ length: 60 }, (_, i) => ({
  kind: "evict",
  target: 1 + (i % 5),
  atMs: 100 * (i + 1),
}));

const BASE = drawBasePlan(1);
/** A large world with all features enabled. */
const PLAN: Plan = {
  ...BASE,
  controllers: 5,
  brokers: 5,
  clients: 4,
  rates: {
    loss: 10,
    duplicate: 10,
    appliedButFailed: 10,
    reset: 2,
    crashAfterTransaction: 2,
    crashBetweenSends: 2,
    splitBytes: 100,
    crashAfterRevocation: 0,
  },
  speeds: { delayMs: 20, spreadMs: 40, tailPerMille: 10, tailMs: 500, syncMs: 12, busyMs: 3 },
  skewMs: [5, -5, 0, 5, -5],
  olderBuilds: [2, 4],
  writeBehind: { rows: 40, bytes: 1000, records: 20, tailBytes: 500 },
  faults: SIXTY,
};

function failure(invariant: string, atMs = 1_000_000): Failure {
  return { invariant, fact: "a fact", atMs, atEvent: 1 };
}

/** A fake simulator in which `find` decides the failure of a plan, and that records its runs. */
function simulator(find: (plan: Plan) => Failure | null) {
  const runs: Plan[] = [];
  const attempt = (plan: Plan): Promise<Failure | null> => {
    runs.push(plan);
    return Promise.resolve(find(plan));
  };
  return { attempt, runs };
}

function strikesAt(...times: readonly number[]): (plan: Plan) => boolean {
  return ({ faults }) => times.every((at) => faults.some(({ atMs }) => atMs === at));
}

test("shrinking leaves the two relevant faults of sixty in an otherwise minimal world", async () => {
  const breaks = strikesAt(1700, 4200);
  const { attempt, runs } = simulator((plan) => (breaks(plan) ? failure("one-vote") : null));
  const { brokers, clients, ...smallest } = await shrink(PLAN, attempt);
  const { brokers: _brokers, clients: _clients, ...plan } = PLAN;
  expect(smallest).toEqual({
    ...plan,
    properties: {},
    administrators: 0,
    rates: Object.fromEntries(Object.keys(PLAN.rates).map((rate) => [rate, 0])),
    speeds: { delayMs: 1, spreadMs: 0.5, tailPerMille: 0, tailMs: 500, syncMs: 0, busyMs: 0 },
    skewMs: [0, 0, 0, 0, 0],
    olderBuilds: [],
    writeBehind: { rows: 1, bytes: 1000, records: 1, tailBytes: 0 },
    faults: [SIXTY[16], SIXTY[41]],
  });
  expect(brokers).toBeLessThanOrEqual(3);
  expect(clients).toBeLessThanOrEqual(2);
  expect(runs.length).toBeLessThan(150);
});

test("shrinking reduces a world to one client and one broker when that still fails", async () => {
  const { attempt } = simulator(() => failure("one-vote"));
  const { brokers, clients } = await shrink(PLAN, attempt);
  expect([brokers, clients]).toEqual([1, 1]);
});

test("shrinking keeps the parts of the world that the failure needs", async () => {
  const { attempt } = simulator((plan) => {
    const { rates, speeds, clients, brokers, olderBuilds } = plan;
    const isThere = rates.loss > 0 && rates.splitBytes > 0 && speeds.syncMs > 0;
    return isThere && clients >= 2 && brokers >= 3 && olderBuilds.length > 0
      ? failure("one-vote")
      : null;
  });
  const smallest = await shrink(PLAN, attempt);
  expect(smallest.faults).toEqual([]);
  expect(smallest.rates).toEqual({
    loss: 10,
    duplicate: 0,
    appliedButFailed: 0,
    reset: 0,
    crashAfterTransaction: 0,
    crashBetweenSends: 0,
    splitBytes: 100,
    crashAfterRevocation: 0,
  });
  expect(smallest.speeds).toEqual({
    ...PLAN.speeds,
    delayMs: 1,
    spreadMs: 0.5,
    tailPerMille: 0,
    busyMs: 0,
  });
  expect([smallest.clients, smallest.brokers, smallest.olderBuilds]).toEqual([2, 3, [2, 4]]);
});

test("shrinking first removes the faults after the failure", async () => {
  const breaks = strikesAt(300);
  const { attempt, runs } = simulator((plan) => (breaks(plan) ? failure("one-vote", 1000) : null));
  await shrink(PLAN, attempt);
  expect(runs[1]?.faults).toEqual(SIXTY.slice(0, 10));
});

test("shrinking rejects a plan that breaks another invariant", async () => {
  const breaks = strikesAt(1700, 4200);
  const { attempt } = simulator((plan) => failure(breaks(plan) ? "one-vote" : "settles"));
  const { faults } = await shrink(PLAN, attempt);
  expect(faults).toEqual([SIXTY[16], SIXTY[41]]);
});

test("a plan that cannot be shrunk is returned unchanged, after a bounded number of runs", async () => {
  const whole = JSON.stringify(PLAN);
  const { attempt, runs } = simulator((plan) => {
    return JSON.stringify(plan) === whole ? failure("one-vote") : null;
  });
  expect(await shrink(PLAN, attempt)).toEqual(PLAN);
  expect(runs.length).toBeLessThan(402);
});

test("shrinking returns the smallest plan so far when it reaches the maximum number of runs", async () => {
  const faults = Array.from(
    { length: 900 },
    (_, i): ScheduledFault => ({ kind: "evict", target: 1, atMs: i }),
  );
  const isNeeded = ({ atMs }: ScheduledFault): boolean => atMs % 2 === 0;
  const needed = faults.filter(isNeeded).length;
  const { attempt, runs } = simulator((plan) => {
    return plan.faults.filter(isNeeded).length === needed ? failure("one-vote") : null;
  });
  const smallest = await shrink({ ...PLAN, faults }, attempt);
  expect(runs.length).toBe(401);
  expect(smallest.faults.length).toBeLessThan(900);
  expect(smallest.faults.filter(isNeeded).length).toBe(needed);
});

test("a plan that breaks no invariant cannot be shrunk", async () => {
  const { attempt } = simulator(() => null);
  await expect(shrink(PLAN, attempt)).rejects.toThrow("Cannot shrink seed 1: no invariant breaks");
});

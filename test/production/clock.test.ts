/** The clock of an object, which on the hosted platform never passes its earliest pending timer. */

import { describe, test } from "vitest";
import { hostedCluster } from "./hosted-cluster.ts";

/**
 * A few objects can set a few timers in the same millisecond. A stopped clock sets one for each
 * step of work.
 */
const MAX_TIMERS_AT_ONE_TIME = 20;
/** Both timings that workerd has had. */
const TIMINGS = ["none", "scheduler"] as const;

describe.concurrent.for([1, 3])("with %i controllers", (controllerCount) => {
  test("a silent broker is fenced after restarts, each of which compares the states", async (context) => {
    const { expect } = context;
    const cluster = await hostedCluster(context, { controllerCount });
    const [silence] = await Promise.all([101, 102, 103].map(cluster.runHttpBroker));
    await cluster.createTopics(10, 150);
    // The deadline of a comparison is only sometimes a fraction of a millisecond.
    for (let restarts = 1; restarts <= 3; restarts++) {
      await cluster.setConditions({ waitsInTimer: TIMINGS[restarts % 2]! });
      const before = cluster.events("scrub-finished").length;
      await cluster.restartObjects();
      await expect.poll(() => cluster.events("scrub-finished").length).toBeGreaterThan(before);
      await cluster.client.quorum.verify();
    }
    silence?.();
    await expect.poll(() => cluster.isFenced(101)).toBe(true);
  });
});

test.concurrent("the clock advances between the steps of long work, whenever a wait continues", async (context) => {
  const cluster = await hostedCluster(context, { controllerCount: 1 });
  await Promise.all([101, 102, 103].map(cluster.runHttpBroker));
  await cluster.createTopics(5, 5000);
  const timersAtOneTime = async () => (await cluster.takeUsage()).timersAtOneTime;
  context.expect(await timersAtOneTime()).toBeLessThan(MAX_TIMERS_AT_ONE_TIME);
  for (const [index, waitsInTimer] of TIMINGS.entries()) {
    await cluster.setConditions({ waitsInTimer });
    await cluster.client.snapshots.create();
    await cluster.client.brokers.unregister(101 + index);
    context.expect(await timersAtOneTime(), waitsInTimer).toBeLessThan(MAX_TIMERS_AT_ONE_TIME);
  }
});

test.concurrent("a leader whose clock has stopped fails /readyz, status and doctor until its restart", async (context) => {
  const { expect } = context;
  const cluster = await hostedCluster(context, { controllerCount: 1 });
  const readiness = async () => {
    const response = await fetch(`${cluster.url}/readyz`);
    return [response.status, ((await response.json()) as { message?: string }).message];
  };
  await expect.poll(readiness).toEqual([200, undefined]);
  await cluster.stopClock(1);
  const message =
    "The timers of controller 1 have stopped, so it cannot fence failed brokers. Restart it.";
  await expect.poll(readiness).toEqual([503, message]);
  const fault = expect.stringContaining("Controller 1: timers-stopped.");
  await expect.poll(() => cluster.quorate("status")).toMatchObject({ status: 3, stdout: fault });
  await expect.poll(() => cluster.quorate("doctor")).toMatchObject({ status: 3, stdout: fault });
  expect((await cluster.quorate("doctor")).stdout).not.toContain("NTP");

  await cluster.restartObjects();
  await expect.poll(readiness).toEqual([200, undefined]);
  await expect.poll(() => cluster.quorate("status")).toMatchObject({ status: 0 });
});

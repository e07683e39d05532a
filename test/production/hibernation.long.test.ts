/**
 * A sole voter that sleeps between the messages of its bridges. Fencing, the hold and parking must
 * not notice that.
 */

import { type TestContext, test } from "vitest";
import { waitMs } from "../harness/wait.ts";
import { type HostedCluster, hostedCluster, untilAsleep } from "./hosted-cluster.ts";

/**
 * Simulated brokers reconnect more slowly than stock ones, so early fencing would mistake them for
 * crashed on a busy machine.
 */
const NO_EARLY_FENCING = { "quorate.broker.disconnect.grace.ms": "0" };

async function sleepingCluster(context: TestContext, properties = {}) {
  const cluster = await hostedCluster(context, {
    controllerCount: 1,
    properties: { ...NO_EARLY_FENCING, ...properties },
  });
  const [first, second] = [await cluster.runBridgedBroker(11), await cluster.runBridgedBroker(12)];
  await untilAsleep(context, cluster);
  // These tests read the log of the Worker, because a request would wake the controller.
  const fencings = () => cluster.events("broker-fenced").map((one) => [one.brokerId, one.cause]);
  const elections = () => cluster.events("role-changed").filter(({ role }) => role === "leader");
  return { ...cluster, first, second, fencings, elections };
}

async function untilAlarm({ expect }: TestContext, { takeUsage }: HostedCluster): Promise<void> {
  await takeUsage();
  await expect.poll(async () => (await takeUsage()).alarms).toBeGreaterThan(0);
}

test.concurrent("a silent broker is fenced, and the controller then sleeps again", async (context) => {
  const cluster = await sleepingCluster(context);
  cluster.first.isSilent = true;
  await context.expect.poll(cluster.fencings).toEqual([[11, "session-expired"]]);
  await untilAsleep(context, cluster);
});

test.concurrent("a broker that ends the sleep after a lost link does not get the other one fenced", async (context) => {
  const cluster = await sleepingCluster(context);
  await untilAlarm(context, cluster);
  cluster.first.isSilent = cluster.second.isSilent = true;
  // The link of one broker returns before the next alarm, and that of the other after the end of
  // its session.
  await waitMs(7000);
  cluster.first.isSilent = false;
  await context.expect.poll(() => cluster.events("brokers-silent")).not.toEqual([]);
  cluster.second.isSilent = false;
  await untilAsleep(context, cluster);
  context.expect(cluster.fencings()).toEqual([]);
});

test.concurrent("after the last brokers have disappeared, the hold ends and the cluster parks", async (context) => {
  const properties = { "quorate.broker.silence.hold.ms": "10000", "quorate.park.idle.ms": "3000" };
  const cluster = await sleepingCluster(context, properties);
  cluster.first.isSilent = cluster.second.isSilent = true;
  await cluster.untilParked();
  context.expect(cluster.fencings().sort()).toEqual([
    [11, "hold-ended"],
    [12, "hold-ended"],
  ]);
  cluster.first.isSilent = false;
  await context.expect.poll(() => cluster.isFenced(11)).toBe(false);
  await untilAsleep(context, cluster);
});

test.concurrent("brokers reconnect to the next instance of a sleeping controller, which fences one that has disappeared meanwhile", async (context) => {
  const cluster = await sleepingCluster(context);
  cluster.first.isSilent = true;
  await cluster.restartObjects();
  await context.expect.poll(cluster.fencings).toEqual([[11, "session-expired"]]);
  context.expect(cluster.elections().length).toBeGreaterThan(1);
  await untilAsleep(context, cluster);
});

test.concurrent("a late alarm starts an evicted controller, which holds the silent brokers and closes their old sockets", async (context) => {
  const { expect } = context;
  const cluster = await sleepingCluster(context);
  await cluster.setConditions({ alarmDelayMs: 5000 });
  await untilAlarm(context, cluster);
  cluster.first.isSilent = cluster.second.isSilent = true;
  await expect.poll(() => cluster.elections().length).toBe(2);
  await expect.poll(() => cluster.events("brokers-silent")).not.toEqual([]);
  cluster.first.isSilent = cluster.second.isSilent = false;
  await untilAsleep(context, cluster);
  expect(cluster.fencings()).toEqual([]);
});

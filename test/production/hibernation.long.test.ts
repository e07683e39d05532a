/**
 * A sole voter that sleeps between the messages of its bridges. Fencing, the hold and parking must
 * not notice that.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { type TestContext, test } from "vitest";
import { type HostedCluster, platformOf, untilAsleep } from "./hosted-cluster.ts";
import { sleepingCluster } from "./sleeping-cluster.ts";

async function untilAlarm({ expect }: TestContext, { takeUsage }: HostedCluster): Promise<void> {
  await takeUsage();
  await expect.poll(async () => (await takeUsage()).alarms).toBeGreaterThan(0);
}

test.concurrent("a broker that ends the sleep after a lost link does not get the other one fenced", async (context) => {
  const cluster = await sleepingCluster(context);
  await untilAlarm(context, cluster);
  cluster.first.isSilent = cluster.second.isSilent = true;
  // The link of one broker returns before the next alarm, and that of the other after the end of
  // its session.
  await sleep(7000);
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

test.concurrent("three parked controllers are billed for no duration", async (context) => {
  const properties = { "quorate.park.idle.ms": "3000" };
  const platform = await platformOf(context, { controllerCount: 3, properties });
  await platform.createCluster();
  await platform.untilParked();
  const awakeMs = async () => (await platform.takeUsage()).awakeMs;
  await context.expect.poll(awakeMs, { interval: 1000 }).toBe(0);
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

test.concurrent("a sleeping controller fences its last broker without a hold", async (context) => {
  const cluster = await sleepingCluster(context);
  cluster.first.isSilent = true;
  await context.expect.poll(cluster.fencings).toHaveLength(1);
  await untilAsleep(context, cluster);
  cluster.second.isSilent = true;
  await context.expect.poll(() => cluster.fencings()[1]).toEqual([12, "session-expired"]);
});

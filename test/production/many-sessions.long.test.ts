/** A fleet whose sessions all act at the same time. It needs an idle machine. */

import { test } from "vitest";
import { hostedCluster } from "./hosted-cluster.ts";

const SESSIONS = 150;

test("150 sessions start together, survive five deployments, and shut down together", {
  timeout: 900_000,
}, async (context) => {
  const { expect, annotate } = context;
  const cluster = await hostedCluster(context, { controllerCount: 3 });
  const report = async (phase: string) => {
    const { elapsedMs, calls } = await cluster.takeUsage();
    await annotate(`${phase}: ${elapsedMs} ms, ${calls} calls`);
  };
  const upgrades = () => cluster.events("request").filter(({ status }) => status === 101).length;
  await cluster.takeUsage();
  const sessions = await cluster.startSessions(SESSIONS);
  await report("start");
  for (let deployment = 1; deployment <= 5; deployment++) {
    const before = upgrades();
    await cluster.restartObjects();
    await expect.poll(upgrades, { timeout: 120_000 }).toBeGreaterThanOrEqual(before + SESSIONS);
    await expect.poll(() => sessions.every((one) => one.usesSocket)).toBe(true);
    await report(`deployment ${deployment}`);
  }
  await Promise.all(sessions.map((one) => one.shutDown(() => undefined)));
  await report("shutdown");
  await expect
    .poll(() => cluster.events("broker-fenced").map(({ cause }) => cause))
    .toEqual(Array(SESSIONS).fill("shut-down"));
});

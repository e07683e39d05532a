/** The limit on a chain of calls between objects. */

import { test } from "vitest";
import { hostedCluster } from "./hosted-cluster.ts";

test("controllers that reopen their links in turn get new ones after the platform has refused the depth of a call", async (context) => {
  const { expect } = context;
  const cluster = await hostedCluster(context, { properties: { "quorate.park.idle.ms": "0" } });
  await cluster.takeUsage();
  await cluster.setConditions({ dropsPeerMessages: true });
  const total = { refusedCalls: 0, calls: 0 };
  const count = async () => {
    const { refusedCalls, calls } = await cluster.takeUsage();
    if (total.refusedCalls > 0) total.calls += calls;
    total.refusedCalls += refusedCalls;
    return total.calls;
  };
  await expect.poll(count, { timeout: 400_000, interval: 500 }).toBeGreaterThan(50);
  // Without a new request of their own, the controllers would be refused until their next periodic
  // alarm.
  expect(total.refusedCalls).toBeLessThan(25);
  const elections = () => cluster.lines.filter(({ role }) => role === "leader").length;
  const before = elections();
  await cluster.setConditions({ dropsPeerMessages: false });
  await expect.poll(elections).toBeGreaterThan(before);
});

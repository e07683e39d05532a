/** A sole voter with two bridged brokers, which sleeps between their messages. */

import type { TestContext } from "vitest";
import { hostedCluster, untilAsleep } from "./hosted-cluster.ts";

/**
 * Simulated brokers reconnect more slowly than stock ones, so early fencing would mistake them for
 * crashed on a busy machine.
 */
const NO_EARLY_FENCING = { "quorate.broker.disconnect.grace.ms": "0" };

export async function sleepingCluster(context: TestContext, properties = {}) {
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

/** A sole voter that sleeps between messages. `hibernation.long.test.ts` has the rarer cases. */

import { test } from "vitest";
import { untilAsleep } from "./hosted-cluster.ts";
import { sleepingCluster } from "./sleeping-cluster.ts";

test("a silent broker is fenced, and the controller then sleeps again", async (context) => {
  const cluster = await sleepingCluster(context);
  cluster.first.isSilent = true;
  await context.expect.poll(cluster.fencings).toEqual([[11, "session-expired"]]);
  await untilAsleep(context, cluster);
});

/** The short form of example.long.test.ts. */

import { test } from "vitest";
import { deploy } from "../../harness/deployment/deployment.ts";
import { ExampleFleet, SHORT_SESSIONS } from "../../support/example-fleet.ts";

test("the example brokers lose no acknowledged message in a crash and a restart", async (context) => {
  const deployment = await deploy({ controllerCount: 3, properties: SHORT_SESSIONS });
  context.onTestFinished(deployment.close);
  const fleet = await ExampleFleet.create(
    context,
    deployment.url,
    await deployment.createCluster(),
  );
  const ids = [101, 102, 103];
  fleet.startWriting();
  for (const [id, signal] of [
    [101, "SIGKILL"],
    [102, "SIGTERM"],
  ] as const) {
    await fleet.untilIsr(ids);
    await fleet.untilWritten();
    await fleet.stop(id, signal);
    await fleet.start(id);
  }
  await fleet.untilWritten();
  await fleet.verify(ids);
}, 300_000);

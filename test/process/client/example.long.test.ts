/** The brokers of examples/broker under Miniflare. */

import { test } from "vitest";
import { deploy } from "../../harness/deployment/deployment.ts";
import { liveWholeLife } from "../../support/example-fleet.ts";

test("the example brokers lose no acknowledged message in their whole life", async (context) => {
  const deployment = await deploy({ controllerCount: 3 });
  context.onTestFinished(deployment.close);
  await liveWholeLife(context, deployment);
}, 900_000);

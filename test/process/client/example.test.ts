/** The brokers of examples/broker under Miniflare. */

import { test } from "vitest";
import { freePorts } from "../../../host/ports.ts";
import { deploy } from "../../harness/deployment/deployment.ts";
import { ExampleFleet, SHORT_SESSIONS } from "../../support/example-fleet.ts";

test("the example brokers lose no acknowledged message in a crash, a restart and a change of their token", async (context) => {
  const deployment = await deploy({ controllerCount: 3, properties: SHORT_SESSIONS });
  context.onTestFinished(deployment.close);
  const token = await deployment.createCluster();
  const fleet = new ExampleFleet(context, deployment.url, token, await freePorts(3));
  const { accessTokens } = fleet.client;
  const newToken = async () => (await accessTokens.create({ principal: "Broker:example" })).value;
  const first = await newToken();
  const ids = [101, 102, 103];
  fleet.setToken(first.access_token);
  await Promise.all(ids.map((id) => fleet.start(id)));
  fleet.setToken((await newToken()).access_token);
  await fleet.createOrders();
  fleet.startWriting();
  for (const [id, signal] of [
    [101, "SIGKILL"],
    [102, "SIGTERM"],
  ] as const) {
    await fleet.untilIsr(ids);
    await fleet.untilWritten();
    await fleet.stop(id, signal);
    // The next registration would also remove the broker, and so hide a hold that never ends.
    await fleet.untilIsr(ids.filter((other) => other !== id));
    await fleet.start(id);
  }
  await accessTokens.revoke(first.token_id);
  // The shutdown needs a heartbeat of the process that has started with the first token.
  await fleet.stop(103, "SIGTERM");
  await fleet.start(103);
  await fleet.untilWritten();
  await fleet.verify(ids);
}, 300_000);

/** A stock broker and its bridge with a cluster under Miniflare that parks. */

import { expect, onTestFinished, test } from "vitest";
import { startPrintedBroker } from "../docs/printed-broker.ts";
import { deploy } from "../harness/deployment/deployment.ts";
import { MAIN, runUntil, testFolder } from "../support/command.ts";
import { freeTriple } from "../support/free-triple.ts";

test("a cluster parks beside a waiting bridge, a stock broker joins it, and it parks again only when that broker is gone", async () => {
  const properties = { "quorate.park.idle.ms": "3000" };
  const deployment = await deploy({ controllerCount: 3, properties });
  onTestFinished(() => deployment.close());
  const admin = deployment.clientOf(await deployment.createCluster(await freeTriple()));
  const { value: token } = await admin.accessTokens.create({ principal: "Broker:bridge" });
  const bridge = await runUntil([MAIN, "bridge", "--url", deployment.url], "Press Ctrl-C", {
    env: { QUORATE_TOKEN: token.access_token },
  });
  await deployment.untilParked();

  const { broker, session } = await startPrintedBroker(bridge.output(), testFolder());
  expect(await session.consume("orders", { group: "g", count: 10 })).toMatchObject({
    consumed: 10,
  });
  await broker.kill();
  await deployment.untilParked();
  const events = deployment.lines.map(({ event }) => event);
  const sinceJoin = events.slice(events.indexOf("broker-unfenced"));
  expect(sinceJoin.filter((event) => event === "parked" || event === "broker-fenced")).toEqual([
    "broker-fenced",
    "parked",
    "parked",
    "parked",
  ]);
});

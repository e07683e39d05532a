/** The systemd unit of examples/broker, whose command reports a crash. */

import { test } from "vitest";
import { deploy } from "../harness/deployment/deployment.ts";
import { ExampleFleet } from "../support/example-fleet.ts";

test("the unit's command gets a killed broker fenced, but only with that broker's token", async (context) => {
  const { expect } = context;
  // No session expires in this test, so only the report can let the next process register.
  const properties = { "broker.session.timeout.ms": "600000" };
  const deployment = await deploy({ controllerCount: 3, properties });
  context.onTestFinished(deployment.close);
  const fleet = await ExampleFleet.create(
    context,
    deployment.url,
    await deployment.createCluster(),
  );
  const tokenOf = async (principal: string) =>
    (await fleet.client.accessTokens.create({ principal })).value.access_token;
  const [own, other] = [await tokenOf("Broker:101"), await tokenOf("Broker:102")];
  fleet.startWriting();
  await fleet.untilWritten();
  await fleet.stop(101, "SIGKILL");

  expect(await fleet.reportCrash(101, other)).toMatchObject({
    error_code: 40301,
    message:
      "Not authorized: reporting a crash of broker 101 requires a token with the principal Broker:101, or ALTER permission on the cluster. This token's principal is Broker:102.",
  });
  // On a busy machine, the other brokers may be heard only after the first response.
  await expect
    .poll(() => fleet.reportCrash(101, own), { timeout: 60_000 })
    .toMatchObject({ outcome: "fenced" });
  await fleet.untilWritten();
  await fleet.start(101);
  await fleet.verify([101, 102, 103]);
  const fencings = deployment.lines.filter(({ event }) => event === "broker-fenced");
  expect(fencings).toMatchObject([{ brokerId: 101, cause: "crash-reported" }]);
}, 300_000);

/** A stock broker that connects to the `connect` handler of a deployment under Miniflare, with the settings from the docs. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { QuorateClient } from "../../src/client/quorate-client.ts";
import { startPrintedBroker } from "../docs/printed-broker.ts";
import { testFolder } from "../support/command.ts";
import { deploy } from "../support/registry-deployment.ts";

const PAGE = new URL("../../docs/operating/inbound-tcp.md", import.meta.url);

test("a stock broker without a bridge joins a parked cluster, and follows each leader over one port", async () => {
  const { url, tcpPort, create, untilParked, countOf } = await deploy();
  const clusterId = "MkU3OEVBNTcwNTJENDM2Qg";
  await create("other", { size: 1 });
  const { token } = await create("staging", {
    cluster_id: clusterId,
    kafka_host: "127.0.0.1",
    first_port: tcpPort,
    properties: { "quorate.park.idle.ms": "3000" },
  });
  const admin = new QuorateClient({ url, cluster: "staging", token });
  const { value } = await admin.accessTokens.create({ principal: "Broker:tcp" });
  await untilParked("staging");

  const documented = readFileSync(PAGE, "utf8").match(/(?<=^ {4})[a-z.]+=.+$/gm) ?? [];
  const properties = documented
    .join("\n")
    .replace("kafka.example.com:9093", `127.0.0.1:${tcpPort}`)
    .replace("<token>", value.access_token);
  const { session } = await startPrintedBroker(
    `${properties}\n--cluster-id ${clusterId}`,
    testFolder(),
  );
  expect(await session.consume("orders", { group: "g", count: 10 })).toMatchObject({
    consumed: 10,
  });

  // The last of these leaders has led before.
  for (const topic of ["first", "second", "third"]) {
    const { leader_id: leaderId } = (await admin.quorum.get()).value;
    await admin.quorum.transferLeadership((leaderId % 3) + 1);
    await session.createTopic(topic, { partitions: 1, replicationFactor: 1 });
    await session.produce(topic, { prefix: topic, count: 1 });
  }
  expect(countOf("broker-fenced", "staging")).toBe(0);
});

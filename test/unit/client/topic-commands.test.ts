/** What `quorate topic describe` shows of a topic's configs. */

import { expect, test } from "vitest";
import { describeTopic } from "../../../cli/metadata/topic-commands.ts";
import { liveClient } from "./live-client.ts";
import { RestartCluster } from "./restart-cluster.ts";

test("topic describe lists the configs that are set on the topic, and no defaults", async () => {
  const cluster = await RestartCluster.start();
  await cluster.command("config set --topic orders retention.ms=3600000");
  expect((await describeTopic(cluster.client, "orders")).lines.slice(5, 8)).toEqual([
    "Configs             min.insync.replicas=2",
    "                    retention.ms=3600000 (1 h)",
    "",
  ]);
});

test("topic describe works without the permission to read configs", async () => {
  const { client, gateway } = await RestartCluster.start();
  const principal = "User:reader";
  await client.acls.create({
    resource_type: "TOPIC",
    resource_name: "orders",
    pattern_type: "LITERAL",
    principal,
    host: "*",
    operation: "DESCRIBE",
    permission: "ALLOW",
  });
  const token = (await client.accessTokens.create({ principal })).value.access_token;
  const { lines } = await describeTopic(liveClient(gateway, { token }).client, "orders");
  expect(lines[5]).toBe("Configs             unknown: you need DESCRIBE_CONFIGS on the topic");
});

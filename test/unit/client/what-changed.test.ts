/** `quorate log` says what each change was about. */

import { beforeEach, expect, test } from "vitest";
import { logLines } from "../../../cli/inspection/log.ts";
import { RestartCluster } from "./restart-cluster.ts";

let live: RestartCluster;
let from: number;

beforeEach(async () => {
  live = await RestartCluster.start();
  from = (await live.client.log.batch()).value.last_offset + 1;
});

async function sentences(options: object = { from }): Promise<string[]> {
  const found: string[] = [];
  for await (const line of logLines(live.client, { ...options, follow: false }))
    found.push(line.replace(/^\S+ \S+ /, "").replace(", by User:admin", ""));
  return found;
}

test("a sentence about ACLs says what they allow or deny, also when they are deleted", async () => {
  const { acls } = live.client;
  const bob = { principal: "User:bob", host: "*", resource_name: "pay" };
  const allow = {
    ...bob,
    resource_type: "TOPIC",
    pattern_type: "PREFIXED",
    operation: "ALL",
    permission: "ALLOW",
  } as const;
  const deny = {
    ...bob,
    resource_type: "GROUP",
    pattern_type: "LITERAL",
    operation: "READ",
    permission: "DENY",
  } as const;
  await acls.create(allow);
  await acls.createMany([
    deny,
    { ...deny, operation: "DELETE" },
    { ...allow, principal: "User:eve" },
  ]);
  await acls.delete(deny);
  expect(await sentences()).toEqual([
    "an ACL was created for User:bob (ALLOW ALL on PREFIXED TOPIC pay from *)",
    "3 ACLs were created for User:bob, User:eve (User:bob: DENY READ, DELETE on LITERAL GROUP pay from *; User:eve: ALLOW ALL on PREFIXED TOPIC pay from *)",
    "an ACL was deleted for User:bob (DENY READ on LITERAL GROUP pay from *)",
  ]);
});

test("a sentence about several topics, partitions or quotas names them, or counts the rest", async () => {
  const { cluster } = live.gateway;
  const kafka = cluster.connect(cluster.leader());
  const topics = [..."abcdefghij"].map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
  }));
  kafka.call("createTopics", { topics, timeoutMs: 1000 });
  kafka.call("deleteTopics", { topics: [{ name: "b" }], timeoutMs: 1000 });
  kafka.call("deleteTopics", { topics: [{ name: "c" }, { name: "d" }], timeoutMs: 1000 });
  await live.gateway.ask("PATCH", "/topics/a", { partitions_count: 3 });
  const quotas = ["producer_byte_rate", "consumer_byte_rate"].map((name) => ({ name, value: 1 }));
  await live.gateway.ask("POST", "/client-quotas:alter", { entity: { user: "billing" }, quotas });
  expect(await sentences()).toEqual([
    "10 topics were created with 10 partitions (a, b, c, d, e, f, g, h, 2 more)",
    "topic b was deleted",
    "2 topics were deleted (c, d)",
    "2 partitions were created (a/1, a/2)",
    "2 quotas changed (consumer_byte_rate, producer_byte_rate of user billing)",
  ]);
});

test("an empty config value is visible", async () => {
  await live.client.topicConfigs.set("orders", "leader.replication.throttled.replicas", "");
  expect(await sentences()).toEqual([
    'leader.replication.throttled.replicas of topic orders was set to ""',
  ]);
});

test("the filter for elections keeps their reasons", async () => {
  const { leader_id: leader } = (await live.client.quorum.get()).value;
  live.gateway.kill(leader);
  live.gateway.cluster.run(5000);
  const elections = (await sentences({})).filter((text) => text.includes("was elected"));
  expect(elections.at(-1)).toMatch(/in epoch \d+: the .*previous leader/);
  expect(await sentences({ types: ["LEADER_CHANGE"] })).toEqual(elections);
});

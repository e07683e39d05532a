/** What the console and the commands say about a change is complete, and can be acted on. */

import { beforeEach, expect, test } from "vitest";
import type { MetadataChange } from "../../../client/quorate-client.ts";
import { describeChange } from "../../../client/sentences/changes.ts";
import { EventCollector } from "../../../client/sentences/events.ts";
import { dereferenced, exampleOf, operationsOf } from "../../../console/reference/openapi.ts";
import { firstByName, matchesSearch } from "../../../console/state/differences.ts";
import { RestartCluster } from "./restart-cluster.ts";

let live: RestartCluster;

beforeEach(async () => {
  live = await RestartCluster.start({ metadataVersion: 30 });
});

const newestOffset = async () => (await live.client.log.batch()).value.last_offset;
const namesOf = (changes: readonly MetadataChange[]) =>
  changes.map((change) => describeChange(change).name);

test("why says to start a fenced follower, and to wait for one that is running", async () => {
  const steps = async () =>
    (await live.command("why orders/0")).filter(
      (line) => /brokers? 1[23]\b/i.test(String(line)) && !/^\d|^ /.test(String(line)),
    );
  live.setIsr("orders", 0, [11, 12]);
  expect(await steps()).toEqual([
    "The leader adds broker 13 to the ISR once it is active and has caught up.",
  ]);
  await live.stop(12);
  expect(await steps()).toEqual([
    "Broker 12 is fenced. Start it, or if it is running, run `quorate broker describe 12`.",
    "The leader adds brokers 12, 13 to the ISR once they are active and have caught up.",
  ]);
});

test("an event names the partitions of every kind of change, the offline one first", async () => {
  await live.createTopic("lonely", 1, [13]);
  await live.createTopic("moved", 1, ...Array.from({ length: 7 }, () => [13, 11]));
  const offset = (await newestOffset()) + 1;
  await live.stop(13);
  const collector = new EventCollector();
  for (const record of (await live.client.log.read({ offset })).value.data) collector.add(record);
  const [event] = collector.events();
  expect(event?.partitionChanges).toBe(10);
  expect(event?.partitions).toEqual([
    { topic: "lonely", partition: 0 },
    ...Array.from({ length: 7 }, (_, partition) => ({ topic: "moved", partition })),
  ]);
});

test("a broker's history has no entry in which nothing differs", async () => {
  const before = await live.client.history.ofBroker(11).all();
  const offset = await newestOffset();
  await live.client.brokers.heartbeat(11, {
    broker_epoch: live.running.get(11)!,
    current_metadata_offset: offset,
    cordoned_log_dirs: [],
  });
  const { data } = (await live.client.log.read({ offset: offset + 1 })).value;
  expect(data[0]?.type).toBe("BROKER_REGISTRATION_CHANGE_RECORD");
  expect(await live.client.history.ofBroker(11).all()).toEqual(before);
});

test("Compare sorts all differences before it cuts the list", async () => {
  const from = await newestOffset();
  await live.createTopic("wide", 1, ...Array.from({ length: 12 }, () => [11]));
  await live.createTopic("audit", 1, [11]);
  const changes = await live.client.history
    .diff(from, await newestOffset(), { types: ["PARTITION"] })
    .all();
  expect(namesOf(firstByName(changes, 4))).toEqual(["audit/0", "wide/0", "wide/1", "wide/2"]);
});

test("Compare's search for a topic finds the ACLs that cover it", async () => {
  const from = await newestOffset();
  for (const [user, pattern_type, resource_name] of [
    ["a", "LITERAL", "payments"],
    ["b", "PREFIXED", "pay"],
    ["c", "LITERAL", "*"],
    ["d", "LITERAL", "pay"],
  ]) {
    const rule = { principal: `User:${user}`, host: "*", operation: "WRITE", permission: "DENY" };
    const acl = { ...rule, resource_type: "TOPIC", pattern_type, resource_name };
    await live.gateway.ask("POST", "/acls", acl);
  }
  const changes = await live.client.history.diff(from, await newestOffset()).all();
  const found = (search: string) => namesOf(changes.filter((one) => matchesSearch(one, search)));
  expect(found("payments")).toEqual(["ACL for User:a", "ACL for User:b", "ACL for User:c"]);
  expect(found("topic payments")).toEqual(found("payments"));
  expect([found("User:d"), found("broker 12")]).toEqual([["ACL for User:d"], []]);
});

test("the examples of a broker's requests succeed once their placeholders are replaced", async () => {
  const { client, gateway } = live;
  const operations = operationsOf(dereferenced((await client.gateway.openApi()).value));
  const example = (id: string) =>
    exampleOf(operations.find(({ operationId }) => operationId === id)!, { cluster_id: "~" });
  const { value: broker } = await client.brokers.get(11);
  const { value: partition } = await client.partitions.get("orders", 0);
  const values: Record<string, unknown> = {
    BROKER_EPOCH: broker.broker_epoch,
    CURRENT_METADATA_OFFSET: await newestOffset(),
    INCARNATION_ID: broker.incarnation_id,
    DIRECTORY_ID: broker.log_dirs[0],
    TOPIC_ID: (await client.topics.get("orders")).value.topic_id,
    LEADER_EPOCH: partition.leader_epoch,
    PARTITION_EPOCH: partition.partition_epoch,
  };
  const ids = ["sendHeartbeat", "changeIsrs", "assignDirectories", "allocateProducerIds"];
  for (const id of [...ids, "reportCrash"]) {
    const { path, json = "", placeholders } = example(id);
    const body = placeholders.reduce((text, name) => text.replace(name, `${values[name]}`), json);
    const answer = await gateway.ask("POST", path.replace(/.*~/, ""), JSON.parse(body));
    expect([answer.status, JSON.stringify(answer.body).match(/"error":"\w+"/)], id).toEqual([
      200,
      null,
    ]);
  }
  expect(example("getController").placeholders).toEqual(["CONTROLLER_ID"]);
  expect(example("getDiff").path).toMatch(/\/diff\?from=FROM&to=TO$/);
});

test("errors with the same code have Kafka's names, and an error of the HTTP API has none", async () => {
  const { topics } = live.client;
  const configs = [{ name: "retention.ms", value: "soon" }];
  const errorOf = (call: Promise<unknown>) =>
    call.catch(({ errorCode, errorName }) => [errorCode, errorName]);
  expect([
    await errorOf(topics.create({ topic_name: "orders" })),
    await errorOf(topics.create({ topic_name: "new", configs })),
    await errorOf(topics.get("nowhere")),
    await errorOf(topics.get("orders", { atOffset: 99_999 })),
  ]).toEqual([
    [40002, "TOPIC_ALREADY_EXISTS"],
    [40002, "INVALID_CONFIG"],
    [40403, "UNKNOWN_TOPIC_OR_PARTITION"],
    [400, null],
  ]);
  live.gateway.token = await live.gateway.makeToken("User:bob");
  expect((await live.gateway.ask("POST", "/topics", { topic_name: "new" })).body).toMatchObject({
    error_code: 40301,
    error: "TOPIC_AUTHORIZATION_FAILED",
  });
});

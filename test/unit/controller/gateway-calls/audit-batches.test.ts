/** The audit line of a batch names what was changed, and counts the entries that failed. */

import { beforeEach, expect, test } from "vitest";
import {
  AclOperation,
  PatternType,
  Permission,
  ResourceType,
} from "../../../../src/protocol/acl-vocabulary.ts";
import { RestartCluster } from "../../client/restart-cluster.ts";

let live: RestartCluster;

beforeEach(async () => {
  live = await RestartCluster.start();
  await live.createTopic("own", 1, [11, 12]);
});

/** Sends a Kafka request. */
function send(api: string, body: object, version?: number): void {
  const { cluster } = live.gateway;
  cluster.logged.length = 0;
  cluster.connect(cluster.leader()).call(api as never, body as never, version);
}

/** The outcome, the resources and the counts of each audit line since the last call. */
function audited(): unknown[] {
  const lines = live.gateway.cluster.logged.splice(0).filter(({ event }) => event === "audit");
  return lines.map(
    ({ fields: { outcome, resources, resourceCount, deniedCount, failedCount } }) => ({
      outcome,
      resources,
      resourceCount,
      deniedCount,
      failedCount,
    }),
  );
}

function changed(resource: string, counts: object = { failedCount: 1 }): unknown[] {
  return [{ outcome: "changed", resources: [resource], resourceCount: 1, ...counts }];
}

const timeoutMs = 1000;
const config = (resourceName: string, value: string) => ({
  resourceType: 2,
  resourceName,
  configs: [{ name: "min.insync.replicas", configOperation: 0, value }],
});
const acl = (principal: string, resourceName = "own") => ({
  resourceType: ResourceType.TOPIC,
  resourceName,
  resourcePatternType: PatternType.LITERAL,
  principal,
  host: "*",
  operation: AclOperation.ALTER_CONFIGS,
  permissionType: Permission.ALLOW,
});
const newTopic = (name: string) => ({
  name,
  numPartitions: 2,
  replicationFactor: 1,
  configs: [{ name: "retention.ms", value: "1" }],
});
const quota = (entityName: string, key: string) => ({
  entity: [{ entityType: "user", entityName }],
  ops: [{ key, value: 1024, remove: false }],
});
const credential = (name: string, iterations: number) => {
  const bytes = new Uint8Array(32);
  return { name, mechanism: 1, iterations, salt: bytes, saltedPassword: bytes };
};
const move = (name: string, replicas: number[]) => ({
  name,
  partitions: [{ partitionIndex: 0, replicas }],
});

// Where an API accepts an entry that changes nothing, the request has one for the topic orders.
test.each([
  ["createTopics", { topics: [newTopic("own"), newTopic("new")], timeoutMs }, "Topic:new"],
  ["deleteTopics", { topics: [{ name: "no" }, { name: "own" }], timeoutMs }, "Topic:own"],
  [
    "createPartitions",
    { topics: ["no", "own"].map((name) => ({ name, count: 3, assignments: null })), timeoutMs },
    "Topic:own",
  ],
  ["alterConfigs", { resources: [config("no", "2"), config("own", "2")] }, "TOPIC_CONFIG:own"],
  [
    "incrementalAlterConfigs",
    { resources: [config("no", "2"), config("orders", "2"), config("own", "2")] },
    "TOPIC_CONFIG:own",
  ],
  ["createAcls", { creations: [acl("bob"), acl("User:bob")] }, "Acl:TOPIC:own for User:bob"],
  [
    "alterPartitionReassignments",
    { topics: [move("no", [11]), move("orders", [11, 12, 13]), move("own", [13])], timeoutMs },
    "Topic:own",
  ],
  [
    "alterClientQuotas",
    { entries: [quota("bob", "nonsense"), quota("carol", "producer_byte_rate")] },
    "ClientQuota:user=carol",
  ],
  [
    "alterUserScramCredentials",
    { deletions: [], upsertions: [credential("bob", 1), credential("carol", 4096)] },
    "User:carol",
  ],
])("%s names only the resource that it has changed", (api, body, resource) => {
  send(api, body);
  expect(audited()).toEqual(changed(resource));
});

test("a deletion by filter names the deleted ACLs", () => {
  send("createAcls", { creations: [acl("User:bob")] });
  const any = {
    resourceTypeFilter: ResourceType.TOPIC,
    resourceNameFilter: null,
    patternTypeFilter: PatternType.ANY,
    principalFilter: null,
    hostFilter: null,
    operation: AclOperation.ANY,
    permissionType: Permission.ANY,
  };
  send("deleteAcls", { filters: [any] });
  expect(audited()).toEqual(changed("Acl:TOPIC:own for User:bob", {}));
});

test.each([{}, { leader_id: 12, accept_data_loss: true }])(
  "an election with %j names only the topic that got a leader",
  async (choice) => {
    live.setIsr("own", 0, [11]);
    await live.stop(11);
    audited();
    const partitions = ["no", "orders", "own"].map((topic_name) => ({
      topic_name,
      partition_id: 0,
    }));
    await live.client.elections.elect({ election_type: "UNCLEAN", partitions, ...choice });
    expect(audited()).toEqual(changed("Topic:own"));
  },
);

test("a client with rights on one topic causes one line, which counts the denied topics", async () => {
  send("createAcls", { creations: [acl("User:app")] });
  const headers = { Authorization: `Bearer ${await live.gateway.makeToken("User:app")}` };
  const names = ["orders", ...Array.from({ length: 200 }, (_, i) => `other-${i}`), "own"];
  const data = names.map((topic_name) => ({
    topic_name,
    configs: [{ name: "retention.ms", value: "1" }],
  }));
  audited();
  await live.gateway.ask("POST", "/topics/-/configs:alter", { data }, headers);
  expect(audited()).toEqual(changed("TOPIC_CONFIG:own", { deniedCount: 201 }));
});

test("a change whose outcome is unknown names only what it may have changed", () => {
  const { cluster } = live.gateway;
  const leader = cluster.leader();
  for (const id of live.gateway.ids()) if (id !== leader) live.gateway.kill(id);
  audited();
  cluster
    .connect(leader)
    .call("deleteTopics", { topics: [{ name: "no" }, { name: "own" }], timeoutMs: 100 });
  expect(audited()).toEqual([
    { outcome: "REQUEST_TIMED_OUT", resources: ["Topic:own"], resourceCount: 1, failedCount: 1 },
  ]);
});

/** Bounds, totals and name prefixes, their warnings, and the validation of policies. */

import { beforeAll, expect, test } from "vitest";
import {
  BROKER_IDS,
  PolicyCluster,
  boundRefusal as refusal,
  totalRefusal,
} from "./policy-cluster.ts";

let cluster: PolicyCluster;
beforeAll(async () => {
  cluster = await PolicyCluster.start({ "min.insync.replicas": "1" });
  cluster.add("a.old", { partitions: 9, factor: 1, configs: { "retention.ms": "-1" } });
  await cluster.set("a", "a.", {
    partitions: { min: 2, max: 4 },
    replication_factor: { min: 3 },
    configs: [
      { name: "retention.ms", max: "604800000" },
      { name: "cleanup.policy", allowed: ["delete", "delete,compact"] },
    ],
    name_prefixes: ["a.new", "a.x"],
  });
});

test.each([
  [{ partitions: 1 }, "partitions=1 is below the minimum of 2"],
  [{ partitions: 5 }, "partitions=5 is above the maximum of 4"],
  [{ factor: -1 }, "replication_factor=1 is below the minimum of 3"],
  [
    { configs: { "retention.ms": "-1" } },
    "retention.ms=-1 (unlimited) is above the maximum of 604800000",
  ],
  [
    { configs: { "cleanup.policy": "compact" } },
    "cleanup.policy=compact is not allowed, only delete or compact,delete",
  ],
])("a topic with %j is refused alone, also in a dry run", (options, problem) => {
  const other = `other-${cluster.view.offset}`;
  const expected = [refusal("a", "a.new", problem), "ok"];
  for (const validateOnly of [true, false]) {
    const all = { partitions: 2, ...options, validateOnly };
    expect(cluster.create(["a.new", other], all)).toEqual(expected);
  }
  expect(cluster.view.topicByName("a.new")).toBeNull();
});

test("a new name needs a prefix, and a topic grows up to the maximum", () => {
  expect(cluster.create(["a.y", "a.x"], { partitions: 2 })).toEqual([
    refusal("a", "a.y", "the name does not begin with a.new or a.x"),
    "ok",
  ]);
  expect([...cluster.grow("a.x", 4), ...cluster.grow("a.x", 5)]).toEqual([
    "ok",
    refusal("a", "a.x", "partitions=5 is above the maximum of 4"),
  ]);
});

test("a default of the brokers cannot move a topic out of its bounds", () => {
  expect(cluster.alter([12, { "log.retention.ms": "-1" }])).toEqual([
    refusal("a", "a.x", "retention.ms=-1 (unlimited) is above the maximum of 604800000"),
  ]);
});

test("a refusal keeps its remedy if the policy has very many prefixes", async () => {
  const name_prefixes = Array.from({ length: 200 }, (_, index) => `many.team-${index}`);
  await cluster.set("many", "many.", { name_prefixes });
  expect(cluster.create(["many.x"], {})[0]).toMatch(/\.\.\. To allow .* policy set`\.$/);
});

test("no reassignment or operation lowers the replication factor below the minimum", async () => {
  const message = refusal("a", "a.x", "replication_factor=2 is below the minimum of 3");
  expect(cluster.reassign("a.x", [11, 12])).toEqual([message]);
  const partitions = [{ topic_name: "a.x", partition_id: 1, replicas: [11, 12] }];
  for (const goal of [
    { goal: "replication-factor", topic_name: "a.x", replication_factor: 2 },
    // After its list, the operation still removes the replicas that exceed its goal.
    { goal: "replication-factor", topic_name: "a.x", replication_factor: 2, assignments: [] },
    { goal: "assignments", assignments: partitions },
  ]) {
    const { status, body } = await cluster.gateway.ask("POST", "/operations", goal);
    expect([status, body]).toEqual([
      400,
      { error_code: 40002, error: "POLICY_VIOLATION", message },
    ]);
  }
  expect(cluster.reassign("a.x", BROKER_IDS.toReversed())).toEqual(["ok"]);
});

test("a list of moves does not take an operation past the minimum of the replication factor", async () => {
  const message = refusal("a", "a.x", "replication_factor=2 is below the minimum of 3");
  const start = async (request: object) =>
    (await cluster.gateway.ask("POST", "/operations", request)).body;
  const moveOf = (topic_name: string, replicas: number[]) => [
    { topic_name, partition_id: 1, replicas },
  ];
  const goal = { goal: "replication-factor", topic_name: "a.x", replication_factor: 2 };
  for (const assignments of [[], moveOf("deleted", [11, 12]), moveOf("a.x", [11, 12])])
    expect(await start({ ...goal, assignments })).toEqual({
      error_code: 40002,
      error: "POLICY_VIOLATION",
      message,
    });
});

test("a list of assignments cannot continue under another goal, whose factors are not checked", async () => {
  const own = await PolicyCluster.start();
  own.add("x", { partitions: 2 });
  await own.set("x", "x", { replication_factor: { min: 3 } });
  const part = (goal: string, partition_id: number, replicas: readonly number[]) =>
    own.gateway.ask("POST", "/operations", {
      operation_id: "AAAAAAAAAAAAAAAAAAAABw",
      goal,
      assignments: [{ topic_name: "x", partition_id, replicas }],
      has_more_assignments: goal === "assignments",
    });
  expect((await part("assignments", 0, BROKER_IDS)).status).toBe(202);
  const { status, body } = await part("rebalance", 1, [11]);
  expect([status, body]).toEqual([
    400,
    {
      error_code: 40002,
      error: "INVALID_REQUEST",
      message: "The operation with this id has the goal assignments.",
    },
  ]);
  expect(own.view.operation()).toMatchObject({ targetPages: 1, awaitsTargets: true });
});

test("the check lists the violations of an older topic, which can be repaired in steps but not worsened", async () => {
  const { violations } = (await cluster.client.policies.check()).value;
  expect(violations.map(({ topic_name, problem }) => `${topic_name}: ${problem}`)).toEqual([
    "a.old: the name does not begin with a.new or a.x",
    "a.old: partitions=9 is above the maximum of 4",
    "a.old: replication_factor=1 is below the minimum of 3",
    "a.old: retention.ms=-1 (unlimited) is above the maximum of 604800000",
  ]);
  const retention = (value: string) => cluster.alter(["a.old", { "retention.ms": value }]);
  expect([
    ...cluster.alter(["a.old", { "segment.ms": "5" }]),
    ...retention("700000000"),
    ...cluster.reassign("a.old", [11, 12]),
    ...cluster.reassign("a.old", null),
    ...retention("700000001"),
    ...cluster.grow("a.old", 10),
  ]).toEqual([
    ...Array(4).fill("ok"),
    refusal("a", "a.old", "retention.ms=700000001 is above the maximum of 604800000"),
    refusal("a", "a.old", "partitions=10 is above the maximum of 4"),
  ]);
  await expect(cluster.client.policies.check({ policyName: "b" })).rejects.toThrow("cannot be");
});

test("totals count the earlier topics of a request, and neither dry runs nor deleted topics", async () => {
  const tooMany = (topic: string, total: string) => totalRefusal("t", topic, `a total of ${total}`);
  cluster.add("t.0");
  await cluster.set("t", "t.", { max_topics: 3, max_partitions: 5 });
  const expected = ["ok", "ok", tooMany("t.3", "4 topics is above the maximum of 3")];
  expect(cluster.create(["t.1", "t.2", "t.3"], { validateOnly: true })).toEqual(expected);
  expect(cluster.create(["t.1", "t.2", "t.3"])).toEqual(expected);
  expect([...cluster.grow("t.1", 4), ...cluster.grow("t.1", 3)]).toEqual([
    tooMany("t.1", "6 partitions is above the maximum of 5"),
    "ok",
  ]);
  cluster.delete("t.1");
  expect(cluster.create(["t.4", "t.3"], { partitions: 3 })).toEqual(expected.slice(1));
});

test("totals include the topics that were created while there was no policy, and survive a failover", async () => {
  const own = await PolicyCluster.start();
  const full = (topic: string) =>
    totalRefusal("t", topic, "a total of 4 topics is above the maximum of 3");
  await own.set("t", "", { max_topics: 3 });
  own.add("a");
  await own.client.policies.delete("t");
  own.add("b");
  await own.set("t", "", { max_topics: 3 });
  expect(own.create(["c", "d"])).toEqual(["ok", full("d")]);
  own.gateway.kill(own.gateway.cluster.leader());
  expect(own.create("d", { factor: 1 })).toEqual([full("d")]);
  await own.set("t", "", { max_topics: 2 });
  expect((await own.client.policies.check()).value.violations).toEqual([
    {
      policy_name: "t",
      action: "block",
      topic_name: null,
      problem: "a total of 3 topics is above the maximum of 2",
    },
  ]);
});

test("the check adds up its parts, and lists the first 1,000 violations", async () => {
  const own = await PolicyCluster.start();
  own.add(Array.from({ length: 600 }, (_, index) => `t${index}`));
  const rules = { action: "warn", max_topics: 599, partitions: { min: 2 } } as const;
  for (let index = 0; index < 40; index++) await own.set(`p${index}`, "", rules);
  const { violation_count, violations } = (await own.client.policies.check()).value;
  const parts = own.gateway.requests.filter(
    (one) => one.kind === "read" && one.read.what === "policy-violations",
  );
  expect([parts.length, violation_count, violations.length]).toEqual([2, 40 * 601, 1000]);
  expect(violations[39]?.problem).toBe("a total of 600 topics is above the maximum of 599");
});

test("no policy prevents the creation of an internal topic", async () => {
  await cluster.set("internal", "__", { max_topics: 0, partitions: { max: 1 } });
  const names = ["__consumer_offsets", "__transaction_state", "__share_group_state"];
  cluster.add([...names, "__remote_log_metadata"], { partitions: 50 });
  const { value } = await cluster.client.policies.check({ policyName: "internal" });
  expect(value.violation_count).toBe(0);
});

test("refusals and warnings are counted, and logged once for a repeated request", async () => {
  const own = await PolicyCluster.start();
  await own.set("strict", "s", { partitions: { max: 1 } });
  await own.set("soft", "", { partitions: { max: 1 }, action: "warn" });
  own.create(["s", "w"], { partitions: 2 });
  own.create("s", { partitions: 2 });
  expect(own.view.topics("", 9).map(({ name }) => name)).toEqual(["w"]);
  const problem = "partitions=2 is above the maximum of 1";
  const lines = own.gateway.cluster.logged.filter(({ event }) => event === "policy-violated");
  expect(lines.map(({ fields }) => fields)).toMatchObject([
    { policy: "strict", action: "block", topic: "s", problem },
    { policy: "soft", action: "warn", topic: "w", problem },
  ]);
  const { value: metrics } = await own.client.gateway.metrics();
  const samples = [
    ...metrics.matchAll(/^quorate_policy_violations_total.*action="(\w+)".* ([1-9])$/gm),
  ];
  expect(samples.map(([, action, count]) => `${action} ${count}`)).toEqual(["block 2", "warn 1"]);
});

const PROTECTS = { deletion_protection: true };
const bound = (name: string, rest: object) => ({ configs: [{ name, ...rest }] });

test.each([
  [{}, "it has no rule. Add deletion protection, a bound or a name prefix"],
  [{ ...PROTECTS, pattern: "b*" }, "no topic can be named or begin with 'b*'"],
  [{ ...PROTECTS, pattern_type: "LITERAL", pattern: "" }, "no topic can be named or begin with ''"],
  [{ name_prefixes: ["c"] }, "no selected topic can begin with one of its name prefixes"],
  [{ partitions: {} }, "partitions needs either a minimum or maximum, or allowed values"],
  [{ partitions: { min: 3, max: 2 } }, "no value of partitions is allowed"],
  [{ partitions: { min: 3 }, max_partitions: 2 }, "the minimum of 3 for partitions is above"],
  [
    { ...bound("min.insync.replicas", { min: "3" }), replication_factor: { max: 2 } },
    "the minimum of 3 for min.insync.replicas is above the maximum of 2 for replication_factor",
  ],
  [bound("retention", { max: "1" }), "topics have no config retention"],
  [bound("retention.ms", { max: "7d" }), "Invalid value 7d for configuration retention.ms"],
  [bound("retention.ms", { min: "-1", max: "5" }), "no value of retention.ms is allowed"],
  [bound("retention.ms", { min: "1", allowed: ["5"] }), "retention.ms needs either"],
  [bound("cleanup.policy", { min: "delete" }), "cleanup.policy is not a number"],
  [bound("cleanup.policy", { allowed: ["erase"] }), "Invalid value erase"],
  [
    { pattern: "a.", partitions: { min: 5 } },
    "policy a applies to the same topics, and under both policies no value of partitions is allowed",
  ],
  [
    { pattern: "a.", name_prefixes: ["a.b"] },
    "policy a applies to the same topics, and under both policies no name is allowed",
  ],
])("the policy %j is rejected with the reason", async (rules, problem) => {
  const { offset } = cluster.view;
  const policy = { pattern_type: "PREFIXED", pattern: "b", ...rules };
  const { status, body } = await cluster.gateway.ask("PUT", "/policies/b", policy);
  expect([status, body.message]).toEqual([400, expect.stringContaining(`policy: ${problem}`)]);
  expect(cluster.view.offset).toBe(offset);
});

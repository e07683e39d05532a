/** Plans and operations over HTTP: pages, hidden topics, retries and refusals. */

import { expect, test } from "vitest";
import { complete } from "../../../../src/base/steps.ts";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import { PlanCache } from "../../../../src/controller/requests/reads/queries/plan-cache.ts";
import { liveClient } from "../../client/live-client.ts";
import { LiveGateway, type LiveOptions, WITH_AUTHORIZER } from "../live-gateway.ts";

const DRAIN = { goal: "decommission", broker_ids: [101] } as const;

/** Broker 101 has all replicas, and broker 102 is empty. */
async function fill(gateway: LiveGateway, partitions: number): Promise<void> {
  await gateway.join(101);
  for (const topic_name of ["a", "secret", "z"])
    await gateway.ask("POST", "/topics", { topic_name, partitions_count: partitions });
  await gateway.join(102);
}

async function filled(partitions: number, options?: LiveOptions) {
  const gateway = LiveGateway.formatted(58, options);
  await fill(gateway, partitions);
  return { ...liveClient(gateway).client, gateway };
}

test("all pages of a plan belong to one state, also after a deletion and a failover", async () => {
  const { gateway, operations, topics } = await filled(2);
  const names: string[] = [];
  for await (const move of operations.plan(DRAIN, { pageSize: 3 })) {
    if (names.length === 0) {
      await topics.delete("z");
      gateway.kill(gateway.cluster.leader());
    }
    names.push(`${move.topic_name}/${move.partition_id}`);
  }
  expect(names).toEqual(["a/0", "a/1", "secret/0", "secret/1", "z/0", "z/1"]);
});

test("a long plan is computed in several reads, and a second plan waits for it", async () => {
  const { gateway, operations } = await filled(100, { workBudget: 20 });
  const seen = new Set<string>();
  gateway.intercept = (call) => {
    const reply = call();
    if (reply.kind === "result" && reply.result.what === "plan") seen.add(reply.result.progress);
    return reply;
  };
  const plans = await Promise.all([
    operations.plan(DRAIN).all(),
    operations.plan({ goal: "rebalance" }).all(),
  ]);
  expect(plans.map(({ length }) => length)).toEqual([300, 150]);
  expect([...seen]).toEqual(["computing", "waiting", "done"]);
});

test("a waiting principal gets the next turn for a plan, and loses it when it stops asking", async () => {
  const { cluster } = (await filled(10)).gateway;
  const view = cluster.parts(cluster.leader()).metadata.committedView();
  const plans = new PlanCache(new WorkBudget(1));
  const ask = (principal: string, brokerIds: number[], nowMs = 0) =>
    complete(plans.get(view, { kind: "decommission", brokerIds }, { principal, nowMs }));
  while (ask("alice", [102]) === "computing") expect(ask("bob", [101])).toBe("waiting");
  expect(ask("alice", [9])).toBe("waiting");
  expect(ask("bob", [101])).toBe("computing");
  expect(ask("carol", [9], 3000)).toMatchObject({ message: expect.stringContaining("Broker 9") });
});

test("plans and operations name only the topics that the caller may describe", async () => {
  const gateway = await LiveGateway.secured(58, {
    properties: { ...WITH_AUTHORIZER, "super.users": "User:admin" },
  });
  await fill(gateway, 1);
  const allow = {
    pattern_type: "LITERAL",
    principal: "User:bob",
    host: "*",
    permission: "ALLOW",
    operation: "ALTER",
  };
  const data = [
    ["CLUSTER", "kafka-cluster"],
    ["TOPIC", "a"],
    ["TOPIC", "z"],
  ].map(([resource_type, resource_name]) => ({ ...allow, resource_type, resource_name }));
  await gateway.ask("POST", "/acls:batch", { data });
  const { operations } = liveClient(gateway, { token: await gateway.makeToken("User:bob") }).client;
  expect(await operations.plan(DRAIN, { pageSize: 1 }).all()).toMatchObject([
    { topic_name: "a" },
    { topic_name: "z" },
  ]);
  const raise = {
    goal: "replication-factor",
    topic_name: "secret",
    replication_factor: 2,
  } as const;
  for (const topic_name of ["secret", "absent"])
    await expect(operations.plan({ ...raise, topic_name }).first()).rejects.toMatchObject({
      status: 403,
    });

  for (const name of ["secret", "absent"])
    await expect(operations.plan({ ...DRAIN, exclude_topics: [name] }).first()).rejects.toThrow(
      `Topic ${name} does not exist.`,
    );
  const minIsrs = ["a", "secret", "z"].map((name) => `/topics/${name}/configs/min.insync.replicas`);
  for (const path of minIsrs) await gateway.ask("PUT", path, { value: "2" });
  const hidden = { topic_name: null, partition_id: null };
  const names = [{ topic_name: "a" }, hidden, { topic_name: "z" }];
  expect((await operations.plan(DRAIN).first()).value.risks[0]?.partitions).toMatchObject(names);
  const { value: rebalance } = await operations.plan({ goal: "rebalance" }).first();
  expect(rebalance.skipped_partitions).toMatchObject(names);
  const refusal = await operations.start(DRAIN).catch((error: Error) => error.message);
  expect(refusal).toMatch(/Affected partitions: [az]\/0, [az]\/0 and 1 more\./);
  for (const path of minIsrs) await gateway.ask("DELETE", path);

  await gateway.ask("POST", "/operations", raise);
  gateway.cluster.run(1000);
  const responses = [await operations.current(), await operations.cancel()];
  for (const { value } of responses)
    expect(value).toMatchObject({ topic_name: null, moves: [hidden] });
  gateway.cluster.run(1000);

  await gateway.ask("POST", "/brokers/101:unregister");
  await operations.start(DRAIN);
  gateway.cluster.run(1000);
  const blocked = [await operations.plan(DRAIN).first(), await operations.current()];
  for (const { value } of blocked)
    expect(value?.blockers).toMatchObject([{ topic_name: "a" }, hidden, { topic_name: "z" }]);
  expect(JSON.stringify([responses, blocked])).not.toContain("secret");
});

test("a decommission of some topics moves only those, and reports its limits", async () => {
  const { operations } = await filled(1);
  const goal = { ...DRAIN, topics: ["a", "z"], exclude_topics: ["z"], to_broker_ids: [102] };
  expect(await operations.plan(goal).all()).toMatchObject([{ topic_name: "a" }]);
  const { value } = await operations.start(goal);
  expect(value).toMatchObject({ is_limited_to_topics: true, to_broker_ids: [102] });
});

test("a start whose reply is lost succeeds, and a second operation is refused", async () => {
  const { gateway, operations } = await filled(1);
  gateway.intercept = (call) => {
    call();
    gateway.intercept = null;
    throw new Error("Network connection lost.");
  };
  expect((await gateway.ask("POST", "/operations", DRAIN)).status).toBe(202);
  await expect(operations.start({ goal: "rebalance" })).rejects.toThrow("Another operation");
  expect((await gateway.get("/brokers/101")).body.is_fenced).toBe(false);
});

test("invalid requests name the reason, and neither they nor a validation start an operation", async () => {
  const { gateway, operations } = await filled(1);
  for (const [method, path, body, status, message] of [
    [
      "POST",
      "/operations",
      { goal: "rebalance", topic_name: "a" },
      400,
      "Only the goal replication-factor takes topic_name.",
    ],
    ["POST", "/operations", { goal: "decommission" }, 400, "requires broker_ids."],
    ["POST", "/operations", { ...DRAIN, topics: [] }, 400, "at least one topic"],
    ["POST", "/operations", { ...DRAIN, topics: ["b"] }, 404, "Topic b does not exist."],
    ["POST", "/operations", { ...DRAIN, accept: ["all"] }, 400, "outage, rack-spread, mixed-racks"],
    ["GET", "/reassignment-plan?to_broker_ids=9", undefined, 404, "Broker 9"],
    [
      "GET",
      "/reassignment-plan?goal=replication-factor&topic_name=a&replication_factor=2&topics=a",
      undefined,
      400,
      "take topics.",
    ],
    ["POST", "/operations", { ...DRAIN, broker_ids: [101, 102] }, 400, "Too few brokers"],
    ["POST", "/operations", { ...DRAIN, broker_ids: [9] }, 404, "Broker 9"],
    ["DELETE", "/brokers/101:unregister", undefined, 405, "Allowed: POST."],
    ["POST", "/operations:pause", undefined, 404, "No operation is in progress."],
    ["GET", "/reassignment-plan?page_token=YQ", undefined, 400, "Invalid page_token."],
  ] as const) {
    expect(await gateway.ask(method, path, body)).toMatchObject({
      status,
      body: { message: expect.stringContaining(message) },
    });
  }
  await operations.start({ ...DRAIN, validate_only: true });
  expect((await operations.current()).value).toBeNull();
});

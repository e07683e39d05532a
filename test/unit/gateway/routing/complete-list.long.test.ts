/** A client that asks for no page gets the complete list. */
import { beforeAll, beforeEach, expect, test } from "vitest";
import type { ApiReply } from "../../../../src/controller/node/call-table.ts";
import { ROUTES } from "../../../../workers/gateway/route-table.ts";
import { liveClient } from "../../client/live-client.ts";
import { EXAMPLES } from "../every-operation.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";
import { requestOf, StreamReader } from "../operation.ts";

const TOPICS = 152;
const PARTITIONS = 2100;
const ACLS = 1201;
let gateway: LiveGateway;

beforeAll(async () => {
  const properties = { ...WITH_AUTHORIZER, "broker.session.timeout.ms": "3600000" };
  gateway = LiveGateway.formatted(5, { properties });
  await gateway.join(101);
  await gateway.ask("POST", "/topics", { topic_name: "orders", partitions_count: PARTITIONS });
  for (let i = 1; i < TOPICS; i++) await gateway.ask("POST", "/topics", { topic_name: `t${i}` });
  const rule = { resource_type: "TOPIC", pattern_type: "LITERAL", host: "*", permission: "ALLOW" };
  const data = Array.from({ length: ACLS }, (_, i) => ({
    ...rule,
    resource_name: `t${i}`,
    principal: "User:alice",
    operation: "DESCRIBE",
  }));
  await gateway.ask("POST", "/acls:batch", { data });
});

beforeEach(() => {
  gateway.intercept = null;
});

async function itemsOfPages(path: string): Promise<unknown[]> {
  const items: unknown[] = [];
  for (let url = `${gateway.clusterPath}${path}?page_size=100`; url !== null;) {
    const page = await (await gateway.raw(url)).json<{ data: []; metadata: { next: string } }>();
    items.push(...page.data);
    url = page.metadata.next;
  }
  return items;
}

test.each([
  ["/topics/orders/partitions", "KafkaPartitionList", PARTITIONS],
  ["/brokers/101/partition-replicas", "KafkaReplicaList", PARTITIONS + TOPICS - 1],
  ["/acls", "KafkaAclList", ACLS],
])("%s has the items of all its pages", async (path, kind, length) => {
  const { status, body } = await gateway.get(path);
  expect([status, body.data.length]).toEqual([200, length]);
  const metadata = { self: expect.stringContaining(path), next: null };
  expect(body).toEqual({ kind, metadata, data: await itemsOfPages(path) });
});

test("the configs of all topics cover every topic", async () => {
  const { body } = await gateway.get("/topics/-/configs");
  expect(new Set(body.data.map((one: { topic_name: string }) => one.topic_name)).size).toBe(TOPICS);
});

test("a list keeps its other fields", async () => {
  const last = Number((await gateway.get("/topics/orders")).headers.get("Quorate-Offset"));
  await gateway.ask("POST", "/topics", { topic_name: "wide", partitions_count: 4500 });
  const to = (
    await gateway.ask("PUT", "/topics/wide/configs/retention.ms", { value: "1" })
  ).headers.get("Quorate-Offset");
  const { body } = await gateway.get(`/diff?from=${last}&to=${to}`);
  await gateway.ask("DELETE", "/topics/wide");
  expect([body.data.length, body.examined_records]).toEqual([4502, body.total_records]);
});

test("a page is read only when the client has taken the previous one, and reflects the offset of the first", async () => {
  const path = `${gateway.clusterPath}/topics/-/configs`;
  await gateway.ask("POST", "/topics", { topic_name: "z-deleted" });
  gateway.requests.length = 0;
  const reader = new StreamReader(await gateway.raw(path));
  await reader.until((text) => text !== "");
  expect(gateway.requests).toMatchObject([{ read: { page: { after: null, limit: 100 } } }]);
  await gateway.ask("DELETE", "/topics/z-deleted");
  expect(JSON.parse(await reader.until(() => false)).data.at(-1).topic_name).toBe("z-deleted");
});

test("a list continues after the leader has failed, and after temporary errors", async () => {
  const reader = new StreamReader(
    await gateway.raw(`${gateway.clusterPath}/topics/orders/partitions`),
  );
  const leader = gateway.cluster.leader();
  gateway.kill(leader);
  const refusals: ApiReply[] = [
    { kind: "throttled", retryAfterMs: 1 },
    { kind: "refused", error: "REQUEST_TIMED_OUT", message: "The controller is busy." },
  ];
  gateway.intercept = (call) => refusals.pop() ?? call();
  expect(JSON.parse(await reader.until(() => false)).data).toHaveLength(PARTITIONS);
  gateway.revive(leader);
  gateway.cluster.leader();
});

test("an error after the first page breaks the response off", async () => {
  const response = await gateway.raw(`${gateway.clusterPath}/topics/orders/partitions`);
  gateway.intercept = () => ({ kind: "unauthenticated", message: "The token is revoked." });
  await expect(response.text()).rejects.toThrow("The token is revoked.");
});

test("every paginated read can be made at the offset of its first page", async () => {
  const paginated = ROUTES.filter(({ query }) => "page_token" in query).map(
    (one) => one.operationId,
  );
  await gateway.makeToken("User:alice");
  for (const example of EXAMPLES.filter(({ operationId }) => paginated.includes(operationId))) {
    const { page_size: _, ...query } = example.query ?? {};
    if (["getDiff", "getReassignmentPlan"].includes(example.operationId)) continue;
    let isFirst = true;
    // Only a page that has a successor is followed by a read at an offset.
    gateway.intercept = (call, request) => {
      if (request.kind !== "read" || !isFirst) return call();
      isFirst = false;
      const { offset } = call() as { offset: number };
      Object.assign(request, { consistency: { kind: "at-offset", offset, anywhere: false } });
      return call();
    };
    const response = await gateway.raw(requestOf(gateway, { ...example, query }).target);
    expect(await response.json(), example.operationId).toMatchObject({ metadata: { next: null } });
  }
});

test("the client asks for pages", async () => {
  const { client, sent } = liveClient(gateway);
  expect((await client.partitions.list("orders").first()).value.data).toHaveLength(1000);
  expect(new URL(sent.at(-1)!.url).search).toBe("?page_size=1000");
});

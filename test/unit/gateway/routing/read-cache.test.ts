/**
 * Repeated reads are answered from the caches between the committed state and the HTTP response.
 * Responses stay right without them, so only a count of the work shows that they have stopped
 * working.
 */

import { afterEach, expect, test, vi } from "vitest";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";
import { readSome } from "../operation.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

/** How often values that `isCounted` accepts were serialized since the spy was installed. */
function countJson(isCounted: (value: Readonly<Record<string, unknown>>) => boolean) {
  const stringify = vi.spyOn(JSON, "stringify");
  const isMatch = (value: unknown): boolean =>
    typeof value === "object" && value !== null && isCounted(value as Record<string, unknown>);
  return () => stringify.mock.calls.filter(([value]) => isMatch(value)).length;
}

async function gatewayWithTopic(seed: number): Promise<LiveGateway> {
  const gateway = LiveGateway.formatted(seed);
  await gateway.join(101);
  await gateway.ask("POST", "/topics", { topic_name: "orders" });
  return gateway;
}

test.each([
  ["a topic", "/topics/orders", "topic", "KafkaTopic"],
  ["the list of topics", "/topics", "topics", "KafkaTopicList"],
])("Repeated reads of %s serialize one result and one body", async (_, path, what, kind) => {
  const gateway = await gatewayWithTopic(61);
  const results = countJson((value) => value.what === what && what in value);
  const bodies = countJson((value) => value.kind === kind);
  const responses = [];
  for (let count = 0; count < 3; count++)
    responses.push(await gateway.raw(gateway.clusterPath + path));
  expect([results(), bodies()]).toEqual([1, 1]);
  const texts = await Promise.all(responses.map((response) => response.text()));
  expect(texts[0]).toContain("orders");
  expect(new Set(texts).size).toBe(1);
  const requestIds = responses.map(({ headers }) => headers.get("X-Request-Id"));
  expect(new Set(requestIds).size).toBe(3);
});

test("A change of other metadata keeps the cached body of a topic and updates the offset in its headers", async () => {
  const gateway = await gatewayWithTopic(62);
  const before = await gateway.get("/topics/orders");
  const bodies = countJson((value) => value.kind === "KafkaTopic" && value.topic_name === "orders");
  await gateway.ask("POST", "/topics", { topic_name: "other" });
  const after = await gateway.get("/topics/orders");
  expect(bodies()).toBe(0);
  expect(after.body).toEqual(before.body);
  const [offsetBefore, offsetAfter] = [before, after].map(({ headers }) =>
    Number(headers.get("Quorate-Offset")),
  );
  expect(offsetAfter).toBeGreaterThan(offsetBefore ?? Number.NaN);
});

test("Log feeds that read the same records encode their events once", async () => {
  const gateway = await gatewayWithTopic(63);
  const events = countJson((value) => value.type === "TOPIC_RECORD" && "timestamp_ms" in value);
  const texts = [];
  for (let count = 0; count < 3; count++) {
    const response = await gateway.raw(`${gateway.clusterPath}/log/feed?offset=0`);
    texts.push(await readSome(response, (text) => text.includes("TOPIC_RECORD")));
  }
  expect(events()).toBe(1);
  expect(new Set(texts).size).toBe(1);
});

test("Callers with different permissions never get cached results of each other", async () => {
  const gateway = await LiveGateway.secured(64, {
    properties: { ...WITH_AUTHORIZER, "super.users": "User:admin" },
  });
  await gateway.join(101);
  const tokens: Record<string, string> = { admin: gateway.token ?? "" };
  for (const name of ["alice", "bob", "ANONYMOUS"]) {
    await gateway.ask("POST", "/topics", { topic_name: `of-${name}` });
    await gateway.ask("POST", "/acls", {
      resource_type: "TOPIC",
      resource_name: `of-${name}`,
      pattern_type: "LITERAL",
      principal: `User:${name}`,
      host: "*",
      operation: "DESCRIBE",
      permission: "ALLOW",
    });
    tokens[name] = await gateway.makeToken(`User:${name}`);
  }
  const visibleTo = async (name: string): Promise<readonly string[]> => {
    gateway.token = tokens[name] ?? "";
    const { body } = await gateway.get("/topics");
    return body.data.map(({ topic_name }: { topic_name: string }) => topic_name);
  };
  const all = ["of-ANONYMOUS", "of-alice", "of-bob"];
  for (let round = 0; round < 2; round++) {
    expect(await visibleTo("admin")).toEqual(all);
    for (const name of ["alice", "bob", "ANONYMOUS"]) {
      expect(await visibleTo(name)).toEqual([`of-${name}`]);
    }
  }
  gateway.token = tokens.bob ?? "";
  expect((await gateway.get("/topics/of-alice")).status).toBe(403);
});

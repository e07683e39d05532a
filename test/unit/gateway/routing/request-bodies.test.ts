/** The bodies of Confluent's REST API v3 are accepted, and no body is silently ignored. */

import { beforeAll, expect, test } from "vitest";
import { EXAMPLES } from "../every-operation.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";
import { requestOf, routeOf } from "../operation.ts";

const NO_BODY = "This operation takes no request body. Leave the body out, or send {}.";

let gateway: LiveGateway;

beforeAll(async () => {
  const properties = { ...WITH_AUTHORIZER, "super.users": "User:admin" };
  gateway = await LiveGateway.secured(undefined, { properties });
  await gateway.join(101, 102);
  await gateway.ask("POST", "/topics", { topic_name: "t" });
});

/** Sends the text as it is, because JSON.stringify cannot write large numbers. */
async function send(method: string, path: string, body: string, headers = {}): Promise<number> {
  const init = { method, body, headers: { "Content-Type": "application/json", ...headers } };
  return (await gateway.raw(gateway.clusterPath + path, init)).status;
}

async function valueAt(path: string): Promise<string> {
  return (await gateway.get(path)).body.value;
}

function logEndOffset(): number {
  return gateway.cluster.status(gateway.cluster.leader()).logEndOffset;
}

test.each([
  ["flush.ms", "9223372036854775807"],
  ["retention.ms", "-1"],
  ["min.cleanable.dirty.ratio", "0.25"],
  ["preallocate", "true"],
])("the config %s keeps the unquoted value %s exactly", async (name, value) => {
  const entry = `{"name": "${name}", "value": ${value}}`;
  const config = `/topics/${name}/configs/${name}`;
  expect(await send("POST", "/topics", `{"topic_name":"${name}","configs":[${entry}]}`)).toBe(201);
  expect(await valueAt(config)).toBe(value);
  for (const [method, path, body] of [
    ["PUT", config, `{"value":${value}}`],
    ["POST", `/topics/${name}/configs:alter`, `{"data":[${entry}]}`],
    ["POST", "/topics/-/configs:alter", `{"data":[{"topic_name":"${name}","configs":[${entry}]}]}`],
  ] as const) {
    await gateway.ask("DELETE", config);
    expect(await send(method, path, body)).toBe(path.includes("/-/") ? 200 : 204);
    const { body: stored } = await gateway.get(config);
    expect([stored.value, stored.source]).toEqual([value, "DYNAMIC_TOPIC_CONFIG"]);
  }
});

test("two numbers that round to the same double are different requests for an Idempotency-Key", async () => {
  const set = (value: string) =>
    send("PUT", "/topics/t/configs/flush.ms", `{"value":${value}}`, { "Idempotency-Key": "k" });
  expect([await set("9007199254740992"), await set("9007199254740993")]).toEqual([204, 422]);
});

test("JSON inside a config value is left alone", async () => {
  const value = 'client_id=[{"value":1]';
  await gateway.ask("PUT", "/client-metrics/m/configs/match", { value });
  expect(await valueAt("/client-metrics/m/configs/match")).toBe(value);
});

test("a null operation sets a config, and DELETE ignores its value", async () => {
  const name = "log.retention.ms";
  const alter = (change: object) =>
    gateway.ask("POST", "/broker-configs:alter", { data: [{ name, ...change }] });
  await alter({ value: "1000", operation: null });
  expect(await valueAt(`/broker-configs/${name}`)).toBe("1000");
  expect((await alter({ value: null })).status).toBe(400);
  expect((await alter({ value: "not a number", operation: "DELETE" })).status).toBe(204);
  expect((await gateway.get(`/broker-configs/${name}`)).status).toBe(404);
});

test.each([
  ["/broker-configs:alter", 204, 403],
  ["/brokers/101/configs:alter", 204, 403],
  ["/topics/t/configs:alter", 204, 403],
  ["/topics/-/configs:alter", 200, 200],
  ["/acls:batch", 201, 403],
])("%s accepts an empty list, but stores nothing for a stranger", async (path, ...statuses) => {
  const stranger = {
    Authorization: `Bearer ${await gateway.makeToken("User:stranger")}`,
    "Idempotency-Key": "k",
  };
  const before = logEndOffset();
  const post = (headers?: object) => send("POST", path, '{"data":[]}', headers);
  expect([await post(), await post(stranger)]).toEqual(statuses);
  expect(logEndOffset()).toBe(before);
});

test("a new topic may have counts beside its assignments, unless they contradict them", async () => {
  const create = async (partitions_count: number, replication_factor: number) => {
    const placed = { topic_name: "placed", replicas_assignments: { 0: [101, 102] } };
    const body = { ...placed, partitions_count, replication_factor };
    return (await gateway.ask("POST", "/topics", body)).body;
  };
  expect([(await create(3, 2)).message, (await create(1, 1)).message]).toEqual([
    'Field "partitions_count" contradicts replicas_assignments. Leave it out, or set it to 1.',
    'Field "replication_factor" contradicts replicas_assignments. Leave it out, or set it to 2.',
  ]);
  expect(await create(1, 2)).toMatchObject({ partitions_count: 1, replication_factor: 2 });
});

test("each change that takes no body refuses validate_only, and changes nothing", async () => {
  const examples = EXAMPLES.filter(({ operationId }) => {
    const { method, body } = routeOf(operationId);
    return method !== "GET" && body === null;
  });
  expect(examples.map(({ operationId }) => operationId)).toContain("deleteTopic");
  await gateway.makeToken("User:alice");
  const before = logEndOffset();
  for (const example of examples) {
    const { target, init } = requestOf(gateway, { ...example, body: { validate_only: true } });
    const response = await gateway.raw(target, init);
    expect(await response.json(), target).toEqual({ error_code: 400, message: NO_BODY });
  }
  expect(logEndOffset()).toBe(before);
});

test.each(["", "{}", " { }\n", "[]", "null"])("a DELETE accepts the body %j", async (body) => {
  await gateway.ask("POST", "/topics", { topic_name: "deleted" });
  // As `curl -d` sends it.
  const headers = { "Content-Type": "application/x-www-form-urlencoded" };
  expect(await send("DELETE", "/topics/deleted", body, headers)).toBe(204);
});

test("a GET refuses a body that is longer than an empty object", async () => {
  const get = (body: string) =>
    gateway.ask("GET", "/topics", undefined, { "Content-Length": String(body.length) });
  expect((await get("{}")).status).toBe(200);
  expect((await get('{"prefix":"t"}')).body.message).toBe(NO_BODY);
});

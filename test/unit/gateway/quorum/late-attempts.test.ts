/** An attempt of a change that arrives after the response to its retry has no effect. */

import { beforeEach, expect, test } from "vitest";
import { type ApiRequest, isChange } from "../../../../src/controller/node/call-table.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";

type Ask = readonly [method: string, path: string, body?: unknown];

const KEY = { "Idempotency-Key": "k" };
const POLICY = { pattern_type: "LITERAL", pattern: "a", deletion_protection: true };
const SET_POLICY: Ask = ["PUT", "/policies/p", POLICY];
const DELETE_POLICY: Ask = ["DELETE", "/policies/p"];
const PROTECT: Ask = ["PUT", "/topics/a/protection"];
const UNPROTECT: Ask = ["DELETE", "/topics/a/protection"];
const ENABLE: Ask = ["PUT", "/brokers/102/maintenance", { holder: "h", force: true }];
const DISABLE: Ask = ["DELETE", "/brokers/102/maintenance?force=true"];
const MOVE = { goal: "replication-factor", topic_name: "a", replication_factor: 2 };
const START: Ask = ["POST", "/operations", MOVE];
const PAUSE: Ask = ["POST", "/operations:pause"];
const RESUME: Ask = ["POST", "/operations:resume"];
const CANCEL: Ask = ["POST", "/operations:cancel"];
const CREATE_B: Ask = ["POST", "/topics", { topic_name: "b" }];
const DELETE_B: Ask = ["DELETE", "/topics/b"];

let gateway: LiveGateway;

async function start(properties: Record<string, string> = {}): Promise<void> {
  gateway = await LiveGateway.secured(53, {
    properties: { ...WITH_AUTHORIZER, "super.users": "User:admin", ...properties },
  });
  await gateway.join(101);
  await gateway.ask("POST", "/topics", { topic_name: "a" });
  await gateway.join(102);
}

beforeEach(() => start());

function ask([method, path, body]: Ask, headers: Record<string, string> = {}) {
  return gateway.ask(method, path, body, headers);
}

async function succeed(requests: readonly Ask[]): Promise<void> {
  for (const request of requests) expect((await ask(request)).status).toBeLessThan(300);
}

function logEndOffset(): number {
  return gateway.cluster.status(gateway.cluster.leader()).logEndOffset;
}

/** Holds back the gateway's next attempt of a change. The returned function delivers it. */
function delayNextChange() {
  let delayed: ApiRequest;
  gateway.intercept = (call, request) => {
    if (!isChange(request)) return call();
    delayed = request;
    gateway.intercept = null;
    throw new Error("Network connection lost.");
  };
  return () => gateway.cluster.api(gateway.cluster.leader(), delayed);
}

function choice(topic_name: string, length: number): Ask {
  const partitions = Array.from({ length }, (_, partition_id) => ({ topic_name, partition_id }));
  return ["POST", "/elections", { election_type: "UNCLEAN", leader_id: 102, partitions }];
}

const CASES: [name: string, before: Ask[], late: Ask, status: number, after: Ask[]][] = [
  ["refused deletion of a topic", [], DELETE_B, 404, [CREATE_B]],
  ["refused creation of a topic", [CREATE_B], CREATE_B, 400, [DELETE_B]],
  ["refused removal of a voter", [], ["DELETE", "/quorum/voters/77"], 404, []],
  ["refused cancellation", [], CANCEL, 404, [START]],
  ["new policy", [], SET_POLICY, 200, [DELETE_POLICY]],
  ["deletion of a policy", [], DELETE_POLICY, 204, [SET_POLICY]],
  ["exemption", [PROTECT], UNPROTECT, 200, [PROTECT]],
  ["protection", [], PROTECT, 200, [UNPROTECT]],
  ["start of a maintenance", [], ENABLE, 200, [DISABLE]],
  ["end of a maintenance", [ENABLE], DISABLE, 200, [ENABLE]],
  ["start of an operation", [], START, 202, [CANCEL]],
  ["pause", [START], PAUSE, 200, [RESUME]],
  ["choice of a leader", [], choice("a", 1), 200, [["POST", "/brokers/101:unregister"]]],
];

test.each(CASES)(
  "the gateway's late %s changes nothing",
  async (_, before, late, status, after) => {
    await succeed(before);
    const deliver = delayNextChange();
    expect((await ask(late)).status).toBe(status);
    await succeed(after);
    expect(deliver()).toMatchObject({ replayed: true });
  },
);

test.each<(typeof CASES)[number]>([
  ...CASES,
  [
    "refused config",
    [],
    ["PUT", "/topics/b/configs/retention.ms", { value: "5" }],
    404,
    [CREATE_B],
  ],
  ["refused reset", [], ["DELETE", "/topics/b/configs/retention.ms"], 404, [CREATE_B]],
])("a client's late %s gets the first response", async (_, before, late, status, after) => {
  await succeed(before);
  const first = await ask(late, KEY);
  await succeed(after);
  const again = await ask(late, KEY);
  expect([first.status, again.status]).toEqual([status, status]);
  expect(again.headers.get("Idempotency-Replayed")).toBe("true");
  expect(again.body?.error_code ?? again.body).toEqual(first.body?.error_code ?? first.body);
});

test("a late creation does not bring back a revoked token", async () => {
  const deliver = delayNextChange();
  await gateway.makeToken("User:alice");
  const path = `/access-tokens/${gateway.tokenId}`;
  await succeed([["DELETE", path]]);
  expect(JSON.stringify(deliver())).not.toMatch(/secret/i);
  expect((await gateway.get(path)).status).toBe(404);
});

test("a late rotation does not replace a newer secret", async () => {
  await gateway.makeToken("User:alice");
  const rotate: Ask = ["POST", `/access-tokens/${gateway.tokenId}/rotation`, {}];
  const deliver = delayNextChange();
  await succeed([rotate, rotate]);
  gateway.token = (await ask(rotate)).body.access_token;
  deliver();
  expect((await gateway.get("/caller")).status).toBe(200);
});

test("the limits on stored responses block neither a revocation nor a policy", async () => {
  await start({ "quorate.idempotency.max.answers": "1" });
  await gateway.makeToken("User:alice");
  expect((await ask(CREATE_B, KEY)).status).toBe(429);
  expect((await ask(SET_POLICY, KEY)).status).toBe(200);
  delayNextChange();
  await succeed([["DELETE", `/access-tokens/${gateway.tokenId}`]]);
});

test("a stored refusal expires after a minute", async () => {
  await ask(DELETE_B, KEY);
  await succeed([CREATE_B]);
  gateway.cluster.run(59_000);
  expect((await ask(DELETE_B, KEY)).status).toBe(404);
  gateway.cluster.run(1000);
  expect((await ask(DELETE_B, KEY)).status).toBe(204);
});

test("another request may reuse the key of a refusal, but not that of a success", async () => {
  expect((await ask(DELETE_B, KEY)).status).toBe(404);
  expect((await ask(PAUSE, KEY)).status).toBe(404);
  expect((await ask(SET_POLICY, KEY)).status).toBe(200);
  expect((await ask(DELETE_B, KEY)).status).toBe(422);
});

test("nothing is stored for a validation, an only attempt or a caller without permission", async () => {
  const stranger = { ...KEY, Authorization: `Bearer ${await gateway.makeToken("User:alice")}` };
  const endOffset = logEndOffset();
  expect((await ask(["POST", "/operations", { ...MOVE, validate_only: true }], KEY)).status).toBe(
    200,
  );
  for (const request of [DELETE_B, PAUSE]) {
    expect((await ask(request)).status).toBe(404);
    expect((await ask(request, stranger)).status).toBe(403);
  }
  expect(logEndOffset()).toBe(endOffset);
});

test("after a lost attempt, a refusal that is not stored leaves the outcome unknown", async () => {
  const stranger = { Authorization: `Bearer ${await gateway.makeToken("User:alice")}` };
  delayNextChange();
  const { status, body } = await ask(["DELETE", "/topics/a"], stranger);
  expect([status, body.message]).toEqual([503, expect.stringContaining("outcome is unknown")]);
});

const RETENTION = "/topics/a/configs/retention.ms";
const retain = (value: string): Ask => ["PUT", RETENTION, { value }];

test("a 412 after a lost attempt stays true when the resource returns to its former ETag", async () => {
  await succeed([retain("1")]);
  const etag = (await gateway.get("/topics/a/configs")).headers.get("ETag")!;
  await succeed([retain("2")]);
  const deliver = delayNextChange();
  expect((await ask(retain("3"), { "If-Match": etag })).status).toBe(412);
  await succeed([retain("1")]);
  expect(deliver()).toMatchObject({ kind: "precondition-failed", replayed: true });
  expect((await gateway.get(RETENTION)).body.value).toBe("1");
});

test("after a 412, the same key serves the request with the current ETag", async () => {
  const refused = await ask(retain("3"), { ...KEY, "If-Match": '"other"' });
  const again = await ask(retain("3"), { ...KEY, "If-Match": '"other"' });
  expect([again.status, again.headers.get("Idempotency-Replayed")]).toEqual([412, "true"]);
  const corrected = await ask(retain("3"), { ...KEY, "If-Match": refused.headers.get("ETag")! });
  expect(corrected.status).toBe(204);
});

test("a choice of leaders whose reply is too large to store is executed once", async () => {
  const largest = choice("x".repeat(60), 10_000);
  expect((await ask(largest, KEY)).body.message).toMatch(/^All 10000 entries were refused/);
  const again = gateway.cluster.api(gateway.cluster.leader(), gateway.requests.findLast(isChange)!);
  expect(again).toMatchObject({ error: "REQUEST_TIMED_OUT", replayed: true });
});

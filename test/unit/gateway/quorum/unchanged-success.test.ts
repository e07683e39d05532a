/**
 * A success that changes nothing is stored under its key, so that a late attempt cannot undo the
 * change of another client.
 */

import { beforeEach, expect, test } from "vitest";
import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";

const KEY = { "Idempotency-Key": "k" };
const CONFIG = "/topics/a/configs/retention.ms";
const ACL = {
  resource_type: "TOPIC",
  resource_name: "a",
  pattern_type: "LITERAL",
  principal: "User:alice",
  host: "*",
  operation: "READ",
  permission: "ALLOW",
};
const ALL_ACLS = "/acls?resource_type=ANY&pattern_type=ANY&operation=ANY&permission=ANY";

let gateway: LiveGateway;

beforeEach(async () => {
  gateway = LiveGateway.formatted(53, { properties: WITH_AUTHORIZER });
  await gateway.join(101);
  await gateway.ask("POST", "/topics", { topic_name: "a" });
});

function logEndOffset(): number {
  return gateway.cluster.status(gateway.cluster.leader()).logEndOffset;
}

async function retentionMs(): Promise<string> {
  return (await gateway.ask("GET", CONFIG)).body.value;
}

test("a repeated reset of a config that was not set keeps the value of another client", async () => {
  expect((await gateway.ask("DELETE", CONFIG, undefined, KEY)).status).toBe(204);
  await gateway.ask("PUT", CONFIG, { value: "5" });
  const { status, headers } = await gateway.ask("DELETE", CONFIG, undefined, KEY);
  expect([status, headers.get("Idempotency-Replayed")]).toEqual([204, "true"]);
  expect(await retentionMs()).toBe("5");
});

test("a repeated change of a config to its previous value keeps the value of another client", async () => {
  await gateway.ask("PUT", CONFIG, { value: "1" });
  expect((await gateway.ask("PUT", CONFIG, { value: "1" }, KEY)).status).toBe(204);
  await gateway.ask("PUT", CONFIG, { value: "5" });
  expect((await gateway.ask("PUT", CONFIG, { value: "1" }, KEY)).status).toBe(204);
  expect(await retentionMs()).toBe("5");
});

test.each([
  ["an existing ACL", "/acls", ACL, 201],
  [
    "an existing and an invalid ACL",
    "/acls:batch",
    { data: [ACL, { ...ACL, principal: "x" }] },
    207,
  ],
])(
  "a repeated creation of %s does not restore a revoked permission",
  async (_, path, body, status) => {
    await gateway.ask("POST", "/acls", ACL);
    expect((await gateway.ask("POST", path, body, KEY)).status).toBe(status);
    await gateway.ask("DELETE", ALL_ACLS);
    expect((await gateway.ask("POST", path, body, KEY)).status).toBe(status);
    expect((await gateway.ask("GET", "/acls")).body.data).toEqual([]);
  },
);

test("a repeated deletion that matched no ACL keeps the ACL of another client", async () => {
  expect((await gateway.ask("DELETE", ALL_ACLS, undefined, KEY)).body.data).toEqual([]);
  await gateway.ask("POST", "/acls", ACL);
  expect((await gateway.ask("DELETE", ALL_ACLS, undefined, KEY)).body.data).toEqual([]);
  expect((await gateway.ask("GET", "/acls")).body.data).toMatchObject([ACL]);
});

test("an election that is not needed is stored under its key", async () => {
  const body = { election_type: "UNCLEAN", partitions: [{ topic_name: "a", partition_id: 0 }] };
  await gateway.ask("POST", "/elections", body, KEY);
  const { status, headers } = await gateway.ask("POST", "/elections", body, KEY);
  expect([status, headers.get("Idempotency-Replayed")]).toEqual([200, "true"]);
});

test("a stored success without a change is audited as unchanged", async () => {
  await gateway.ask("DELETE", CONFIG, undefined, KEY);
  const lines = gateway.cluster.logged.filter(({ event }) => event === "audit");
  expect(lines.at(-1)?.fields).toMatchObject({ outcome: "unchanged", offset: logEndOffset() - 1 });
});

test("a success without a change and without a client's key writes nothing", async () => {
  const endOffset = logEndOffset();
  expect((await gateway.ask("DELETE", CONFIG)).status).toBe(204);
  expect(logEndOffset()).toBe(endOffset);
});

test("a delayed attempt of the gateway keeps the value that another client set after the retry", async () => {
  const delayed: ApiRequest[] = [];
  gateway.intercept = (call, request) => {
    if (request.kind !== "write" || delayed.length > 0) return call();
    delayed.push(request);
    throw new Error("Network connection lost.");
  };
  expect((await gateway.ask("DELETE", CONFIG)).status).toBe(204);
  await gateway.ask("PUT", CONFIG, { value: "5" });
  const late = gateway.cluster.api(gateway.cluster.leader(), delayed[0]!);
  expect(late).toMatchObject({ kind: "written", replayed: true });
  expect(await retentionMs()).toBe("5");
});

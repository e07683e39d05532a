/**
 * Applied changes are never reported as failed when the response is lost or the request rate, a
 * permission or a token ends in the meantime.
 */

import { expect, test } from "vitest";
import type { ApiReply, ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { LiveGateway } from "../live-gateway.ts";

const CONFIG = "/broker-configs/log.retention.ms";
const ONE_PER_SECOND = { "quorate.http.requests.per.second": "1" };

/**
 * Applies the first request of this kind, loses its reply, and calls `meanwhile` before the retry.
 */
function loseFirst(gateway: LiveGateway, kind: ApiRequest["kind"], meanwhile: () => void): void {
  gateway.intercept = (call, request) => {
    const reply: ApiReply = call();
    if (request.kind !== kind || reply.kind === "not-controller") return reply;
    gateway.intercept = null;
    meanwhile();
    throw new Error("Network connection lost.");
  };
}

test("a partition increase returns the topic even if it used up the request rate", async () => {
  const gateway = await LiveGateway.secured(61, { properties: ONE_PER_SECOND });
  const [broker_epoch] = await gateway.join(101);
  gateway.cluster.run(5000);
  const heartbeat = { broker_epoch, current_metadata_offset: broker_epoch };
  await gateway.ask("POST", "/brokers/101/heartbeats", heartbeat);
  await gateway.ask("POST", "/topics", { topic_name: "a", partitions_count: 1 });
  gateway.cluster.run(1000);
  const { status, body } = await gateway.ask("PATCH", "/topics/a", { partitions_count: 3 });
  expect([status, body.partitions_count]).toEqual([200, 3]);
  expect((await gateway.get("/topics/a")).status).toBe(429);
});

test("rotating the caller's own token returns the new secret even if the first response was lost", async () => {
  const gateway = await LiveGateway.secured(62);
  gateway.token = await gateway.makeToken("User:alice");
  const id = gateway.tokenId;
  loseFirst(gateway, "change-token", () => {});
  const { status, body } = await gateway.ask("POST", `/access-tokens/${id}/rotation`, {});
  expect([status, body.token_id]).toEqual([200, id]);
  expect((await gateway.get("/caller")).status).toBe(401);
  gateway.token = body.access_token;
  expect((await gateway.get("/caller")).status).toBe(200);
});

test.each([
  ["its rate was used up", () => {}],
  ["its token was revoked", revoke],
])(
  "a change whose response is lost has an unknown outcome when %s before the retry",
  async (_, meanwhile) => {
    const gateway = await LiveGateway.secured(63, { properties: ONE_PER_SECOND });
    await gateway.join(101);
    gateway.cluster.run(1000);
    loseFirst(gateway, "write", () => meanwhile(gateway));
    const { status, body } = await gateway.ask("PUT", CONFIG, { value: "1" });
    expect([status, body.message]).toEqual([503, expect.stringMatching(/^The outcome is unknown/)]);
  },
);

function revoke({ cluster, token }: LiveGateway): void {
  const change = { what: "revoke", tokenId: token?.slice(3, 15) ?? "" } as const;
  const request = { kind: "change-token", sender: null, change } as const;
  expect(cluster.api(cluster.leader(), request)).toMatchObject({ kind: "token-changed" });
}

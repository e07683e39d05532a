/** Three `quorate controller` processes that reach each other on their controller listeners. */

import { createHash } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { parseToken } from "../../../src/controller/call-data/access-token-text.ts";
import { decodeCallResponse, encodeControllerCall } from "../../../src/protocol/controller-call.ts";
import { PREFIX_BYTES, withLengthPrefix } from "../../../src/protocol/frame-splitter.ts";
import { decodeReply, encodeCall } from "../../../workers/machine/gateway-codec.ts";
import {
  type Controllers,
  type HostedController,
  startControllers,
} from "../../harness/controllers.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";

const ids = [0, 17, 3000];
const folder = makeTestFolder("three-controllers");
let quorum: Controllers;

beforeAll(async () => {
  quorum = await startControllers({ folder: folder.path, ids });
}, 120_000);

afterAll(async () => {
  await quorum.close();
  folder.remove();
});

async function roles(): Promise<Record<"leader" | "follower", HostedController>> {
  const { controllers } = quorum;
  const first = new QuorateClient({ url: controllers[0].baseUrl });
  const { leader_id: leaderId } = (await first.quorum.get()).value;
  return {
    leader: controllers.find(({ id }) => id === leaderId)!,
    follower: controllers.find(({ id }) => id !== leaderId)!,
  };
}

/**
 * Sends a call of a gateway on a connection of its own, as a broker could. Returns the reply or the
 * error.
 */
async function relay(to: HostedController, senderId: number, request: object): Promise<unknown> {
  const payload = encodeCall({ method: "api", request });
  const call = encodeControllerCall({ correlationId: 0, senderId, kind: "gateway", payload });
  const socket = connect(to.port, "127.0.0.1");
  socket.write(withLengthPrefix(call));
  const [frame] = await once(socket, "data");
  socket.destroy();
  const response = decodeCallResponse(frame.subarray(PREFIX_BYTES));
  return response instanceof Error ? response : decodeReply("api", response);
}

test("a follower relays requests for tokens, and the hash of a token does not authenticate a relayed call", async () => {
  const { leader, follower } = await roles();
  const url = follower.baseUrl;
  const { value: made } = await new QuorateClient({ url }).accessTokens.create({
    principal: "User:alice",
  });
  const relayed = { brokerPrincipal: "User:ANONYMOUS", brokerHost: "127.0.0.1" };
  await leader.waitFor("audit", { request: "CreateAccessToken", outcome: "changed", ...relayed });
  const alice = new QuorateClient({ url, token: made.access_token });
  await alice.clusterConfigs.set("log.retention.ms", "1");
  await leader.waitFor("audit", { principal: "User:alice", outcome: "changed", ...relayed });
  expect(await alice.brokers.list().all()).toEqual([]);

  const { tokenId, secret } = parseToken(made.access_token)!;
  const secretHash = new Uint8Array(createHash("sha256").update(secret).digest());
  const token = { tokenId: "of-a-broker-", principal: "User:admin", secretHash, description: "" };
  const create = { kind: "change-token", change: { what: "create", ...token, lifetimeMs: null } };
  const sender = { requestId: "forged", host: "192.0.2.1", credentials: null };
  const stolen = { ...sender, credentials: { tokenId, secretHash } };
  for (const forged of [null, stolen])
    expect(await relay(leader, follower.id, { ...create, sender: forged })).toBeInstanceOf(Error);
  const list = { kind: "read", read: { what: "access-tokens", page: { after: null, limit: 1 } } };
  expect(await relay(leader, follower.id, { ...list, sender: stolen })).toBeInstanceOf(Error);
});

test("three controllers elect a leader, serve HTTP at a follower, and survive kill -9 of the leader", async () => {
  const { controllers } = quorum;
  const { leader, follower } = await roles();
  const leaderId = leader.id;
  const client = new QuorateClient({ url: follower.baseUrl });
  const retention = async () => (await client.clusterConfigs.get("log.retention.ms")).value.value;

  // A read that waits for records shares its connection with the change that ends its wait.
  const { offset } = await client.clusterConfigs.set("log.retention.ms", "1000");
  const waiting = client.log.read({ offset: offset! + 1, waitMs: 30_000 });
  await client.clusterConfigs.set("log.retention.ms", "2000");
  expect((await waiting).value.data[0]).toMatchObject({ data: { value: "2000" } });
  expect(await retention()).toBe("2000");
  const members = await client.quorum.listMembers().all();
  expect(members.map(({ controller_id }) => controller_id)).toEqual(ids);
  const { value: metrics } = await client.gateway.metrics();
  for (const id of ids) expect(metrics).toContain(`quorate_controller_up{controller_id="${id}"} 1`);

  follower.lines = [];
  await leader.stop("SIGKILL");
  await client.clusterConfigs.set("log.retention.ms", "3000");
  expect((await client.quorum.get()).value.leader_id).not.toBe(leaderId);
  const peer = { peerId: leaderId, address: `127.0.0.1:${leader.port}` };
  await follower.waitFor("peer-failed", { ...peer, cause: "unreachable" });

  await leader.start();
  await follower.waitFor("peer-restored", peer);
  const restarted = new QuorateClient({ url: leader.baseUrl });
  await restarted.clusterConfigs.set("log.retention.ms", "4000");
  expect(await retention()).toBe("4000");
  expect(
    follower.events("peer-failed").filter(({ cause }) => cause === "unreachable"),
  ).toHaveLength(1);
  for (const controller of controllers) expect(controller.events("controller-aborted")).toEqual([]);
});

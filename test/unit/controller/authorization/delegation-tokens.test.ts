/** Delegation tokens on Kafka connections that were opened with an access token. */

import { beforeEach, expect, test } from "vitest";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { guardedCluster, HttpClient } from "../gateway-calls/http-client.ts";

let cluster: Cluster;
let admin: HttpClient;
let alice: HttpClient;
let bob: HttpClient;

beforeEach(() => {
  cluster = guardedCluster({
    properties: {
      "delegation.token.secret.key": "a secret",
    },
  });
  admin = new HttpClient(cluster);
  alice = admin.newClient("User:alice");
  bob = admin.newClient("User:bob");
  cluster.logged.length = 0;
});

const OWN = {
  ownerPrincipalType: null,
  ownerPrincipalName: null,
  renewers: [],
  maxLifetimeMs: -1n,
};
const NO_HMAC = new Uint8Array(0);

function connectionOf(client: HttpClient, to = cluster) {
  return to.connect(client.target, "10.0.0.1", client.sender.credentials);
}

test("Changes of delegation tokens are audited with the token id and without the HMAC", () => {
  const { tokenId, hmac } = connectionOf(alice).call("createDelegationToken", OWN);
  for (const client of [alice, bob])
    connectionOf(client).call("renewDelegationToken", { hmac, renewPeriodMs: -1n });
  const owner = { ...OWN, ownerPrincipalType: "User", ownerPrincipalName: "alice" };
  connectionOf(bob).call("createDelegationToken", owner);
  const lines = cluster.logged.filter(({ event }) => event === "audit");
  const audited = lines.map(({ fields }) => {
    const { principal, request, resources, outcome } = fields;
    return { principal, request, resources, outcome };
  });
  const token = [`DelegationToken:${tokenId}`];
  const [make, renew] = ["CreateDelegationToken", "RenewDelegationToken"];
  const foreign = "DELEGATION_TOKEN_OWNER_MISMATCH";
  expect(audited).toEqual([
    { principal: "User:alice", request: make, resources: token, outcome: "changed" },
    { principal: "User:alice", request: renew, resources: token, outcome: "changed" },
    { principal: "User:bob", request: renew, resources: token, outcome: foreign },
    { principal: "User:bob", request: make, resources: ["User:alice"], outcome: "denied" },
  ]);
  expect(hmac).toHaveLength(64);
  const text = JSON.stringify(cluster.logged);
  for (const form of ["hex", "base64", "base64url"] as const) {
    expect(text).not.toContain(Buffer.from(hmac).toString(form));
  }
  expect(text).not.toContain(JSON.stringify(hmac));
});

test("A delegation token is described only to its owner, its renewers and principals with a permission", () => {
  const renewers = [{ principalType: "User", principalName: "bob" }];
  const own = connectionOf(alice).call("createDelegationToken", OWN).tokenId;
  const shared = connectionOf(alice).call("createDelegationToken", { ...OWN, renewers }).tokenId;
  const seenBy = (client: HttpClient) =>
    connectionOf(client)
      .call("describeDelegationToken", { owners: null })
      .tokens.map(({ tokenId }) => tokenId)
      .sort();
  const both = [own, shared].sort();
  expect([alice, bob, admin].map(seenBy)).toEqual([both, [shared], both]);
});

test("A Kafka connection can create delegation tokens only if it was opened with an access token", () => {
  const ask = (client: HttpClient | null) =>
    cluster
      .connect(admin.target, "10.0.0.1", client?.sender.credentials)
      .call("createDelegationToken", OWN);
  const made = ask(alice);
  expect([made.errorCode, made.principalName, made.hmac.length]).toEqual([0, "alice", 64]);
  expect(ask(null)).toMatchObject({ errorCode: 64, hmac: NO_HMAC });
});

test("Changes of delegation tokens on a Kafka connection are audited with the token id", () => {
  const connection = cluster.connect(1, "10.0.0.2", alice.sender.credentials);
  const { tokenId, hmac } = connection.call("createDelegationToken", OWN);
  connection.call("renewDelegationToken", { hmac, renewPeriodMs: -1n });
  connection.call("expireDelegationToken", { hmac, expiryTimePeriodMs: -1n });
  const lines = cluster.logged.filter(({ event }) => event === "audit");
  expect(lines.map(({ fields }) => fields.resources)).toEqual(
    Array(3).fill([`DelegationToken:${tokenId}`]),
  );
});

test("the times of a token end at 2^63 - 1, and are exact below", () => {
  const last = 2n ** 63n - 1n;
  const unlimited = guardedCluster({
    properties: {
      "delegation.token.secret.key": "a secret",
      "delegation.token.max.lifetime.ms": String(last),
      "delegation.token.expiry.time.ms": String(last),
    },
  });
  const connection = connectionOf(new HttpClient(unlimited), unlimited);
  const { hmac, ...times } = connection.call("createDelegationToken", OWN);
  expect(times).toMatchObject({ expiryTimestampMs: last, maxTimestampMs: last });
  const expiry = connection.call("expireDelegationToken", { hmac, expiryTimePeriodMs: last });
  expect(expiry).toMatchObject({ expiryTimestampMs: last });
  const renewal = connection.call("renewDelegationToken", { hmac, renewPeriodMs: -1n });
  expect(renewal).toMatchObject({ expiryTimestampMs: last });
  const maxLifetimeMs = 2n ** 62n + 1n;
  const token = connection.call("createDelegationToken", { ...OWN, maxLifetimeMs });
  expect(token.maxTimestampMs - token.issueTimestampMs).toBe(maxLifetimeMs);
});

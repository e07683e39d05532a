/** The mechanisms of SASL on a controller listener, and the principals that result. */

import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { tokenText } from "../../../../src/controller/call-data/access-token-text.ts";
import { ConnectionRank } from "../../../../src/limits/connection-limit.ts";
import type { RequestInit } from "../../../../src/protocol/apis.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { HttpClient, hashOf } from "../gateway-calls/http-client.ts";
import { HOST, plain, SecuredCluster, SOFTWARE, scram, upserting } from "./secured-cluster.ts";

const INVALID_PLAIN = "Authentication failed: Invalid username or password";
const INVALID_SCRAM =
  "Authentication failed during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-256";
const BOB = scram("b=o,b", "bob-secret");

function delegationLogin(stream: Stream, request: RequestInit<"createDelegationToken"> = {}) {
  const body = { ownerPrincipalType: null, ownerPrincipalName: null, ...request };
  const { errorCode, tokenId, hmac } = stream.call("createDelegationToken", body);
  expect(errorCode).toBe(0);
  return { ...scram(tokenId, Buffer.from(hmac).toString("base64")), isTokenAuth: true };
}

describe("principals", () => {
  test.each([plain("alice"), BOB, scram("carol", "carol-secret", "SCRAM-SHA-512")])(
    "$mechanism authenticates the user $username",
    (login) => {
      const bootstrap = [BOB, scram("carol", "carol-secret", "SCRAM-SHA-512")];
      const cluster = SecuredCluster.formatted({ bootstrap });
      const stream = cluster.login(login);
      expect(stream.rank).toBe(ConnectionRank.AUTHENTICATED);
      expect(cluster.principalOf(stream)).toBe(`User:${login.username}`);
      expect(cluster.lines("audit").at(-1)).toMatchObject({ host: HOST, outcome: "denied" });
    },
  );

  test("a certificate names the principal only on a listener with SSL", () => {
    const cluster = SecuredCluster.formatted();
    const open = (listener: string) =>
      cluster.open(1, { listener, certificatePrincipal: "User:CN=a" });
    const withSasl = open("SASL");
    cluster.exchange(withSasl, plain("alice"));
    const streams = [open("TLS"), cluster.open(1, { listener: "TLS" }), open("OPEN"), withSasl];
    expect(streams.map((stream) => cluster.principalOf(stream))).toEqual([
      "User:CN=a",
      "User:ANONYMOUS",
      "User:ANONYMOUS",
      "User:alice",
    ]);
    const refused = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED;
    expect(
      streams.map((one) => one.call("describeDelegationToken", { owners: null }).errorCode),
    ).toEqual([0, refused, refused, 0]);
    expect(open("OTHER").closeReason).toBe("no listener is named OTHER");
  });

  test("the configs of a controller do not show the passwords of sasl.jaas.config", () => {
    const cluster = SecuredCluster.formatted();
    const resources = [{ resourceType: 4, resourceName: "1", configurationKeys: null }];
    const { results } = cluster
      .login(plain("admin"))
      .call("describeConfigs", { resources, includeSynonyms: true });
    expect(JSON.stringify(results)).toContain("listener.name.sasl.plain.sasl.jaas.config");
    expect(JSON.stringify(results)).not.toContain("LoginModule");
  });
});

describe("wrong credentials", () => {
  test("a wrong password and an unknown user get the same response, and only the log tells them apart", () => {
    const cluster = SecuredCluster.formatted({ bootstrap: [BOB] });
    const logins = [
      plain("alice", "x"),
      plain("my-password", "x"),
      scram(BOB.username, "x"),
      scram("eve", "x"),
    ];
    expect(logins.map((login) => cluster.verdict(login))).toEqual([
      INVALID_PLAIN,
      INVALID_PLAIN,
      INVALID_SCRAM,
      INVALID_SCRAM,
    ]);
    const peer = { host: HOST, listener: "SASL" };
    expect(cluster.lines("authentication-failed")).toEqual([
      { ...peer, mechanism: "PLAIN", user: "alice", reason: "wrong password" },
      { ...peer, mechanism: "PLAIN", reason: "unknown user" },
      { ...peer, mechanism: "SCRAM-SHA-256", user: BOB.username, reason: "wrong password" },
      { ...peer, mechanism: "SCRAM-SHA-256", reason: "unknown user" },
    ]);
  });

  test("a changed password applies to new connections, and open ones stay", () => {
    const cluster = SecuredCluster.formatted({ bootstrap: [BOB] });
    const before = cluster.login(BOB);
    const changed = { ...BOB, password: "changed" };
    cluster.login(plain("admin")).call("alterUserScramCredentials", upserting(changed));
    expect([cluster.verdict(BOB), cluster.verdict(changed)]).toEqual([
      INVALID_SCRAM,
      "authenticated",
    ]);
    expect(before.closeReason).toBeNull();
  });

  test("a password is valid only for its own user and mechanism, also after the other is deleted", () => {
    const strong = scram(BOB.username, "strong", "SCRAM-SHA-512");
    const cluster = SecuredCluster.formatted({ bootstrap: [BOB, strong] });
    const deletions = [{ name: BOB.username, mechanism: 1 }];
    cluster.login(plain("admin")).call("alterUserScramCredentials", { deletions });
    const logins = [BOB, strong, plain("admin", "alice-secret"), plain(BOB.username, "strong")];
    expect(logins.map((login) => cluster.verdict(login))).toEqual([
      INVALID_SCRAM,
      "authenticated",
      INVALID_PLAIN,
      INVALID_PLAIN,
    ]);
  });

  test("the password with which a controller logs in itself does not replace the stored one", () => {
    const cluster = SecuredCluster.formatted();
    expect(cluster.verdict(scram("voter", "configured"))).toBe(INVALID_SCRAM);
  });

  test("a recorded SCRAM exchange cannot be replayed", () => {
    const cluster = SecuredCluster.formatted({ bootstrap: [BOB] });
    const authenticate = cluster.authenticate.bind(cluster);
    const recorded: (Uint8Array | string)[] = [];
    cluster.authenticate = (stream, bytes) => {
      recorded.push(bytes);
      return authenticate(stream, bytes);
    };
    cluster.login(BOB);
    const stream = cluster.openSasl();
    stream.call("saslHandshake", { mechanism: BOB.mechanism });
    expect(recorded.map((bytes) => authenticate(stream, bytes)?.errorMessage)).toEqual([
      null,
      "Authentication failed: the SCRAM client-final-message belongs to another exchange",
    ]);
  });

  const BLOCKED = "Authentication failed: too many failed authentications from this address";

  /** Sends a wrong password, and does not wait for the response. */
  function guess(cluster: SecuredCluster, user: string, password = "wrong"): Stream {
    const stream = cluster.openSasl();
    stream.call("saslHandshake", { mechanism: "PLAIN" });
    stream.post("saslAuthenticate", { authBytes: Buffer.from(`\0${user}\0${password}`) });
    return stream;
  }

  test("a broker that retries with an old password does not lock out another with the same address and user", () => {
    const cluster = SecuredCluster.formatted();
    let retrying = Array.from({ length: 6 }, () => guess(cluster, "broker"));
    for (let i = 0; i < 300; i++) {
      cluster.run(100);
      retrying = retrying.map((one) => (one.closeReason === null ? one : guess(cluster, "broker")));
      expect(cluster.verdict(plain("broker"))).toBe("authenticated");
    }
  });

  test("parallel guesses block an account at one address for a moment, also with the right password", () => {
    const cluster = SecuredCluster.formatted();
    for (let i = 0; i < 20; i++) guess(cluster, "alice");
    expect(cluster.verdict(plain("alice"))).toBe(BLOCKED);
    expect(cluster.verdict(plain("voter"))).toBe("authenticated");
    expect(cluster.verdict(plain("alice"), 1, "10.0.0.2")).toBe("authenticated");
    expect(
      cluster.lines("authentication-failed").map(({ omittedBefore }) => omittedBefore),
    ).toEqual([undefined, 19]);
    cluster.run(1000);
    expect(cluster.verdict(plain("alice"))).toBe("authenticated");
  });

  test("guesses with PLAIN also block the account for SCRAM", () => {
    const login = scram("alice", "x");
    const cluster = SecuredCluster.formatted({ bootstrap: [login] });
    for (let i = 0; i < 20; i++) guess(cluster, "alice");
    expect(cluster.verdict(login)).toBe(BLOCKED);
  });

  test("guesses for one access token count together, whatever user they name", () => {
    const cluster = SecuredCluster.formatted();
    const password = tokenText({ tokenId: "admin-token-", secret: "s".repeat(43) });
    for (let i = 0; i < 20; i++) guess(cluster, `user-${i}`, password);
    expect(cluster.verdict(plain("another", password))).toBe(BLOCKED);
  });

  test("guesses for many accounts block their address, and no other", () => {
    const cluster = SecuredCluster.formatted();
    for (let i = 0; i < 400; i++) guess(cluster, `user-${i}`);
    const verdicts = [HOST, "10.0.0.2"].map((host) => cluster.verdict(plain("voter"), 1, host));
    expect(verdicts).toEqual([BLOCKED, "authenticated"]);
  });
});

describe("tokens", () => {
  test("an access token is a password of PLAIN, and its revocation ends the connection at every controller", () => {
    const cluster = SecuredCluster.formatted({ controllers: 3 });
    const admin = new HttpClient(cluster);
    const token = { tokenId: "bob-token---", secret: "s".repeat(43) };
    const { tokenId } = token;
    const secretHash = hashOf(token.secret);
    admin.change({
      what: "create",
      tokenId,
      principal: "User:bob",
      secretHash,
      description: "",
      lifetimeMs: null,
    });
    cluster.run(100);
    const login = plain("admin", tokenText(token));
    const streams = cluster.ids.map((id) => cluster.login(login, id));
    expect(cluster.principalOf(cluster.login(login, admin.target))).toBe("User:bob");
    expect(cluster.lines("audit").at(-1)?.tokenId).toBe(tokenId);
    expect(cluster.verdict(plain("a", tokenText({ tokenId, secret: "t".repeat(43) })))).toBe(
      INVALID_PLAIN,
    );
    admin.change({ what: "revoke", tokenId });
    cluster.run(1100);
    expect(streams.map(({ closeReason }) => closeReason)).toEqual(
      cluster.ids.map(() => "its access token has expired or was revoked"),
    );
    expect(cluster.verdict(login)).toBe(INVALID_PLAIN);
  });

  test("a delegation token authenticates its owner until it expires, and obtains no further token", () => {
    const cluster = SecuredCluster.formatted();
    const expiresMs = cluster.nowMs + 5000;
    const login = delegationLogin(cluster.login(plain("alice")), { maxLifetimeMs: 5000n });
    const stream = cluster.openSasl();
    expect(cluster.exchange(stream, login)?.sessionLifetimeMs).toBe(
      BigInt(expiresMs - cluster.nowMs),
    );
    expect(cluster.principalOf(stream)).toBe("User:alice");
    expect(cluster.lines("audit").at(-1)?.tokenId).toBe(login.username);
    expect(stream.call("describeDelegationToken", { owners: null }).errorCode).toBe(
      ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
    );
    expect(cluster.verdict({ ...login, isTokenAuth: false })).toBe(INVALID_SCRAM);
    expect(cluster.verdict({ ...login, password: "x" })).toBe(INVALID_SCRAM);
    cluster.run(5001);
    stream.post("apiVersions", SOFTWARE);
    expect([stream.closeReason, cluster.verdict(login)]).toEqual([
      "the SASL session has expired",
      INVALID_SCRAM,
    ]);
  });

  test("a delegation token needs its own secret, and has its own owner and expiry", () => {
    const cluster = SecuredCluster.formatted();
    const admin = cluster.login(plain("admin"));
    const ofAlice = delegationLogin(admin, {
      ownerPrincipalType: "User",
      ownerPrincipalName: "alice",
    });
    const stream = cluster.openSasl();
    // The token expires after a day, although renewals could keep it for a week.
    expect(cluster.exchange(stream, ofAlice)?.sessionLifetimeMs).toBeLessThanOrEqual(86_400_000n);
    expect(cluster.principalOf(stream)).toBe("User:alice");
    const forged = { ...delegationLogin(admin), password: ofAlice.password };
    expect(cluster.verdict(forged)).toBe(INVALID_SCRAM);
  });

  test("a delegation token that was used and then removed is refused, also by a controller that has missed that", () => {
    const cluster = SecuredCluster.formatted({ controllers: 3 });
    const leader = cluster.leader();
    const follower = (leader % 3) + 1;
    const alice = cluster.login(plain("alice"), leader);
    const login = delegationLogin(alice);
    cluster.run(100);
    expect(cluster.verdict(login, follower)).toBe("authenticated");
    cluster.route = (from, to) => ([from, to].includes(follower) ? "lose" : "pass");
    cluster.run(5000);
    const hmac = Buffer.from(login.password, "base64");
    alice.call("expireDelegationToken", { hmac, expiryTimePeriodMs: -1n });
    expect(cluster.verdict(login, follower)).toBe("disconnected");
    cluster.route = null;
    cluster.run(5000);
    expect(cluster.verdict(login, follower)).toBe(INVALID_SCRAM);
  });

  test("a delegation token does not authenticate an owner that is no user", () => {
    const cluster = SecuredCluster.formatted();
    const owner = { ownerPrincipalType: "Broker", ownerPrincipalName: "a" };
    expect(cluster.verdict(delegationLogin(cluster.login(plain("admin")), owner))).toBe(
      INVALID_SCRAM,
    );
  });
});

describe("re-authentication", () => {
  const properties = { "connections.max.reauth.ms": "5000" };

  test("a session continues after a re-authentication, also a late one, and otherwise ends at its next request", () => {
    const cluster = SecuredCluster.formatted({ properties });
    const [renewed, expired] = [cluster.login(plain("alice")), cluster.login(plain("alice"))];
    cluster.run(5000);
    expect(cluster.exchange(renewed, plain("alice"))?.sessionLifetimeMs).toBe(5000n);
    cluster.run(4999);
    expect(cluster.principalOf(renewed)).toBe("User:alice");
    expired.post("apiVersions", SOFTWARE);
    expect([expired.frames, expired.closeReason]).toEqual([[], "the SASL session has expired"]);
  });

  test("a re-authentication changes neither the principal nor the mechanism, and admits no other request", () => {
    const cluster = SecuredCluster.formatted({ properties });
    const login = () => cluster.login(plain("alice"));
    expect(cluster.exchange(login(), plain("admin"))?.errorMessage).toBe(
      "Authentication failed: a re-authentication cannot change the principal",
    );
    expect(login().call("saslHandshake", { mechanism: "SCRAM-SHA-256" }).errorCode).toBe(
      ErrorCode.UNSUPPORTED_SASL_MECHANISM,
    );
    const stream = login();
    stream.call("saslHandshake", { mechanism: "PLAIN" });
    stream.post("describeQuorum", {});
    expect([stream.frames, stream.closeReason]).toEqual([
      [],
      "a request came before the authentication that SASL_SSL requires",
    ]);
  });

  test("a re-authentication with a delegation token takes on the limits of that token", () => {
    const password = scram("alice", "x");
    const cluster = SecuredCluster.formatted({ properties, bootstrap: [password] });
    const stream = cluster.login(password);
    const token = delegationLogin(stream, { maxLifetimeMs: 8000n });
    const expiresMs = cluster.nowMs + 8000;
    expect(cluster.exchange(stream, token)?.sessionLifetimeMs).toBe(5000n);
    expect(stream.call("describeDelegationToken", { owners: null }).errorCode).toBe(
      ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
    );
    cluster.run(4000);
    expect(cluster.exchange(stream, token)?.sessionLifetimeMs).toBe(
      BigInt(expiresMs - cluster.nowMs),
    );
    cluster.run(expiresMs - cluster.nowMs);
    stream.post("apiVersions", SOFTWARE);
    expect(stream.closeReason).toBe("the SASL session has expired");
  });

  test("after a re-authentication with another access token, only that token keeps the connection open", () => {
    const cluster = SecuredCluster.formatted({ properties });
    const admin = new HttpClient(cluster);
    const secret = "s".repeat(43);
    const tokenIds = ["first-token-", "second-token"];
    const fields = { principal: "User:bob", description: "", lifetimeMs: null };
    const [first, second] = tokenIds.map((tokenId) => {
      admin.change({ what: "create", tokenId, secretHash: hashOf(secret), ...fields });
      return plain("bob", tokenText({ tokenId, secret }));
    });
    const stream = cluster.login(first!);
    cluster.exchange(stream, second!);
    const reasons = tokenIds.map((tokenId) => {
      admin.change({ what: "revoke", tokenId });
      cluster.run(1100);
      return stream.closeReason;
    });
    expect(reasons).toEqual([null, "its access token has expired or was revoked"]);
  });

  test("a session without a lifetime refuses a further handshake", () => {
    const stream = SecuredCluster.formatted().login(plain("alice"));
    expect(stream.call("saslHandshake", { mechanism: "PLAIN" }).errorCode).toBe(
      ErrorCode.ILLEGAL_SASL_STATE,
    );
  });
});

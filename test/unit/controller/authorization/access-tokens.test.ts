/**
 * Creation, expiration, rotation and revocation of access tokens, and the permissions that they
 * require.
 */

import { beforeEach, describe, expect, it } from "vitest";
import type {
  AccessTokenFacts,
  TokenChange,
} from "../../../../src/controller/call-data/access-tokens.ts";
import type { ApiReply } from "../../../../src/controller/node/call-table.ts";
import { AclOperation } from "../../../../src/protocol/acl-vocabulary.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import {
  ADMIN,
  guardedCluster,
  HttpClient,
  hashOf,
  verdict,
} from "../gateway-calls/http-client.ts";
import { onCluster } from "./permission-row.ts";

const CLUSTER = { what: "cluster" } as const;

let cluster: Cluster;
let admin: HttpClient;

beforeEach(() => {
  cluster = guardedCluster();
  admin = new HttpClient(cluster);
});

function creation(changes: Partial<Extract<TokenChange, { what: "create" }>> = {}) {
  return {
    what: "create",
    tokenId: "alice-token-",
    principal: "User:alice",
    secretHash: hashOf("of alice"),
    description: "her laptop",
    lifetimeMs: null,
    ...changes,
  } as const;
}

const ALICE = { tokenId: "alice-token-", secret: "of alice" };

function factsOf(reply: ApiReply): AccessTokenFacts {
  if (reply.kind !== "token-changed") throw new Error(JSON.stringify(reply));
  return reply.token;
}

describe("the first access token", () => {
  it("the first access token is a bootstrap record and authenticates the administrator", () => {
    expect(admin.read(CLUSTER).kind).toBe("result");
    const { token } = admin.result({ what: "access-token", tokenId: ADMIN.tokenId });
    expect(token).toMatchObject({ principal: "User:admin", expirationTimestampMs: null });
    expect(admin.ask({ kind: "authenticate", sender: admin.sender, right: null })).toEqual({
      kind: "authenticated",
      principal: "User:admin",
      tokenId: ADMIN.tokenId,
      offset: cluster.status(admin.target).highWatermark - 1,
      epoch: cluster.status(admin.target).epoch,
    });
  });

  it("the first access token stays revoked when another controller becomes active", () => {
    cluster = guardedCluster({ controllers: 3 });
    admin = new HttpClient(cluster);
    const spare = admin.addAdministratorToken();
    expect(spare.change({ what: "revoke", tokenId: ADMIN.tokenId }).kind).toBe("token-changed");
    cluster.kill(admin.target);
    admin.target = cluster.leader();
    expect(admin.read(CLUSTER).kind).toBe("unauthenticated");
  });
});

describe("the administrator's last token that does not expire", () => {
  const revocation = (tokenId: string) => ({ what: "revoke", tokenId }) as const;

  it("neither a token that expires nor one of another principal can take its place", () => {
    const brief = { tokenId: "brief-token-", principal: "User:admin", lifetimeMs: 60_000 };
    admin.change(creation(brief));
    admin.change(creation());
    const tokenIds = [ADMIN.tokenId, brief.tokenId, ALICE.tokenId];
    expect(tokenIds.map((tokenId) => verdict(admin.change(revocation(tokenId))))).toEqual([
      "POLICY_VIOLATION",
      "token-changed",
      "token-changed",
    ]);
  });

  it("the one in use cannot revoke itself, because the others may be lost, unless it expires", () => {
    const spare = admin.addAdministratorToken();
    const brief = admin.addAdministratorToken("an-hour-long", 3_600_000);
    expect([
      verdict(admin.change(revocation(ADMIN.tokenId))),
      verdict(spare.change(revocation(ADMIN.tokenId))),
      verdict(brief.change(revocation(brief.sender.credentials!.tokenId))),
    ]).toEqual(["POLICY_VIOLATION", "token-changed", "token-changed"]);
  });

  it("it is kept if the revocation of the only other one is not committed yet", () => {
    cluster = guardedCluster({ controllers: 3 });
    admin = new HttpClient(cluster);
    admin.addAdministratorToken();
    const { target, sender } = admin.addAdministratorToken("an-hour-long", 3_600_000);
    const replies = ["spare-token-", ADMIN.tokenId].map((tokenId) =>
      cluster.post(target, { kind: "change-token", sender, change: revocation(tokenId) }),
    );
    expect(replies.map((reply) => verdict(reply()))).toEqual(["token-changed", "POLICY_VIOLATION"]);
  });
});

describe("access token creation and expiration", () => {
  it("an access token is created, and the response does not contain its secret", () => {
    const reply = admin.change(creation({ lifetimeMs: 60_000 }));
    const token = factsOf(reply);
    expect(token).toEqual({
      tokenId: "alice-token-",
      principal: "User:alice",
      description: "her laptop",
      createdTimestampMs: token.createdTimestampMs,
      expirationTimestampMs: token.createdTimestampMs + 60_000,
      previousExpirationTimestampMs: null,
    });
    const { highWatermark, epoch } = cluster.status(admin.target);
    expect(reply).toMatchObject({ offset: highWatermark - 1, epoch });
  });

  it("creating the same access token again with the same secret returns it and writes nothing", () => {
    const first = admin.change(creation());
    const { logEndOffset } = cluster.status(admin.target);
    cluster.run(1000);
    expect(factsOf(admin.change(creation({ lifetimeMs: 5000 })))).toEqual(factsOf(first));
    expect(cluster.status(admin.target).logEndOffset).toBe(logEndOffset);
  });

  it.each([
    ["another secret", creation({ secretHash: hashOf("other") }), /already exists/],
    ["another principal", creation({ principal: "User:bob" }), /already exists/],
    ["an id that is too short", creation({ tokenId: "short" }), /12 letters/],
    ["an id with other characters", creation({ tokenId: "a/b/c/d/e/f/" }), /12 letters/],
    ["no hash", creation({ secretHash: new Uint8Array(0) }), /32 bytes/],
    ["a principal without a type", creation({ principal: "alice" }), /User:alice/],
    ["a principal without a name", creation({ principal: "User:" }), /User:alice/],
    ["the wildcard principal", creation({ principal: "User:*" }), /User:alice/],
    ["a line break in the principal", creation({ principal: "User:a\nb" }), /User:alice/],
    ["a long principal", creation({ principal: `User:${"a".repeat(251)}` }), /255/],
    ["a long description", creation({ description: "d".repeat(1001) }), /1000/],
    ["a lone surrogate in the description", creation({ description: "\ud800" }), /1000/],
    ["a lifetime below one second", creation({ lifetimeMs: 999 }), /1000 to 315360000000 ms/],
    [
      "a lifetime above ten years",
      creation({ lifetimeMs: 315360000001 }),
      /1000 to 315360000000 ms/,
    ],
    ["a fractional lifetime", creation({ lifetimeMs: 1000.5 }), /1000 to 315360000000 ms/],
  ])("an access token cannot be created with %s", (_what, change, message) => {
    admin.change(creation());
    const { logEndOffset } = cluster.status(admin.target);
    const reply = admin.change(change);
    expect(reply).toMatchObject({ kind: "refused", error: "INVALID_REQUEST" });
    expect((reply as { message: string }).message).toMatch(message);
    expect(cluster.status(admin.target).logEndOffset).toBe(logEndOffset);
  });

  it("an access token expires to the millisecond, and is removed later", () => {
    const { expirationTimestampMs } = factsOf(admin.change(creation({ lifetimeMs: 5000 })));
    const alice = new HttpClient(cluster, ALICE);
    const ask = () => alice.ask({ kind: "authenticate", sender: alice.sender, right: null }).kind;
    cluster.run((expirationTimestampMs ?? 0) - cluster.nowMs - 1);
    expect(ask()).toBe("authenticated");
    cluster.run((expirationTimestampMs ?? 0) - cluster.nowMs);
    expect(ask()).toBe("unauthenticated");
    const known = { what: "access-token", tokenId: ALICE.tokenId } as const;
    expect(admin.result(known).token).not.toBeNull();
    cluster.run(600_000);
    expect(admin.result(known).token).toBeNull();
    expect(admin.result({ what: "access-token", tokenId: ADMIN.tokenId }).token).not.toBeNull();
  });
});

describe("access token rotation", () => {
  const rotation = (secret: string, overlapMs: number): TokenChange => ({
    what: "rotate",
    tokenId: "alice-token-",
    secretHash: hashOf(secret),
    overlapMs,
  });
  const asks = (secret: string) => {
    const alice = new HttpClient(cluster, { ...ALICE, secret });
    return alice.ask({ kind: "authenticate", sender: alice.sender, right: null }).kind;
  };

  beforeEach(() => {
    admin.change(creation());
  });

  it("the previous secret of an access token stays valid for exactly the overlap after a rotation", () => {
    const token = factsOf(admin.change(rotation("second", 5000)));
    const endMs = token.previousExpirationTimestampMs ?? 0;
    cluster.run(endMs - cluster.nowMs - 1);
    expect([asks("of alice"), asks("second")]).toEqual(["authenticated", "authenticated"]);
    cluster.run(endMs - cluster.nowMs);
    expect([asks("of alice"), asks("second")]).toEqual(["unauthenticated", "authenticated"]);
    const read = { what: "access-token", tokenId: ALICE.tokenId } as const;
    expect(admin.result(read).token?.previousExpirationTimestampMs).toBeNull();
  });

  it("a rotation without overlap invalidates the previous secret immediately", () => {
    admin.change(rotation("second", 0));
    expect([asks("of alice"), asks("second")]).toEqual(["unauthenticated", "authenticated"]);
  });

  it("a second rotation invalidates the oldest secret even within its overlap", () => {
    admin.change(rotation("second", 60_000));
    admin.change(rotation("third", 60_000));
    expect(["of alice", "second", "third"].map(asks)).toEqual([
      "unauthenticated",
      "authenticated",
      "authenticated",
    ]);
  });

  it("a retried rotation changes nothing, and does not revert a later rotation", () => {
    const first = admin.change(rotation("second", 60_000));
    const { logEndOffset } = cluster.status(admin.target);
    expect(factsOf(admin.change(rotation("second", 60_000)))).toEqual(factsOf(first));
    expect(cluster.status(admin.target).logEndOffset).toBe(logEndOffset);
    admin.change(rotation("third", 60_000));
    expect(verdict(admin.change(rotation("second", 60_000)))).toBe("INVALID_REQUEST");
    expect(asks("third")).toBe("authenticated");
  });

  it("a rotation keeps the expiration of the access token", () => {
    admin.change({ what: "revoke", tokenId: ALICE.tokenId });
    const made = factsOf(admin.change(creation({ lifetimeMs: 5000 })));
    const rotated = factsOf(admin.change(rotation("second", 60_000)));
    expect(rotated.expirationTimestampMs).toBe(made.expirationTimestampMs);
    cluster.run(5000);
    expect(asks("second")).toBe("unauthenticated");
    expect(verdict(admin.change(rotation("third", 0)))).toBe("RESOURCE_NOT_FOUND");
  });

  it.each([-1, 7 * 24 * 3_600_000 + 1, 0.5])(
    "a rotation with an overlap of %d ms is refused",
    (overlapMs) => {
      expect(verdict(admin.change(rotation("second", overlapMs)))).toBe("INVALID_REQUEST");
    },
  );

  it("rotating or revoking an unknown access token gets RESOURCE_NOT_FOUND", () => {
    const tokenId = "nobody-has--";
    expect(verdict(admin.change({ ...rotation("s", 0), tokenId } as TokenChange))).toBe(
      "RESOURCE_NOT_FOUND",
    );
    expect(verdict(admin.change({ what: "revoke", tokenId }))).toBe("RESOURCE_NOT_FOUND");
  });
});

describe("access token permissions", () => {
  let alice: HttpClient;

  beforeEach(() => {
    alice = admin.newClient("User:alice");
    admin.newClient("User:bob");
  });

  const other = "bob-token---";
  const rotation = (tokenId: string): TokenChange => ({
    what: "rotate",
    tokenId,
    secretHash: hashOf("new"),
    overlapMs: 60_000,
  });

  it("the caller can read, rotate and revoke its own access token without an ACL", () => {
    const tokenId = "alice-token-";
    expect(alice.result({ what: "access-token", tokenId }).token?.principal).toBe("User:alice");
    expect(alice.change(rotation(tokenId)).kind).toBe("token-changed");
    const rotated = new HttpClient(cluster, { tokenId, secret: "new" });
    expect(rotated.change({ what: "revoke", tokenId }).kind).toBe("token-changed");
    expect(alice.read({ what: "access-token", tokenId }).kind).toBe("unauthenticated");
  });

  it("access tokens of other principals are refused without an ACL, whether they exist or not", () => {
    const page = { after: null, limit: 10 };
    const replies = [
      ...[other, "nobody-has--"].flatMap((tokenId) => [
        alice.read({ what: "access-token", tokenId }),
        alice.change(rotation(tokenId)),
        alice.change({ what: "revoke", tokenId }),
      ]),
      alice.read({ what: "access-tokens", page }),
      alice.change(creation({ tokenId: "another-one-" })),
      // Repeating an existing token is refused too: success would reveal that it exists.
      alice.change(creation({ secretHash: hashOf("secret of alice"), description: "" })),
    ];
    expect(replies.map(verdict)).toEqual(replies.map(() => "CLUSTER_AUTHORIZATION_FAILED"));
  });

  it("another access token of the caller's own principal is refused without an ACL", () => {
    const tokenId = "alices-other";
    admin.change(creation({ tokenId }));
    const replies = [alice.change(rotation(tokenId)), alice.change({ what: "revoke", tokenId })];
    expect(replies.map(verdict)).toEqual(replies.map(() => "CLUSTER_AUTHORIZATION_FAILED"));
  });

  it("DESCRIBE on the cluster permits reading all access tokens, ALTER permits changing them", () => {
    const allow = (operation: number) =>
      admin.allow({ ...onCluster(operation), principal: "User:alice" });
    allow(AclOperation.DESCRIBE);
    expect(alice.result({ what: "access-token", tokenId: other }).token).not.toBeNull();
    expect(verdict(alice.change(rotation(other)))).toBe("CLUSTER_AUTHORIZATION_FAILED");
    allow(AclOperation.ALTER);
    expect(alice.change(rotation(other)).kind).toBe("token-changed");
    expect(alice.change({ what: "revoke", tokenId: other }).kind).toBe("token-changed");
  });
});

it("access tokens are listed in pages, ordered by id", () => {
  for (const name of ["alice", "bob", "carol"]) admin.newClient(`User:${name}`);
  const ids: string[] = [];
  let after: string | null = null;
  for (let part = 0; part < 2; part++) {
    const page: { after: string | null; limit: number } = { after, limit: 2 };
    const { tokens, next } = admin.result({ what: "access-tokens", page });
    ids.push(...tokens.map(({ tokenId }) => tokenId));
    expect(JSON.stringify(tokens)).not.toContain("ecret");
    after = next;
  }
  expect(after).toBeNull();
  expect(ids).toEqual(["admin-token-", "alice-token-", "bob-token---", "carol-token-"]);
});

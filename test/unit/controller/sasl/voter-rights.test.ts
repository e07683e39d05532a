/** Which connections of a controller listener can act as a voter, and how they are served. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { METADATA_TOPIC_ID } from "../../../../src/base/uuid.ts";
import { tokenText } from "../../../../src/controller/call-data/access-token-text.ts";
import { ConnectionRank } from "../../../../src/limits/connection-limit.ts";
import { AclOperation, Permission } from "../../../../src/protocol/acl-vocabulary.ts";
import type { RequestInit } from "../../../../src/protocol/apis.ts";
import { decodeResponse, encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { inMetadataTopic } from "../../../../src/raft/metadata-partition.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { onCluster, principalBytes } from "../authorization/permission-row.ts";
import { HttpClient, hashOf } from "../gateway-calls/http-client.ts";
import { enveloped } from "../kafka/requests.ts";
import { HOST, plain, SecuredCluster, scram, upserting, upsertion } from "./secured-cluster.ts";

const DENIED = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
const BOUND = { "quorate.voter.principals": "1=User:voter;2=User:voter;3=User:admin" };

function fetchAtEnd(cluster: SecuredCluster, at: number, replicaId: number): RequestInit<"fetch"> {
  const { logEndOffset, epoch } = cluster.status(at);
  const partition = {
    currentLeaderEpoch: epoch,
    fetchOffset: BigInt(logEndOffset),
    lastFetchedEpoch: epoch,
    replicaDirectoryId: cluster.document.controllers[replicaId - 1]!.directoryId,
  };
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }];
  return { replicaState: { replicaId }, topics, maxWaitMs: 500, maxBytes: 1_000_000 };
}

/**
 * The errors of the requests of Raft in the name of a voter. All have an old epoch or an invalid
 * content, and change nothing.
 */
function errorsAs(stream: Stream, id: number): number[] {
  return [
    stream.call("vote", { topics: inMetadataTopic({ replicaId: id }) }),
    stream.call("beginQuorumEpoch", { topics: inMetadataTopic({ leaderId: id }) }),
    stream.call("endQuorumEpoch", { topics: inMetadataTopic({ leaderId: id }) }),
    stream.call("fetch", { replicaState: { replicaId: id } }),
    stream.call("fetch", { replicaId: id }, 13),
    stream.call("fetchSnapshot", { replicaId: id }),
  ].map(({ errorCode }) => (errorCode === ErrorCode.INVALID_REQUEST ? 0 : errorCode));
}

function all(errorCode: number): number[] {
  return new Array(6).fill(errorCode);
}

test("acting as a voter needs CLUSTER_ACTION, and a refusal is one line with the peer and the cause", () => {
  const cluster = SecuredCluster.formatted({ controllers: 3 });
  const [alice, broker] = [cluster.login(plain("alice")), cluster.login(plain("broker"))];
  cluster.run(100);
  expect([errorsAs(alice, 2), alice.rank]).toEqual([all(DENIED), ConnectionRank.AUTHENTICATED]);
  expect([errorsAs(broker, 2), broker.rank]).toEqual([all(0), ConnectionRank.VOTER]);
  const reason = "User:alice needs CLUSTER_ACTION permission to act as a voter.";
  expect(cluster.lines("voter-refused")).toEqual([
    { host: HOST, principal: "User:alice", voterId: 2, reason },
  ]);
});

test("where voters are bound, no other principal acts as one of them or starts an election under another id", () => {
  const cluster = SecuredCluster.formatted({ controllers: 3, properties: BOUND });
  const [voter, broker] = [cluster.login(plain("voter")), cluster.login(plain("broker"))];
  expect([errorsAs(voter, 2), errorsAs(voter, 3), errorsAs(broker, 2)]).toEqual([
    all(0),
    all(DENIED),
    all(DENIED),
  ]);
  expect(errorsAs(broker, 101)).toEqual([DENIED, DENIED, DENIED, 0, 0, 0]);
  expect(errorsAs(broker, -1)).toEqual([DENIED, DENIED, DENIED, 0, 0, 0]);
  expect(broker.rank).toBe(ConnectionRank.AUTHENTICATED);
});

test("a broker obtains neither a password nor a token with which it could vote", () => {
  const cluster = SecuredCluster.formatted({ properties: BOUND });
  const broker = cluster.login(plain("broker"));
  const [api, body] = ["alterUserScramCredentials", upserting(scram("voter", "chosen"))] as const;
  const inner = encodeRequest({ api, version: 0, correlationId: 0, clientId: "", body });
  const envelope = { ...enveloped(inner), requestPrincipal: principalBytes("voter") };
  const forwarded = decodeResponse(api, 0, broker.call("envelope", envelope).responseData!).body;
  const own = cluster.login(plain("voter")).call(api, body);
  const responses = [
    broker.call(api, body),
    forwarded,
    own,
    broker.call(api, upserting(scram("bob", "x"))),
  ];
  expect(responses.map(({ results }) => results[0]?.errorCode)).toEqual([DENIED, DENIED, 0, 0]);
  expect(new HttpClient(cluster).written(api, body)).toMatchObject({
    body: { results: [{ errorCode: 0 }] },
  });

  const owner = { ownerPrincipalType: "User", ownerPrincipalName: "voter" };
  const { tokenId, hmac } = broker.call("createDelegationToken", owner);
  const password = Buffer.from(hmac).toString("base64");
  const stream = cluster.login({ ...scram(tokenId, password), isTokenAuth: true });
  expect([cluster.principalOf(stream), errorsAs(stream, 2)]).toEqual(["User:voter", all(DENIED)]);
});

test("an access token of a voter's principal does not set its password", () => {
  const cluster = SecuredCluster.formatted({ properties: BOUND });
  const token = { tokenId: "voter-token-", secret: "s".repeat(43) };
  new HttpClient(cluster).change({
    what: "create",
    tokenId: token.tokenId,
    principal: "User:voter",
    secretHash: hashOf(token.secret),
    description: "",
    lifetimeMs: null,
  });
  const stream = cluster.login(plain("voter", tokenText(token)));
  const { results } = stream.call("alterUserScramCredentials", upserting(scram("voter", "x")));
  expect(results[0]?.errorCode).toBe(DENIED);
});

test("before a leader is known, super.users and an ACL in the log allow a voter, and the absence of ACLs does not", () => {
  const properties = { "allow.everyone.if.no.acl.found": "true" };
  const cluster = SecuredCluster.formatted({ controllers: 3, properties });
  const errorsAlone = (user: string) => {
    for (const id of cluster.ids) cluster.kill(id);
    cluster.start(1);
    return errorsAs(cluster.login(plain(user)), 2);
  };
  expect([errorsAlone("voter"), errorsAlone("alice")]).toEqual([
    all(0),
    all(ErrorCode.UNKNOWN_SERVER_ERROR),
  ]);
  cluster.start(2);
  new HttpClient(cluster).allow({
    ...onCluster(AclOperation.CLUSTER_ACTION),
    principal: "User:alice",
  });
  expect(errorsAlone("alice")).toEqual(all(0));
});

test("a voter gets a batch on its connection before the leader writes it, and its next fetch commits it", () => {
  const cluster = SecuredCluster.formatted({ controllers: 3 });
  const leader = cluster.leader();
  const followers = cluster.ids.filter((id) => id !== leader);
  for (const id of followers) cluster.kill(id);
  // The last fetches over the internal link end.
  cluster.run(600);
  const [voter, admin] = [
    cluster.login(plain("voter"), leader),
    cluster.login(plain("admin"), leader),
  ];
  voter.post("fetch", fetchAtEnd(cluster, leader, followers[0]!));
  const seen: unknown[] = [];
  cluster.onSentBeforeWrite = (id, effects) =>
    seen.push(
      effects.map(({ kind }) => kind),
      cluster.storedEndOffset(id),
    );
  const before = cluster.storedEndOffset(leader);
  admin.post("alterUserScramCredentials", upserting(scram("bob", "x")));
  expect([seen, voter.frames.length, admin.frames.length]).toEqual([[["write"], before], 1, 0]);
  voter.post("fetch", fetchAtEnd(cluster, leader, followers[0]!));
  expect(admin.frames).toHaveLength(1);
});

test.each([
  ["requested", DENIED],
  ["none", 0],
])(
  "with ssl.client.auth=%s, a client without a certificate gets the error %i as a voter",
  (clientAuth, errorCode) => {
    const properties = { "authorizer.class.name": "", "ssl.client.auth": clientAuth };
    const cluster = SecuredCluster.formatted({ controllers: 3, properties });
    const certified = cluster.open(1, { listener: "TLS", certificatePrincipal: "User:CN=a" });
    expect(errorsAs(cluster.open(1, { listener: "TLS" }), 2)).toEqual(all(errorCode));
    expect(errorsAs(certified, 2)).toEqual(all(0));
  },
);

test.each([
  ["is not bound, like all others", {}, "elsewhere"],
  ["is not bound, although others are", BOUND, undefined],
  ["is bound", { "quorate.voter.principals": "9=User:voter" }, "elsewhere"],
])(
  "a controller learns the endpoint of an unknown leader unless the bound voters exclude it: the id %s",
  (_, properties, host) => {
    const cluster = SecuredCluster.formatted({ controllers: 3, properties });
    const { replica } = cluster.parts(1);
    const { name } = replica.endpointOf(2)!;
    cluster.login(plain("voter")).call("beginQuorumEpoch", {
      topics: inMetadataTopic({ leaderId: 9, leaderEpoch: replica.epoch + 1 }),
      leaderEndpoints: [{ name, host: "elsewhere", port: 1 }],
    });
    expect(replica.endpointOf(9)?.host).toBe(host);
  },
);

test("the incomplete requests of clients that have acted as voters have a limit of their own", () => {
  const cluster = SecuredCluster.formatted({ controllers: 3 });
  const incomplete = Buffer.alloc(3 * 1024 * 1024);
  incomplete.writeInt32BE(incomplete.length);
  const streams = [false, true, true, true].map((isVoter) => {
    const stream = cluster.login(plain("broker"));
    if (isVoter) errorsAs(stream, 2);
    stream.send(incomplete);
    return stream;
  });
  const reason = "the requests of clients occupy too much memory";
  expect(streams.map(({ closeReason }) => closeReason)).toEqual([null, reason, null, null]);
});

test("where voters are bound, a broker cannot register the endpoint to which tools connect", () => {
  const cluster = SecuredCluster.formatted({ properties: BOUND });
  const listeners = [{ name: "SASL", host: "broker.example", port: 9093, securityProtocol: 3 }];
  const register = (stream: Stream, controllerId: number) =>
    stream.call("controllerRegistration", { controllerId, listeners }).errorCode;
  const broker = cluster.login(plain("broker"));
  const owner = { ownerPrincipalType: "User", ownerPrincipalName: "voter" };
  const { tokenId, hmac } = broker.call("createDelegationToken", owner);
  const password = Buffer.from(hmac).toString("base64");
  const withToken = cluster.login({ ...scram(tokenId, password), isTokenAuth: true });
  const voter = cluster.login(plain("voter"));
  const { offset } = cluster.parts(1).metadata.view();
  expect([register(broker, 1), register(broker, 9), register(withToken, 1)]).toEqual([
    DENIED,
    DENIED,
    DENIED,
  ]);
  expect(register(voter, 3)).toBe(DENIED);
  expect(cluster.parts(1).metadata.view().offset).toBe(offset);
  expect(register(voter, 2)).toBe(0);
});

test("one voter can neither set nor delete the password of another, even along with its own", () => {
  const bootstrap = [scram("admin", "x")];
  const cluster = SecuredCluster.formatted({ properties: BOUND, bootstrap });
  const voter = cluster.login(plain("voter"));
  const errors = (body: RequestInit<"alterUserScramCredentials">) => {
    const { results } = voter.call("alterUserScramCredentials", body);
    return results.map(({ user, errorCode }) => [user, errorCode]);
  };
  const upsertions = ["voter", "admin"].map((user) => upsertion(scram(user, "chosen")));
  expect(errors({ upsertions })).toEqual([
    ["voter", 0],
    ["admin", DENIED],
  ]);
  expect(errors({ deletions: [{ name: "admin", mechanism: 1 }] })).toEqual([["admin", DENIED]]);
});

test("a connection that has acted as a voter loses that right with its ACL", () => {
  const cluster = SecuredCluster.formatted({ controllers: 3 });
  const admin = new HttpClient(cluster);
  const granted = { ...onCluster(AclOperation.CLUSTER_ACTION), principal: "User:alice" };
  admin.allow(granted);
  cluster.run(100);
  const alice = cluster.login(plain("alice"));
  expect(errorsAs(alice, 2)).toEqual(all(0));
  admin.allow({ ...granted, permissionType: Permission.DENY });
  cluster.run(100);
  expect(errorsAs(alice, 2)).toEqual(all(DENIED));
});

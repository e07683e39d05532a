/** What a Kafka connection may do after logging in with an access token, without an authorizer. */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { tokenText } from "../../../../src/controller/call-data/access-token-text.ts";
import { AclOperation } from "../../../../src/protocol/acl-vocabulary.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { onCluster, onTopic } from "../authorization/permission-row.ts";
import { HttpClient, hashOf, joinBroker } from "../gateway-calls/http-client.ts";
import { creation } from "../kafka/requests.ts";
import { plain, SecuredCluster, scram, upserting } from "./secured-cluster.ts";

const DELETE_ORDERS = { ...onTopic(AclOperation.DELETE, "orders"), principal: "User:viewer" };

function clusterWithTopic(properties: Readonly<Record<string, string>> = {}) {
  const cluster = SecuredCluster.formatted({
    properties: { "authorizer.class.name": "", "super.users": "User:root", ...properties },
  });
  const admin = new HttpClient(cluster);
  joinBroker(cluster, admin.target);
  cluster.callAsPeer(admin.target, "createTopics", creation("orders"));
  const loginWithToken = (name: string): Stream => {
    const token = { tokenId: name.padEnd(12, "-"), secret: "s".repeat(43) };
    admin.change({
      what: "create",
      tokenId: token.tokenId,
      principal: `User:${name}`,
      secretHash: hashOf(token.secret),
      description: "",
      lifetimeMs: null,
    });
    return cluster.login(plain("any", tokenText(token)));
  };
  return { cluster, admin, loginWithToken };
}

function deleteTopic(stream: Stream): number | undefined {
  const request = { topics: [{ name: "orders" }], timeoutMs: 1000 };
  return stream.call("deleteTopics", request).responses[0]?.errorCode;
}

function createDelegationToken(stream: Stream): number {
  const owner = { ownerPrincipalType: null, ownerPrincipalName: null };
  return stream.call("createDelegationToken", { ...owner, maxLifetimeMs: -1n }).errorCode;
}

test("a token can delete a topic only after an ACL has allowed it", () => {
  const { admin, loginWithToken } = clusterWithTopic();
  const viewer = loginWithToken("viewer");
  expect(deleteTopic(viewer)).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  admin.allow(DELETE_ORDERS);
  expect(deleteTopic(viewer)).toBe(ErrorCode.NONE);
});

test("a restricted token cannot obtain a delegation token or a password, to which no ACL would apply", () => {
  const viewer = clusterWithTopic().loginWithToken("viewer");
  expect(createDelegationToken(viewer)).toBe(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
  const { results } = viewer.call("alterUserScramCredentials", upserting(scram("viewer", "x")));
  expect(results).toMatchObject([{ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED }]);
});

test.each([
  ["belongs to the administrator", "admin", {}],
  ["belongs to a super user", "root", {}],
  ["is not required", "viewer", { "quorate.http.authentication.required": "false" }],
])("a token needs no ACLs if it %s", (_, name, properties) => {
  const stream = clusterWithTopic(properties).loginWithToken(name);
  expect(deleteTopic(stream)).toBe(ErrorCode.NONE);
  expect(createDelegationToken(stream)).toBe(ErrorCode.NONE);
});

test("allow.everyone.if.no.acl.found opens only the resources without ACLs to tokens", () => {
  const open = clusterWithTopic({ "allow.everyone.if.no.acl.found": "true" });
  expect(deleteTopic(open.loginWithToken("bob"))).toBe(ErrorCode.NONE);
  const closed = clusterWithTopic({ "allow.everyone.if.no.acl.found": "true" });
  closed.admin.allow(DELETE_ORDERS);
  // In Kafka, DELETE on the cluster allows deleting any topic.
  closed.admin.allow(onCluster(AclOperation.DELETE));
  expect(deleteTopic(closed.loginWithToken("bob"))).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
});

test("a client with an ordinary password is not restricted, but cannot read or change ACLs", () => {
  const { cluster, admin } = clusterWithTopic();
  admin.allow(DELETE_ORDERS);
  const alice = cluster.login(plain("alice"));
  expect(deleteTopic(alice)).toBe(ErrorCode.NONE);

  const disabled = { errorCode: ErrorCode.SECURITY_DISABLED };
  const any = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 };
  expect(alice.call("createAcls", { creations: [DELETE_ORDERS] }).results).toMatchObject([
    disabled,
  ]);
  expect(alice.call("deleteAcls", { filters: [any] }).filterResults).toMatchObject([disabled]);
  expect(alice.call("describeAcls", any)).toMatchObject(disabled);
});

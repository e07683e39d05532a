/** The rights that brokers and the administrator have without an ACL, and where they end. */

import { expect, test } from "vitest";
import type { ConnectionClient } from "../../../../src/controller/requests/authorization/callers.ts";
import { AclOperation, ResourceType } from "../../../../src/protocol/acl-vocabulary.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { guardedCluster, HttpClient } from "../gateway-calls/http-client.ts";

const HEADER = { request: "Test", clientId: "c" };
const CLUSTER_ACTION = {
  operation: AclOperation.CLUSTER_ACTION,
  resourceType: ResourceType.CLUSTER,
  resourceName: "kafka-cluster",
};

function connected(
  cluster: Cluster,
  principal: string,
  proof: ConnectionClient["proof"] = "password",
  id = 1,
) {
  const client = { host: "10.0.0.1", listener: "CONTROLLER", principal, proof };
  return cluster.parts(id).callers.ofConnection(client, HEADER);
}

test("a forwarded client does not get the rights of a broker by having a broker's name", () => {
  const cluster = guardedCluster();
  const broker = connected(cluster, "Broker:a", "access-token");
  const principal = { type: "Broker", name: "a", tokenAuthenticated: false };
  const forwarded = { principal, address: Uint8Array.of(10, 0, 0, 2) };
  const client = cluster.parts(1).callers.ofEnvelope(broker, forwarded, HEADER);
  expect([broker, client].map(({ authorize }) => authorize(CLUSTER_ACTION))).toEqual([true, false]);
});

test("a broker may create an internal topic, but no other resource of that name", () => {
  const { authorize } = connected(guardedCluster(), "Broker:a", "access-token");
  const creation = { operation: AclOperation.CREATE, resourceName: "__consumer_offsets" };
  const types = [ResourceType.TOPIC, ResourceType.GROUP];
  expect(types.map((resourceType) => authorize({ ...creation, resourceType }))).toEqual([
    true,
    false,
  ]);
});

test("a broker's denials are logged, unless the check is quiet", () => {
  const cluster = guardedCluster();
  const { authorize } = connected(cluster, "Broker:a", "access-token");
  const counts = [true, false].map((quiet) => {
    authorize({ ...CLUSTER_ACTION, operation: AclOperation.ALTER }, { quiet });
    cluster.deliver(1, { kind: "tick" });
    return cluster.logged.filter(({ event }) => event === "authorization-denied").length;
  });
  expect(counts).toEqual([0, 1]);
});

test("only a password or a certificate, and never a broker's, can obtain a delegation token", () => {
  const cluster = guardedCluster();
  const proofs = ["password", "certificate", "access-token", "delegation-token", "none"] as const;
  const allowedFor = (principal: string) =>
    proofs.filter((proof) => connected(cluster, principal, proof).mayRequestTokens);
  expect(["User:a", "Broker:a"].map(allowedFor)).toEqual([["password", "certificate"], []]);
});

test("with an authorizer, an administrator who is no super user is exempt only over HTTP", () => {
  const properties = { "quorate.http.authentication.required": "false", "super.users": "User:b" };
  const cluster = guardedCluster({ properties });
  const token = { tokenId: "admin-token-", principal: "User:admin" };
  const overHttp = cluster.parts(1).callers.ofToken(new HttpClient(cluster).sender, token, "Test");
  const callers = [overHttp, connected(cluster, "User:admin")];
  expect(callers.map(({ authorize }) => authorize(CLUSTER_ACTION))).toEqual([true, false]);
});

test("until a restarted controller knows its ACLs, it allows only super users", () => {
  const properties = {
    "allow.everyone.if.no.acl.found": "true",
    "super.users": "User:admin;User:root",
  };
  const cluster = guardedCluster({ controllers: 3, properties });
  const id = (cluster.leader() % 3) + 1;
  const allowed = () =>
    ["User:root", "User:a"].filter((principal) =>
      connected(cluster, principal, "password", id).authorize(CLUSTER_ACTION),
    );
  cluster.replaceDisk(id);
  expect(allowed()).toEqual(["User:root"]);
  cluster.runUntil(() => cluster.parts(id).metadata.committedEndOffset > 0, "it has caught up");
  expect(allowed()).toEqual(["User:root", "User:a"]);
});

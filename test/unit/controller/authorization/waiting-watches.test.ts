/** A watch that is waiting for a change ends when its client loses access, and only then. */

import { expect, test } from "vitest";
import type { ApiReply } from "../../../../src/controller/node/call-table.ts";
import { AclOperation, Permission } from "../../../../src/protocol/acl-vocabulary.ts";
import { aclFilter } from "../../state/acls/acls.ts";
import {
  guardedCluster,
  HttpClient,
  hashOf,
  joinBroker,
  verdict,
} from "../gateway-calls/http-client.ts";
import { creation } from "../kafka/requests.ts";
import { onCluster, TOPIC } from "./permission-row.ts";

const ALICE = "alice-token-";
const READ = { ...onCluster(AclOperation.READ), principal: "User:alice" };
const FOR_BOB = { ...READ, principal: "User:bob" };

/** Alice waits for the topic. Her filter hides all changes of tokens and ACLs. */
function waitingWatch(lifetimeMs: number | null = null) {
  const cluster = guardedCluster();
  const admin = new HttpClient(cluster);
  joinBroker(cluster, admin.target);
  admin.allow(READ, FOR_BOB);
  admin.newClient("User:bob");
  const { sender } = admin.newClient("User:alice", lifetimeMs);
  const filter = { brokerId: null, topics: [TOPIC] };
  const watch = { kind: "watch", sender, filter } as const;
  const image = admin.ask({ ...watch, position: null, maxWaitMs: 0 });
  if (image.kind !== "watched") throw new Error(JSON.stringify(image));
  const reply = cluster.call(1, { ...watch, position: image.position, maxWaitMs: 30_000 });
  const outcomeAfter = (ms: number): string => {
    cluster.run(ms);
    return outcomeOf(reply());
  };
  expect(outcomeAfter(10)).toBe("waiting");
  return { admin, outcomeAfter };
}

function outcomeOf(reply: ApiReply | null): string {
  return reply === null ? "waiting" : verdict(reply);
}

function rotate(admin: HttpClient, overlapMs: number): void {
  admin.change({ what: "rotate", tokenId: ALICE, secretHash: hashOf("second"), overlapMs });
}

function deleteAclsOf(admin: HttpClient, principalFilter: string): void {
  admin.written("deleteAcls", { filters: [aclFilter({ principalFilter })] });
}

test.each<[string, string, (admin: HttpClient) => unknown]>([
  ["a revocation", "unauthenticated", (admin) => admin.change({ what: "revoke", tokenId: ALICE })],
  ["a rotation without overlap", "unauthenticated", (admin) => rotate(admin, 0)],
  [
    "the deletion of its ACL",
    "CLUSTER_AUTHORIZATION_FAILED",
    (admin) => deleteAclsOf(admin, "User:alice"),
  ],
  [
    "a DENY ACL",
    "TOPIC_AUTHORIZATION_FAILED",
    (admin) => admin.allow({ ...READ, permissionType: Permission.DENY }),
  ],
])("%s ends a waiting watch at once", (_, outcome, change) => {
  const { admin, outcomeAfter } = waitingWatch();
  change(admin);
  expect(outcomeAfter(10)).toBe(outcome);
});

test("a watch keeps waiting when others lose access, and during the overlap of a rotation", () => {
  const { admin, outcomeAfter } = waitingWatch();
  admin.change({ what: "revoke", tokenId: "bob-token---" });
  deleteAclsOf(admin, "User:bob");
  rotate(admin, 60_000);
  expect(outcomeAfter(10)).toBe("waiting");
  admin.written("createTopics", creation(TOPIC));
  expect(outcomeAfter(10)).toBe("watched");
});

test.each([
  ["its token has expired", 1000, 60_000],
  ["the overlap of its secret has ended", null, 1000],
])("a waiting watch gets no change after %s", (_, lifetimeMs, overlapMs) => {
  const { admin, outcomeAfter } = waitingWatch(lifetimeMs);
  rotate(admin, overlapMs);
  expect(outcomeAfter(1000)).toBe("waiting");
  admin.written("createTopics", creation(TOPIC));
  expect(outcomeAfter(10)).toBe("unauthenticated");
});

test("a watch whose controller stops leading is sent on, and its token is not refused", () => {
  const cluster = guardedCluster({ controllers: 3 });
  const admin = new HttpClient(cluster);
  const { sender, target } = admin;
  const watch = { kind: "watch", sender, filter: { brokerId: null, topics: null } } as const;
  const image = admin.ask({ ...watch, position: null, maxWaitMs: 0 });
  const position = image.kind === "watched" ? image.position : null;
  const reply = cluster.call(target, { ...watch, position, maxWaitMs: 30_000 });
  cluster.run(10);
  expect(outcomeOf(reply())).toBe("waiting");
  cluster.deliver(target, { kind: "resign" });
  expect(outcomeOf(reply())).toBe("not-controller");
});

/**
 * The controller itself checks each call that reveals its storage. The gateway's check at the start
 * of a download is not enough, because the client can lose its access meanwhile.
 */

import { expect, test } from "vitest";
import { clusterOperations } from "../../../../src/controller/requests/authorization/authorization.ts";
import { AclOperation } from "../../../../src/protocol/acl-vocabulary.ts";
import { guardedCluster, HttpClient, verdict } from "../gateway-calls/http-client.ts";
import { onCluster } from "./permission-row.ts";

const DENIED = "CLUSTER_AUTHORIZATION_FAILED";
const { DESCRIBE, ALTER, CLUSTER_ACTION } = AclOperation;

function withSnapshot(operation: number) {
  const cluster = guardedCluster();
  const admin = new HttpClient(cluster);
  const alice = admin.newClient("User:alice");
  admin.allow({ ...onCluster(operation), principal: "User:alice" });
  const { metadata, snapshots } = cluster.parts(1);
  const create = { what: "create", endOffset: metadata.committedEndOffset } as const;
  admin.ask({ kind: "snapshot", sender: admin.sender, action: create });
  cluster.runUntil(() => snapshots.latest !== null, "there is a snapshot");
  const { endOffset, epoch } = snapshots.latest!;
  const { sender } = alice;
  const read = { what: "read", id: { endOffset, epoch }, position: 0 } as const;
  const verdicts = () => ({
    list: verdict(alice.ask({ kind: "snapshot", sender, action: { what: "list" } })),
    create: verdict(alice.ask({ kind: "snapshot", sender, action: create })),
    read: verdict(alice.ask({ kind: "snapshot", sender, action: read })),
    report: verdict(alice.ask({ kind: "verify", sender, starts: false })),
    verify: verdict(alice.ask({ kind: "verify", sender, starts: true })),
  });
  return { cluster, admin, verdicts };
}

const NOTHING = { list: DENIED, create: DENIED, read: DENIED, report: DENIED, verify: DENIED };
const VERIFIES = { report: "verification", verify: "verification" };

test.each([
  ["DESCRIBE only lists snapshots", DESCRIBE, { list: "snapshots" }],
  [
    "ALTER creates snapshots and verifies the voters, but reads no snapshot",
    ALTER,
    { list: "snapshots", create: "snapshots", ...VERIFIES },
  ],
  ["CLUSTER_ACTION only reads snapshots", CLUSTER_ACTION, { read: "snapshot-part" }],
])("%s, until the token is revoked", (_, operation, allowed) => {
  const { admin, verdicts } = withSnapshot(operation);
  expect(verdicts()).toEqual({ ...NOTHING, ...allowed });
  admin.change({ what: "revoke", tokenId: "alice-token-" });
  expect(Object.values(verdicts())).toEqual(Array(5).fill("unauthenticated"));
});

test.each([
  ["with", DESCRIBE, 1 << DESCRIBE],
  ["without", CLUSTER_ACTION, 0],
])(
  "only DESCRIBE lets a client see its permissions on the cluster: %s it",
  (_, operation, bits) => {
    const { cluster, admin } = withSnapshot(operation);
    const owner = { tokenId: "", principal: "User:alice" };
    expect(clusterOperations(cluster.parts(1).callers.ofToken(admin.sender, owner, ""))).toBe(bits);
  },
);

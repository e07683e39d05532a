/** A controller that has lost contact with the quorum soon stops accepting access tokens. */

import { beforeEach, describe, expect, it } from "vitest";
import type { Consistency } from "../../../../src/controller/call-data/api.ts";
import type { ApiReply } from "../../../../src/controller/node/call-table.ts";
import type { NodeEvent } from "../../../../src/controller/node/node-event.ts";
import { AclOperation } from "../../../../src/protocol/acl-vocabulary.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import { onCluster } from "../authorization/permission-row.ts";
import { guardedCluster, HttpClient } from "../gateway-calls/http-client.ts";

const ANYWHERE: Consistency = { kind: "min-offset", offset: 0, anywhere: true };
const CLUSTER = { what: "cluster" } as const;
/** After this time without a fetch response a follower no longer relies on its state. */
const FETCH_TIMEOUT_MS = 2000;

let cluster: Cluster;
let admin: HttpClient;
let alice: HttpClient;
let follower: number;
let isIsolated: boolean;

/** Drops the messages of peers to the follower while it is isolated. */
function interceptPeers(of: Cluster): void {
  const deliver = of.deliver.bind(of);
  of.deliver = (id: number, event: NodeEvent) => {
    const isLost = isIsolated && id === follower && event.kind.startsWith("peer-");
    if (!isLost) deliver(id, event);
  };
}

beforeEach(() => {
  isIsolated = false;
  cluster = guardedCluster({ controllers: 3 });
  admin = new HttpClient(cluster);
  alice = admin.newClient("User:alice");
  admin.allow({ ...onCluster(AclOperation.DESCRIBE), principal: "User:alice" });
  follower = cluster.ids.find((id) => id !== admin.target) ?? 0;
  interceptPeers(cluster);
  cluster.run(1000);
});

function read(client: Pick<HttpClient, "sender"> | null): ApiReply {
  const sender = client?.sender ?? null;
  return cluster.api(follower, { kind: "read", sender, read: CLUSTER, consistency: ANYWHERE });
}

function revoke(): void {
  const reply = admin.change({ what: "revoke", tokenId: "alice-token-" });
  expect(reply.kind).toBe("token-changed");
}

describe("an isolated follower", () => {
  it("an isolated follower stops accepting a revoked access token after the fetch timeout", () => {
    isIsolated = true;
    revoke();
    cluster.run(FETCH_TIMEOUT_MS);
    const { highWatermark, epoch } = cluster.status(follower);
    for (let i = 0; i < 60; i++) {
      expect(read(alice)).toEqual({ kind: "behind", endOffset: highWatermark, epoch });
      cluster.run(1000);
    }
  });

  it("an isolated follower accepts no access token after the fetch timeout, for reads or metrics", () => {
    isIsolated = true;
    expect(read(admin).kind).toBe("result");
    cluster.run(FETCH_TIMEOUT_MS);
    expect(read(admin).kind).toBe("behind");
    const metrics = cluster.api(follower, { kind: "metrics", sender: admin.sender });
    expect(metrics.kind).toBe("behind");
    expect(read(null).kind).toBe("result");
  });

  it("a follower accepts valid access tokens again after it has caught up", () => {
    isIsolated = true;
    revoke();
    cluster.run(60_000);
    isIsolated = false;
    cluster.run(5000);
    admin.target = cluster.leader();
    follower = cluster.ids.find((id) => id !== admin.target) ?? 0;
    expect(read(admin).kind).toBe("result");
    expect(read(alice).kind).toBe("behind");
  });

  it("an isolated follower keeps serving reads when HTTP authentication is off", () => {
    const properties = { "quorate.http.authentication.required": "false" };
    cluster = guardedCluster({ controllers: 3, properties });
    const leader = cluster.leader();
    follower = cluster.ids.find((id) => id !== leader) ?? 0;
    interceptPeers(cluster);
    cluster.run(1000);
    isIsolated = true;
    cluster.run(FETCH_TIMEOUT_MS);
    expect(read(new HttpClient(cluster, null, leader)).kind).toBe("result");
  });
});

describe("a leader after a pause", () => {
  it("a leader that resumes after a pause does not serve requests as the leader", () => {
    const { sender } = admin;
    const request = { kind: "read", sender, read: CLUSTER, consistency: ANYWHERE } as const;
    expect(cluster.call(admin.target, request)()?.kind).toBe("result");
    for (const id of cluster.ids) if (id !== admin.target) cluster.kill(id);
    cluster.nowMs += 60_000;
    expect(cluster.call(admin.target, request)()?.kind).toBe("behind");
    const log = { form: "raw", fromOffset: 0, maxRecords: 1, maxWaitMs: 0 } as const;
    const reply = cluster.call(admin.target, { kind: "log", sender, ...log })();
    expect(reply?.kind).toBe("not-controller");
  });
});

it("followers with contact to their leader always accept a valid access token", () => {
  for (let i = 0; i < 40; i++) {
    expect(read(alice).kind).toBe("result");
    cluster.run(137);
  }
});

/** A Kafka connection is closed when the access token that it was opened with becomes invalid. */

import { beforeEach, describe, expect, it } from "vitest";
import { METADATA_TOPIC_ID } from "../../../../src/base/uuid.ts";
import type { NodeEvent } from "../../../../src/controller/node/node-event.ts";
import { connectionToken } from "../../../../src/controller/requests/kafka/connection-tokens.ts";
import type { KafkaConnection } from "../../../../src/controller/requests/kafka/kafka-connection.ts";
import { AclOperation } from "../../../../src/protocol/acl-vocabulary.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import type { Stream } from "../../../harness/controller/stream.ts";
import { onCluster } from "../authorization/permission-row.ts";
import { ADMIN, guardedCluster, HttpClient, hashOf } from "../gateway-calls/http-client.ts";

const TOKEN_INVALID = "its access token has expired or was revoked";
const TOKEN_UNVERIFIABLE =
  "this controller has lost contact with the quorum and cannot validate the access token";
const ALICE = "alice-token-";
/** After this time without a fetch response a follower no longer relies on its state. */
const FETCH_TIMEOUT_MS = 2000;

let cluster: Cluster;
let admin: HttpClient;
let follower: number;

beforeEach(() => {
  cluster = guardedCluster({ controllers: 3 });
  admin = new HttpClient(cluster);
  follower = cluster.ids.find((id) => id !== admin.target) ?? 0;
  admin.allow({ ...onCluster(AclOperation.CLUSTER_ACTION), principal: "User:alice" });
});

function opened(by: HttpClient, id = admin.target): Stream {
  cluster.run(100);
  return cluster.connect(id, "10.0.0.1", by.sender.credentials);
}

/** Connects to the follower immediately after the active controller has validated the token. */
function connectValidated({ sender: { credentials } }: HttpClient): Stream {
  const offset = cluster.status(admin.target).highWatermark - 1;
  const validated =
    credentials === null ? null : { ...credentials, principal: "User:alice", offset };
  return cluster.connect(follower, "10.0.0.1", validated);
}

/** Whether a request gets a response; false when it closes the connection instead. */
function isServed(stream: Stream): boolean {
  stream.post("apiVersions", { clientSoftwareName: "broker", clientSoftwareVersion: "1" });
  cluster.run(10);
  return stream.frames.splice(0).length === 1;
}

/** Sends a fetch at the end of the log, which waits until there are new records. */
function add(stream: Stream): void {
  const { logEndOffset, epoch } = cluster.status(admin.target);
  const partition = {
    currentLeaderEpoch: epoch,
    fetchOffset: BigInt(logEndOffset),
    lastFetchedEpoch: epoch,
  };
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions: [partition] }];
  stream.post("fetch", { maxWaitMs: 60_000, minBytes: 1, topics });
}

function revoke(tokenId = ALICE): void {
  expect(admin.change({ what: "revoke", tokenId }).kind).toBe("token-changed");
}

function rotate(overlapMs: number): void {
  const secretHash = hashOf("another secret");
  const change = { what: "rotate", tokenId: ALICE, secretHash, overlapMs } as const;
  expect(admin.change(change).kind).toBe("token-changed");
}

describe("Kafka connections with an access token", () => {
  it("a Kafka connection with a revoked token is closed at its next request, without a response", () => {
    const stream = opened(admin.newClient("User:alice"));
    expect(isServed(stream)).toBe(true);
    revoke();
    expect(isServed(stream)).toBe(false);
    expect(stream.closeReason).toBe(TOKEN_INVALID);
  });

  it("an idle Kafka connection with a revoked token is closed within a second at every controller", () => {
    const alice = admin.newClient("User:alice");
    const streams = cluster.ids.map((id) => opened(alice, id));
    revoke();
    cluster.run(1100);
    expect(streams.map(({ closeReason }) => closeReason)).toEqual([
      TOKEN_INVALID,
      TOKEN_INVALID,
      TOKEN_INVALID,
    ]);
  });

  it.each(["open", "close"])(
    "connections that %s do not delay the check of an idle one",
    (what) => {
      const stream = opened(admin.newClient("User:alice"));
      revoke();
      for (let i = 0; i < 11; i++) {
        const { connectionId } = opened(admin);
        if (what === "close") cluster.deliver(admin.target, { kind: "disconnected", connectionId });
      }
      expect(stream.closeReason).toBe(TOKEN_INVALID);
    },
  );

  it("a new connection without contact to the quorum is trusted only if the gateway has opened it", () => {
    isolate(follower);
    cluster.run(FETCH_TIMEOUT_MS + 100);
    const credentials = { ...admin.sender.credentials, principal: "User:admin", offset: -1 };
    const results = [null, "CONTROLLER"].map((listener) => {
      const connection = { client: { listener }, credentials, openedMs: cluster.nowMs };
      return connectionToken(cluster.parts(follower), connection as KafkaConnection, cluster.nowMs);
    });
    expect(results).toMatchObject([{ principal: "User:admin" }, { message: TOKEN_UNVERIFIABLE }]);
  });

  it("a waiting fetch gets no records that are committed after its token was revoked", () => {
    const stream = opened(admin.newClient("User:alice"));
    add(stream);
    expect(stream.frames).toEqual([]);
    revoke();
    cluster.run(1100);
    stream.frames.length = 0;
    admin.newClient("User:bob");
    cluster.run(5000);
    expect([stream.frames.length, stream.closeReason]).toEqual([0, TOKEN_INVALID]);
  });

  it("a Kafka connection is closed when its token expires, and not before", () => {
    const stream = opened(admin.newClient("User:alice", 5000));
    cluster.run(4000);
    expect(isServed(stream)).toBe(true);
    cluster.run(1900);
    expect(stream.closeReason).toBe(TOKEN_INVALID);
  });

  it("a Kafka connection with the previous secret stays open for the overlap of a rotation", () => {
    const stream = opened(admin.newClient("User:alice"));
    rotate(10_000);
    cluster.run(9000);
    expect(isServed(stream)).toBe(true);
    cluster.run(2000);
    expect(stream.closeReason).toBe(TOKEN_INVALID);
  });

  it("a rotation without overlap closes Kafka connections with the previous secret only", () => {
    const before = opened(admin.newClient("User:alice"));
    rotate(0);
    const after = opened(new HttpClient(cluster, { tokenId: ALICE, secret: "another secret" }));
    cluster.run(5000);
    expect([before.closeReason, isServed(after)]).toEqual([TOKEN_INVALID, true]);
  });

  it("revoking a token does not close Kafka connections with another token or without one", () => {
    const alice = admin.newClient("User:alice");
    const [hers, other] = [opened(alice), opened(admin)];
    const plain = cluster.connect(admin.target, "10.0.0.1");
    revoke();
    cluster.run(5000);
    expect([hers.closeReason, other.closeReason, plain.closeReason]).toEqual([
      TOKEN_INVALID,
      null,
      null,
    ]);
    expect([isServed(other), isServed(plain)]).toEqual([true, true]);
  });

  it("a Kafka connection with a wrong secret or an unknown token is closed at its first request", () => {
    for (const secret of [
      { ...ADMIN, secret: "a guess" },
      { tokenId: "nobody-has--", secret: "a guess" },
    ]) {
      const stream = opened(new HttpClient(cluster, secret));
      expect([isServed(stream), stream.closeReason]).toEqual([false, TOKEN_INVALID]);
    }
  });

  it("a controller that lags behind serves a Kafka connection whose token the active controller has validated", () => {
    isolate(follower);
    const alice = admin.newClient("User:alice");
    expect(isServed(connectValidated(alice))).toBe(true);
    const before = cluster.connect(follower, "10.0.0.1", alice.sender.credentials);
    expect([isServed(before), before.closeReason]).toEqual([false, TOKEN_INVALID]);
  });

  it("a controller that lacks only the record of a validated token still serves its connection", () => {
    cluster.run(100);
    isolate(follower);
    const offset = cluster.parts(follower).metadata.committedEndOffset;
    const credentials = admin.newClient("User:alice").sender.credentials!;
    const validated = { ...credentials, principal: "User:alice", offset };
    expect(isServed(cluster.connect(follower, "10.0.0.1", validated))).toBe(true);
  });

  it("a restarted controller without contact to the quorum serves a validated Kafka connection for a limited time", () => {
    const alice = admin.newClient("User:alice");
    cluster.run(100);
    isolate(follower);
    cluster.kill(follower);
    cluster.start(follower);
    const stream = connectValidated(alice);
    expect(isServed(stream)).toBe(true);
    cluster.run(FETCH_TIMEOUT_MS - 100);
    expect(isServed(stream)).toBe(true);
    cluster.run(200);
    expect([isServed(stream), stream.closeReason]).toEqual([false, TOKEN_UNVERIFIABLE]);
  });

  it("a controller validates the token itself once it has caught up with the active controller", () => {
    const stream = connectValidated(admin.newClient("User:alice"));
    expect(isServed(stream)).toBe(true);
    cluster.run(100);
    revoke();
    cluster.run(100);
    expect([isServed(stream), stream.closeReason]).toEqual([false, TOKEN_INVALID]);
  });

  it("a controller that has lost contact with the quorum closes Kafka connections with a token", () => {
    const stream = opened(admin.newClient("User:alice"), follower);
    expect(isServed(stream)).toBe(true);
    isolate(follower);
    revoke();
    cluster.run(1100);
    expect(isServed(stream)).toBe(true);
    cluster.run(FETCH_TIMEOUT_MS);
    expect([isServed(stream), stream.closeReason]).toEqual([false, TOKEN_UNVERIFIABLE]);
  });
});

/** Drops all further messages of peers to this controller. */
function isolate(id: number): void {
  const deliver = cluster.deliver.bind(cluster);
  cluster.deliver = (to: number, event: NodeEvent) => {
    if (to !== id || !event.kind.startsWith("peer-")) deliver(to, event);
  };
}

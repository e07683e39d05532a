/**
 * Requests that arrive while another one with their idempotency key is running, and has not stored
 * its response yet.
 */

import { describe, expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import type { Cluster } from "../../../harness/controller/cluster.ts";
import {
  clusterForKeys,
  creationOf,
  join,
  keyed,
  topicOf,
  type Write,
  written,
} from "../gateway-calls/keyed-writes.ts";
import { quorumOf, request, votersAt } from "../quorum/voter-cluster.ts";

const SUCCESS = { kind: "written", body: { errorCode: ErrorCode.NONE } };

/** Sends the requests at the same time, and returns their replies. */
function sendTogether(cluster: Cluster, target: number, writes: readonly Write[]) {
  return writes.map((write) => cluster.post(target, write)).map((reply) => reply());
}

/** A cluster in which the unregistration of broker 101 takes many events. */
function largeCluster() {
  const { cluster, admin } = clusterForKeys({ "super.users": "User:admin;User:alice" });
  const { target, sender } = admin;
  for (const id of [102, 103]) join(cluster, target, id);
  const topics = [{ name: "large", numPartitions: 5000, replicationFactor: 3 }];
  admin.written("createTopics", { topics, timeoutMs: 60_000 });
  cluster.run(1000);
  const unregistration: Write = {
    kind: "write",
    sender,
    api: "unregisterBroker",
    body: { brokerId: 101 },
    idempotency: keyed("k"),
  };
  const view = () => cluster.parts(cluster.leader()).metadata.view();
  return { cluster, admin, target, unregistration, view };
}

describe("during an interrupted unregistration", () => {
  test("each retry gets the response of the first attempt", () => {
    const { cluster, target, unregistration } = largeCluster();
    const [first, ...retries] = sendTogether(cluster, target, Array(3).fill(unregistration));
    expect(first).toMatchObject(SUCCESS);
    expect(retries).toEqual(Array(2).fill({ ...first, replayed: true }));
  });

  test("another request with the same key is refused, and changes nothing", () => {
    const { cluster, admin, target, unregistration, view } = largeCluster();
    const writes = [unregistration, creationOf(admin, "other", keyed("k")), unregistration];
    expect(sendTogether(cluster, target, writes)).toMatchObject([
      SUCCESS,
      { kind: "key-reused" },
      { ...SUCCESS, replayed: true },
    ]);
    expect(view().topicByName("other")).toBeNull();
  });
});

describe("while a change of the voters checks the other controllers", () => {
  function voterChange(api: Write["api"], body: object): Write {
    return { kind: "write", sender: null, api, body, idempotency: keyed("k") };
  }

  test.each([
    ["addRaftVoter", 3],
    ["removeRaftVoter", 4],
  ] as const)("a retry of %s gets the response of the first attempt", (api, voters) => {
    const cluster = quorumOf({ voters, controllers: 4 });
    const id = cluster.leader() === 4 ? 3 : 4;
    const write = voterChange(api, request(cluster, id));
    const [first, retry] = sendTogether(cluster, cluster.leader(), [write, write]);
    expect(first).toMatchObject(SUCCESS);
    expect(retry).toEqual({ ...first, replayed: true });
    expect(votersAt(cluster).includes(id)).toBe(api === "addRaftVoter");
  });

  test("requests with another key or of another principal do not wait", () => {
    const { cluster, admin } = clusterForKeys({ "super.users": "User:admin;User:alice" });
    const { target, sender } = admin;
    const follower = request(cluster, target === 3 ? 2 : 3);
    const writes = [
      { ...voterChange("removeRaftVoter", follower), sender },
      creationOf(admin, "a", keyed("other")),
      creationOf(admin.newClient("User:alice"), "b", keyed("k")),
    ];
    const [first, ...others] = sendTogether(cluster, target, writes).map(written);
    expect(first).toMatchObject(SUCCESS);
    expect(others.map((reply) => topicOf(reply)?.errorCode)).toEqual([0, 0]);
    for (const { offset } of others) expect(offset).toBeLessThan(first!.offset);
  });

  test("a waiting retry has an unknown outcome when leadership is lost, and the next leader executes the change once", () => {
    const cluster = quorumOf({ voters: 3, controllers: 4 });
    const target = cluster.leader();
    const write = voterChange("addRaftVoter", request(cluster, 4));
    cluster.distanceMs = () => 5000;
    const replies = sendTogether(cluster, target, [write, write]);
    // A reply of the kind "not-controller" would promise that nothing was written.
    expect(replies[1]).toMatchObject({ kind: "refused", error: "NOT_CONTROLLER" });

    cluster.distanceMs = () => 0;
    cluster.run(20_000);
    const [first, retry] = sendTogether(cluster, cluster.leader(), [write, write]);
    expect(first).toMatchObject(SUCCESS);
    expect(retry).toEqual({ ...first, replayed: true });
  });

  test("a retry is decided again after the first attempt was refused", () => {
    const cluster = quorumOf({ voters: 3, controllers: 4 });
    const write = voterChange("addRaftVoter", request(cluster, 4));
    cluster.kill(4);
    const refused = { body: { errorCode: ErrorCode.REQUEST_TIMED_OUT } };
    const replies = sendTogether(cluster, cluster.leader(), [write, write]);
    expect(replies).toMatchObject([refused, refused]);
    cluster.start(4);
    cluster.run(3000);
    expect(cluster.api(cluster.leader(), write)).toMatchObject(SUCCESS);
  });
});

/** The replication throttles of an operation. */

import { expect, test } from "vitest";
import { MovingCluster, times } from "./moving-cluster.ts";

const LEADER_RATE = "leader.replication.throttled.rate";
const LEADER_LIST = "leader.replication.throttled.replicas";
const FOLLOWER_LIST = "follower.replication.throttled.replicas";

test("only moving replicas are throttled, at the newest rate, until the last move has ended", () => {
  const moving = new MovingCluster(times(3, [11, 12]));
  const rates = (rate: string) => ({ "11 leader": rate, "12 leader": rate, "13 follower": rate });
  moving.assign(times(2, [11, 13]));
  expect(moving.throttles).toEqual({
    "orders leader": "0:11,0:12,1:11,1:12",
    "orders follower": "0:13,1:13",
    ...rates("1000"),
  });
  moving.setIsr(0);
  moving.change({ what: "rate", rateBytesPerSecond: 7 });
  expect(moving.throttles).toEqual({
    "orders leader": "1:11,1:12",
    "orders follower": "1:13",
    ...rates("7"),
  });
  moving.change({ what: "rate", rateBytesPerSecond: 0 });
  expect(moving.throttles).toEqual({});
});

test.each([
  ["entries", "0:11, 9:1"],
  ["the wildcard", "*"],
  ["an empty list", ""],
  ["a full list", "9:1,".repeat(8191).concat("9:1")],
])("previous rates, a default rate and %s are the same after an operation", (_, list) => {
  const moving = new MovingCluster([[11, 12]]);
  moving.configure("orders", LEADER_LIST, list);
  moving.configure(11, LEADER_RATE, "5");
  moving.configure("", LEADER_RATE, "6");
  moving.assign([[11, 13]]);
  moving.change({ what: "rate", rateBytesPerSecond: 7 });
  expect(moving.throttles["11 leader"]).toBe("7");
  moving.catchUp();
  expect(moving.throttles).toEqual({ "orders leader": list, "11 leader": "5", " leader": "6" });
});

test("throttles that a client sets during a move stay, and those that it deletes are set again", () => {
  const moving = new MovingCluster([[11, 12]]);
  moving.assign([[11, 13]]);
  const own = moving.throttles;
  moving.configure("orders", LEADER_LIST, null);
  moving.configure(12, LEADER_RATE, null);
  expect(moving.throttles).toEqual(own);
  moving.configure("orders", FOLLOWER_LIST, "0:13,5:14");
  moving.configure(11, LEADER_RATE, "5");
  expect(moving.throttles["11 leader"]).toBe("5");
  moving.catchUp();
  expect(moving.throttles).toEqual({ "orders follower": "5:14", "11 leader": "5" });
});

test("the deletion of a moving topic ends its operation and removes the rates", () => {
  const moving = new MovingCluster(times(2, [11]));
  moving.start({ kind: "replication-factor", topic: "orders", replicationFactor: 2 });
  expect(moving.status.moves).toHaveLength(2);
  moving.call("deleteTopics", { topics: [{ name: "orders" }], timeoutMs: 5000 });
  expect([moving.status.state, moving.throttles]).toEqual(["completed", {}]);
});

test("an operation starts and is cancelled although the throttled lists of its topics exceed one batch", () => {
  const moving = new MovingCluster([[12]]);
  const topics = Array.from({ length: 30 }, (_, index) => `padded-${index}`);
  const list = `${"9".repeat(32_000)}:1`;
  for (const topic of topics) {
    moving.create(topic, [[11]]);
    for (const name of [LEADER_LIST, FOLLOWER_LIST]) moving.configure(topic, name, list);
  }
  const lists = () => Object.values(moving.throttles).map((value) => value.replace(list, "list"));
  const partitions = topics.map((topic) => ({ topic, partitionIndex: 0, replicas: [12] }));
  moving.start({ kind: "assignments", partitions }, { maxMovesPerBroker: 30 });
  moving.settle();
  expect(moving.status.moves).toHaveLength(30);
  expect(lists()).toEqual([...topics.flatMap(() => ["list,0:12", "list,0:11"]), "1000", "1000"]);
  moving.change({ what: "cancel" });
  moving.settle();
  expect([moving.status.state, lists()]).toEqual(["cancelled", Array(60).fill("list")]);
});

/**
 * Scans of the state and fetches of large batches count their work, and continue in later events.
 */

import { expect, test } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { PAUSE } from "../../../../src/base/steps.ts";
import { orderedUuid } from "../../../../src/base/uuid.ts";
import { clusterWithBroker, fetchFrom } from "./requests.ts";

test("the search for a colliding name pauses after each 1,024 rows of deleted topics", () => {
  const { cluster, leader } = clusterWithBroker();
  const { leadership, metadata } = cluster.parts(leader);
  const nameOf = (i: number) =>
    `t${(4096 + i).toString(2).replaceAll("0", ".").replaceAll("1", "_")}`;
  const topics = Array.from({ length: 1300 }, (_, i) => ({
    name: nameOf(i),
    topicId: orderedUuid(i, Prng.fromNumber(i)),
  }));
  for (const type of ["topic", "removeTopic"] as const) {
    const records = topics.map((data) => ({ type, version: 0, data }));
    leadership.active?.pipeline.append({ records, atomic: true });
    cluster.deliver(leader, { kind: "tick" });
    cluster.run(100);
  }
  expect([...metadata.view().searchingCollidingName(nameOf(0))]).toHaveLength(2);
});

test("a list of configs pauses after each 1,024 rows of deleted ones", () => {
  const { cluster, leader } = clusterWithBroker();
  const { leadership, metadata } = cluster.parts(leader);
  for (const value of ["v", null]) {
    const records = Array.from({ length: 1300 }, (_, i) => {
      const data = { resourceType: 32, resourceName: `g${i}`, name: "n", value };
      return { type: "config", version: 0, data } as const;
    });
    leadership.active?.pipeline.append({ records, atomic: true });
    cluster.deliver(leader, { kind: "tick" });
    cluster.run(100);
  }
  expect([...metadata.view().configsOfType(32)]).toEqual([PAUSE, PAUSE]);
});

test("a list of quotas at an old offset pauses between the rows of later ones", () => {
  const { cluster, leader } = clusterWithBroker();
  const { leadership, metadata } = cluster.parts(leader);
  const before = metadata.committedView();
  const records = Array.from({ length: 2600 }, (_, i) => {
    const entity = [{ entityType: "user", entityName: `u${i}` }];
    const data = { entity, key: "producer_byte_rate", value: 1, remove: false };
    return { type: "clientQuota", version: 0, data } as const;
  });
  leadership.active?.pipeline.append({ records, atomic: true });
  cluster.deliver(leader, { kind: "tick" });
  cluster.run(100);
  expect([...before.clientQuotas()]).toEqual([PAUSE, PAUSE]);
});

test("a fetch counts the large batch that it has loaded but not returned", () => {
  const { cluster, leader, stream } = clusterWithBroker();
  const { log, replica, leadership } = cluster.parts(leader);
  const offset = log.endOffset;
  const config = { resourceType: 32, resourceName: "g", name: "n", value: "v".repeat(30_000) };
  for (const count of [0, 40, 40]) {
    const records = Array(count).fill({ type: "config", version: 0, data: config });
    records.push({ type: "noOp", version: 0, data: {} });
    leadership.active?.pipeline.append({ records, atomic: true });
    cluster.deliver(leader, { kind: "tick" });
    cluster.run(100);
  }
  const request = { ...fetchFrom(cluster, offset, replica.epoch, 0), maxBytes: 1000 };
  const streams = [stream, cluster.connect(leader)];
  const before = log.loadedBytes ?? 0;
  cluster.deliver(leader, ...streams.map((one) => one.event("fetch", request)));
  expect(Math.floor(((log.loadedBytes ?? 0) - before) / 1_200_000)).toBe(1);
});

test("fetches that have waited too long for their turn get an empty response", () => {
  const { cluster, leader } = clusterWithBroker();
  const { log, replica, leadership } = cluster.parts(leader);
  const request = { ...fetchFrom(cluster, log.endOffset, replica.epoch, 0), maxWaitMs: 0 };
  const config = { resourceType: 32, resourceName: "g", name: "n", value: "v".repeat(30_000) };
  const records = Array(40).fill({ type: "config", version: 0, data: config });
  leadership.active?.pipeline.append({ records, atomic: true });
  cluster.deliver(leader, { kind: "tick" });
  cluster.run(100);
  const streams = Array.from({ length: 6 }, () => cluster.connect(leader));
  cluster.deliver(leader, ...streams.map((one) => one.event("fetch", request)));
  const answered = streams.filter(({ frames }) => frames.length > 0).length;
  cluster.nowMs += 1001;
  cluster.deliver(leader, { kind: "tick" });
  const hasRecords = streams.map(({ frames: [frame] }) => frame && frame.length > 1_000_000);
  expect(hasRecords).toEqual(streams.map((_, index) => index <= answered));
  expect(hasRecords.at(-1)).toBe(false);
});

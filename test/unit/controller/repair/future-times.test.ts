/** All clocks were a year ahead and have been corrected, so stored times lie in the future. */

import { expect, test } from "vitest";
import { HttpClient, verdict } from "../gateway-calls/http-client.ts";
import { clusterForKeys, creationOf, keyed, written } from "../gateway-calls/keyed-writes.ts";
import { creation } from "../kafka/requests.ts";
import { SnapshotCluster } from "../storage/snapshot-cluster.ts";
import { HOUR_MS, setAllClocks, YEAR_MS } from "./clocked-cluster.ts";

/** Creates a topic at the current leader, and returns the end of the log. */
function createTopic(cluster: SnapshotCluster, name: string): number {
  const leader = cluster.leader();
  expect(cluster.callAsPeer(leader, "createTopics", creation(name)).topics[0]?.errorCode).toBe(0);
  cluster.run(500);
  return cluster.parts(leader).log.endOffset;
}

function liveSnapshots(cluster: SnapshotCluster): number[] {
  return cluster.parts(1).storageTasks.snapshots.live.map(({ endOffset }) => endOffset);
}

test("a snapshot from the future delays neither the next snapshot nor the retention of the log", () => {
  const cluster = new SnapshotCluster({
    "metadata.log.max.snapshot.interval.ms": "5000",
    "metadata.max.retention.ms": "20000",
    "quorate.cleaning.interval.ms": "100",
  });
  setAllClocks(cluster, YEAR_MS);
  cluster.run(6000);
  const future = createTopic(cluster, "future");
  cluster.run(6000);
  expect(liveSnapshots(cluster).at(-1)).toBe(future);
  setAllClocks(cluster, 0);
  cluster.leader();
  cluster.run(6000);
  const present = createTopic(cluster, "present");
  expect(liveSnapshots(cluster)).toEqual(expect.arrayContaining([future, present]));
  cluster.run(21_000);
  expect(liveSnapshots(cluster)).toEqual([present]);
});

test("a lookup by time passes over batches from the future", () => {
  const cluster = new SnapshotCluster({ "metadata.max.retention.ms": "-1" });
  const offsetAt = (timestampMs: number) => {
    const read = { what: "log-batch", offset: null, timestampMs } as const;
    const reply = cluster.api(cluster.leader(), { kind: "read", sender: null, read });
    return reply.kind === "result" && reply.result.what === "log-batch" && reply.result.atOffset;
  };
  const before = { endOffset: createTopic(cluster, "before"), atMs: cluster.nowMs };
  setAllClocks(cluster, YEAR_MS);
  cluster.run(100);
  for (let i = 0; i < 20; i++) createTopic(cluster, `future-${i}`);
  const duringMs = cluster.nowMs - 1;
  setAllClocks(cluster, 0);
  const first = { endOffset: createTopic(cluster, "first"), atMs: cluster.nowMs - 1 };
  const second = createTopic(cluster, "second");
  expect([before.atMs, duringMs, first.atMs, cluster.nowMs].map(offsetAt)).toEqual([
    before.endOffset - 1,
    before.endOffset - 1,
    first.endOffset - 1,
    second - 1,
  ]);
});

test("a response that was stored for a year is kept for an hour, and then frees its place", () => {
  const { cluster } = clusterForKeys({ "quorate.idempotency.max.answers": "1" });
  setAllClocks(cluster, YEAR_MS);
  cluster.run(100);
  const admin = new HttpClient(cluster);
  const request = creationOf(admin, "t", keyed("k"));
  const reply = written(admin.ask(request));
  setAllClocks(cluster, 0);
  cluster.leader();
  cluster.run(11_000);
  admin.target = cluster.leader();
  expect(admin.ask(request)).toMatchObject({
    offset: reply.offset,
    epoch: reply.epoch,
    replayed: true,
  });
  const next = creationOf(admin, "u", keyed("next"));
  expect(verdict(admin.ask(next))).toBe("THROTTLING_QUOTA_EXCEEDED");
  cluster.nowMs += HOUR_MS;
  cluster.run(15_000);
  admin.target = cluster.leader();
  expect(verdict(admin.ask(next))).toBe("written");
});

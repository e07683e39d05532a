/** The properties `controller.quorum.*`, in virtual time. */

import { expect, test } from "vitest";
import { quorumTiming } from "../../../src/controller/config/properties/quorum-timing.ts";
import { DEFAULT_TIMING } from "../../../src/raft/timeouts/timing.ts";
import { Cluster } from "./cluster.ts";

function timingOf(values: Record<string, number>) {
  const entries = Object.entries(values);
  return quorumTiming(new Map(entries.map(([key, ms]) => [`controller.quorum.${key}`, `${ms}`])));
}

function electedCluster(values: Record<string, number>) {
  const cluster = new Cluster({ seed: 1, voters: 3, timing: timingOf(values) });
  cluster.run(30_000, () => cluster.leader !== null);
  cluster.run(1000);
  const { id, replica } = cluster.leader!;
  return { cluster, id, epoch: replica!.epoch };
}

test("without properties the timing is the default", () => {
  expect(timingOf({})).toEqual(DEFAULT_TIMING);
});

test("each property sets its timeout", () => {
  const timing = timingOf({
    "election.timeout.ms": 2 ** 31 - 1,
    "election.backoff.max.ms": 300,
    "request.timeout.ms": 400,
    "retry.backoff.ms": 0,
    "fetch.max.bytes": 1000,
  });
  expect(timing).toEqual({
    ...DEFAULT_TIMING,
    electionTimeoutMs: 2 ** 30,
    electionBackoffMaxMs: 300,
    requestTimeoutMs: 400,
    retryBackoffMs: 1,
    fetchMaxBytes: 1000,
  });
});

test("a silent leader keeps its place until the fetch timeout, also with a shorter request timeout", () => {
  const { cluster, id, epoch } = electedCluster({ "fetch.timeout.ms": 10_000 });
  cluster.isolate(id);
  cluster.run(9000);
  expect(cluster.nodes.map(({ replica }) => [replica?.epoch, replica?.leaderId])).toEqual(
    Array(3).fill([epoch, id]),
  );
  expect(cluster.run(2000, () => cluster.leader?.id !== id)).toBe(true);
});

test.each([
  [{ "fetch.timeout.ms": 200, "request.timeout.ms": 200 }],
  [{ "request.timeout.ms": 100 }],
])("an idle quorum keeps its leader with %j", (values) => {
  const { cluster, id, epoch } = electedCluster(values);
  cluster.run(20_000);
  expect([cluster.leader?.id, cluster.replica(id).epoch]).toEqual([id, epoch]);
});

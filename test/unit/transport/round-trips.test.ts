/** The timeouts and fixed waits of Raft, with round trips of 80 ms between the controllers. */

import { expect, test } from "vitest";
import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import { Cluster } from "../../harness/controller/cluster.ts";

const ROUND_TRIP_MS = 80;

function distantCluster(seed: number): Cluster {
  const cluster = new Cluster({ seed });
  cluster.hopMs = ROUND_TRIP_MS / 2;
  cluster.format();
  cluster.run(2000);
  return cluster;
}

function change(value: number): ApiRequest {
  const configs = [{ name: "log.retention.ms", configOperation: 0, value: String(1000 + value) }];
  const body = { resources: [{ resourceType: 4, resourceName: "", configs }] };
  return { kind: "write", sender: null, api: "incrementalAlterConfigs", body };
}

/** In virtual milliseconds. */
function durationOf(cluster: Cluster, id: number, request: ApiRequest): number {
  const startMs = cluster.nowMs;
  expect(["written", "result"]).toContain(cluster.api(id, request).kind);
  return cluster.nowMs - startMs;
}

test("no controller changes its role in ten quiet minutes, or when changes begin and end", () => {
  const cluster = distantCluster(1);
  const leader = cluster.leader();
  cluster.logged.length = 0;
  cluster.run(600_000);
  for (let burst = 0; burst < 3; burst++) {
    for (let i = 0; i < 20; i++) cluster.api(leader, change(20 * burst + i));
    cluster.run(3000);
  }
  expect(cluster.logged.filter(({ event }) => event === "role-changed")).toEqual([]);
});

test("the changes and reads of one client take one round trip each", () => {
  const cluster = distantCluster(2);
  const leader = cluster.leader();
  cluster.api(leader, change(0));
  const read: ApiRequest = { kind: "read", sender: null, read: { what: "cluster" } };
  const changes = Array.from({ length: 30 }, (_, i) => durationOf(cluster, leader, change(i + 1)));
  const reads = Array.from({ length: 30 }, () => durationOf(cluster, leader, read));
  expect(new Set(changes)).toEqual(new Set([ROUND_TRIP_MS]));
  expect(new Set(reads)).toEqual(new Set([ROUND_TRIP_MS]));
});

test.each([1, 2, 3, 4, 5, 6])("one election replaces a killed leader (seed %i)", (seed) => {
  const cluster = distantCluster(seed);
  const leader = cluster.leader();
  const { epoch } = cluster.status(leader);
  cluster.kill(leader);
  expect(cluster.status(cluster.leader()).epoch).toBe(epoch + 1);
});

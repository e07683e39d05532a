/** The check of readiness fails while changes make no progress, and not while many of them wait. */

import { expect, test } from "vitest";
import type { Steps } from "../../../../src/base/steps.ts";
import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";

const READ = { kind: "read", sender: null, read: { what: "cluster" } } as const;
const PROBE: ApiRequest = { ...READ, requiresProgress: true };

function change(value: number): ApiRequest {
  const configs = [{ name: "log.retention.ms", configOperation: 0, value: String(value) }];
  const resources = [{ resourceType: 4, resourceName: "", configs }];
  return { kind: "write", sender: null, api: "incrementalAlterConfigs", body: { resources } };
}

test("a leader is stalled once its records stay uncommitted for 1 s, and the check writes nothing", () => {
  const cluster = new Cluster({ seed: 3 });
  cluster.format();
  cluster.run(1000);
  const leader = cluster.leader();
  const written = cluster.post(leader, change(1));
  const { logEndOffset } = cluster.status(leader);
  // No message is delivered meanwhile.
  cluster.nowMs += 1000;
  expect(cluster.call(leader, PROBE)()).toBeNull();
  cluster.nowMs += 1;
  expect(cluster.call(leader, PROBE)()).toEqual({
    kind: "stalled",
    reason: "no majority stores the records of the active controller",
  });
  expect(written().kind).toBe("written");
  expect(cluster.api(leader, PROBE).kind).toBe("result");
  expect(cluster.status(leader).logEndOffset).toBe(logEndOffset);
});

/**
 * Queues changes of a client that each take this long. Returns the result of a check in each
 * second.
 */
function probeDuring(durationsMs: readonly number[], seconds: number): (string | undefined)[] {
  const cluster = new Cluster({ seed: 3, controllers: 1 });
  cluster.format();
  function* work(endMs: number): Steps<void> {
    while (cluster.nowMs < endMs) yield;
  }
  for (const durationMs of durationsMs) {
    cluster
      .parts(1)
      .scheduler.enqueue({ lane: "client", run: (nowMs) => work(nowMs + durationMs) });
  }
  cluster.deliver(1, { kind: "tick" });
  return Array.from({ length: seconds }, () => {
    cluster.nowMs += 1000;
    cluster.deliver(1, { kind: "tick" });
    const reply = cluster.call(1, PROBE);
    cluster.deliver(1, { kind: "tick" });
    return reply()?.kind;
  });
}

test("a leader is stalled while one change keeps another waiting for more than 5 s", () => {
  expect(probeDuring([8000, 0], 8)).toEqual([
    ...Array(5).fill("result"),
    "stalled",
    "stalled",
    "result",
  ]);
});

test.each([
  ["a long queue moves", Array(10).fill(4000)],
  ["no change waits for a long one", [60_000]],
])("a leader is not stalled while %s", (_, durationsMs) => {
  expect(probeDuring(durationsMs, 20)).toEqual(Array(20).fill("result"));
});

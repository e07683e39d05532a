/** Large requests that arrive together are decoded within the work budget, in their order. */

import { expect, onTestFinished, test, vi } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { LargeCluster } from "../../../harness/controller/large-cluster.ts";

function creation(prefix: string, length: number) {
  const topics = Array.from({ length }, (_, i) => ({
    name: `${prefix}-${i}`,
    numPartitions: 1,
    replicationFactor: 1,
  }));
  return { topics, timeoutMs: 60_000 };
}

test("requests beyond the work budget are decoded later, and a small one does not overtake them", () => {
  const cluster = new LargeCluster({ brokers: 1 });
  onTestFinished(() => cluster.close());
  const schedule = vi.spyOn(cluster.parts.scheduler, "schedule");
  const responses = cluster.callTogether("one connection", "createTopics", [
    creation("a", 3000),
    creation("b", 1000),
    creation("b", 1),
  ]);
  expect(schedule.mock.calls.map(([{ lane }]) => lane)).toEqual([
    "client",
    "receipt",
    "receipt",
    "client",
    "client",
  ]);
  expect(responses.map(({ topics }) => topics[0]?.errorCode)).toEqual([
    ErrorCode.NONE,
    ErrorCode.NONE,
    ErrorCode.TOPIC_ALREADY_EXISTS,
  ]);
});

/** The cost of creating topics one by one, which decides how many fit into an event. */

import { expect, onTestFinished, test } from "vitest";
import { LargeCluster } from "../../harness/controller/large-cluster.ts";

test("a topic costs about the same work after thousands of others", () => {
  const cluster = new LargeCluster({ brokers: 3, elr: true });
  onTestFinished(() => cluster.close());
  const meanWorkOf = (prefix: string, count: number): number => {
    let work = 0;
    for (let index = 0; index < count; index++) {
      const topics = [{ name: `${prefix}-${index}`, numPartitions: 1, replicationFactor: 3 }];
      work += cluster.measure(() => {
        const response = cluster.call("createTopics", { topics, timeoutMs: 1000 });
        expect(response.topics[0]?.errorCode).toBe(0);
      }).work;
    }
    return work / count;
  };
  const first = meanWorkOf("first", 100);
  meanWorkOf("between", 3000);
  expect(meanWorkOf("last", 500)).toBeLessThan(2 * first);
});

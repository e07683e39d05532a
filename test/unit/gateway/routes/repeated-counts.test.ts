/** `GET counts` counts the partitions at and under min ISR again only after a change. */

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MinIsr } from "../../../../src/state/partitions/min-isr.ts";
import { RestartCluster } from "../../client/restart-cluster.ts";

/** With the two partitions of orders, more than the first part of the survey covers. */
const WIDE = 1100;

let live: RestartCluster;

beforeEach(async () => {
  live = await RestartCluster.start({ properties: { "metadata.max.idle.interval.ms": "500" } });
  await live.createTopic("wide", 2, ...Array.from({ length: WIDE }, () => [11, 12, 13]));
  await live.stop(13);
});

afterEach(() => void vi.restoreAllMocks());

/** The counts at and under min ISR, and the number of partitions that were examined for them. */
async function counted(query = ""): Promise<unknown[]> {
  const examined = vi.spyOn(MinIsr.prototype, "stateOf").mockClear();
  const { body } = await live.gateway.get(`/counts${query}`);
  return [body.at_min_isr_partitions, body.under_min_isr_partitions, examined.mock.calls.length];
}

test("a repeated request examines no partition, even after the log has grown by idle records", async () => {
  expect(await counted()).toEqual([WIDE + 2, 0, WIDE + 2]);
  const { offset: before } = await live.client.log.batch();
  await live.runSeconds(2);
  expect((await live.client.log.batch()).offset).toBeGreaterThan(before!);
  expect(await counted()).toEqual([WIDE + 2, 0, 0]);
  expect(await counted("?allow_partial=true")).toEqual([WIDE + 2, 0, 0]);
});

test("a change is counted at once, and an earlier offset keeps its own counts", async () => {
  await counted();
  const { offset } = await live.client.topicConfigs.set("wide", "min.insync.replicas", "3");
  expect(await counted()).toEqual([2, WIDE, WIDE + 2]);
  await live.client.topicConfigs.set("wide", "min.insync.replicas", "1");
  expect(await counted()).toEqual([2, 0, WIDE + 2]);
  expect(await counted(`?at_offset=${offset}`)).toEqual([2, WIDE, WIDE + 2]);
  expect(await counted()).toEqual([2, 0, 0]);
});

test("clients that count at the same time, or give up early, do not spoil the total", async () => {
  expect(await counted("?allow_partial=true")).toEqual([null, null, 1000]);
  const responses = await Promise.all([1, 2, 3].map(() => live.gateway.get("/counts")));
  expect(responses.map(({ body }) => body.at_min_isr_partitions)).toEqual(Array(3).fill(WIDE + 2));
  expect(await counted()).toEqual([WIDE + 2, 0, 0]);
});

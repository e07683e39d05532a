/**
 * A restart of a broker that has a replica of each of 200,000 partitions keeps every event within
 * the work budget.
 */

import { expect, test } from "vitest";
import { DEFAULT_UNITS } from "../../../src/base/work-budget.ts";
import type { ReadResult, SurveyRead } from "../../../src/controller/requests/reads/read-table.ts";
import { LargeCluster } from "../../harness/controller/large-cluster.ts";
import { ANONYMOUS } from "./mixed/stand-ins.ts";

const PARTITIONS = 200_000;
/** The work of the step with which the budget is exceeded. */
const MAX_STEP = 1000;
const BROKERS = [1, 2, 3];
const PROPERTIES = { "min.insync.replicas": "2", "quorate.http.authentication.required": "false" };

function sumOf<R extends SurveyRead>(
  cluster: LargeCluster,
  first: R,
  countOf: (part: Extract<ReadResult, { what: R["what"] }>) => number,
): number {
  let sum = 0;
  let from: string | null = null;
  do {
    const reply = cluster.read({ ...first, from });
    if (reply.kind !== "result" || !("next" in reply.result)) throw new Error(reply.kind);
    sum += countOf(reply.result as never);
    from = reply.result.next;
  } while (from !== null);
  return sum;
}

function change(cluster: LargeCluster, what: "enable" | "disable"): void {
  const fields = { brokerId: 1, holder: "h", allowsUnavoidable: false, isForced: false };
  const reply = cluster.api({
    kind: "change-maintenance",
    sender: ANONYMOUS,
    change: { what, ...fields },
  });
  expect(reply.kind).toBe("maintenance-changed");
  cluster.run(3000, BROKERS);
}

test("the check, the maintenance and the counts of 200,000 partitions stay within the work budget", () => {
  const cluster = new LargeCluster({ brokers: 3, properties: PROPERTIES });
  cluster.create(PARTITIONS / 20, 20);
  cluster.finish();
  const leaderships = () =>
    sumOf(
      cluster,
      { what: "replica-counts", brokerId: 1, from: null },
      ({ brokers }) => brokers.find(({ brokerId }) => brokerId === 1)?.leaders ?? 0,
    );
  const { work } = cluster.measure(() => {
    const check = { what: "stop-risks", brokerIds: [1, 2], absentIds: [], from: null } as const;
    expect(sumOf(cluster, check, ({ counts }) => counts["under-min-isr"])).toBe(PARTITIONS);
    change(cluster, "enable");
    expect(leaderships()).toBe(0);
    change(cluster, "disable");
    expect(cluster.view().broker(1)?.maintenance).toBeUndefined();
    expect(cluster.view().markedCounts().imbalancedPartitions).toBe(0);

    cluster.run(12_000, [2, 3]);
    const { minIsrGauge } = cluster.parts.reads;
    expect(minIsrGauge.read()).toBeNull();
    cluster.finish();
    expect(minIsrGauge.read()).toEqual({ "at-min-isr": PARTITIONS, "under-min-isr": 0 });
    // The survey would reuse the gauge's result, so make it count again.
    change(cluster, "enable");
    expect(
      sumOf(cluster, { what: "min-isr-counts", from: null }, ({ counts }) => counts["at-min-isr"]),
    ).toBe(PARTITIONS);
  });
  expect(work).toBeLessThanOrEqual(DEFAULT_UNITS + MAX_STEP);
}, 600_000);

test("a state that is rebuilt from a snapshot has the maintenance", () => {
  const cluster = new LargeCluster({ brokers: 3, properties: PROPERTIES });
  change(cluster, "enable");
  cluster.snapshot();
  cluster.upgrade();
  expect(cluster.view().broker(1)?.maintenance).toEqual({ state: "drained", holder: "h" });
});

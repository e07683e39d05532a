/** A rolling restart of stock brokers under load. `npm run faults -- rolling` runs it with 100,000 topics. */

import { expect, test } from "vitest";
import { runWorkload } from "../process/faults/driver/run-workload.ts";
import { rollingWorkload } from "../process/faults/workloads/rolling.ts";

/** Only ends a run that hangs: six starts of brokers take many minutes on a busy machine. */
const TIMEOUT_MS = 1_800_000;

test(
  "messages are produced and topics are created while each stock broker is restarted",
  async () => {
    const workload = rollingWorkload({ topics: 5000, stockTopics: 300, heapMb: 384 });
    const report = await runWorkload(workload, { seed: 1 });
    expect(report.violations, `the evidence is in ${report.evidence}`).toEqual([]);
    expect(report.faults.toSorted()).toEqual([11, 12, 13].map((id) => `restart-broker-${id}`));
    expect(report.counts["messages sent"]).toBeGreaterThan(0);
  },
  TIMEOUT_MS,
);

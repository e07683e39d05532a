/**
 * Controllers and old and new stock brokers on separate hosts. `npm run faults -- network`
 * prints the pauses of the service.
 */

import { expect, test } from "vitest";
import { runWorkload } from "../process/faults/driver/run-workload.ts";
import { networkWorkload } from "../process/faults/workloads/network.ts";

/** Only ends a run that hangs. */
const TIMEOUT_MS = 1_800_000;

test.each([
  ["SSL, client certificates and a dynamic quorum", "ssl"],
  ["SASL_SSL and a static quorum", "sasl-ssl"],
] as const)(
  "with %s, topics stay linearizable and no message is lost through faults of the network",
  async (_, security) => {
    const report = await runWorkload(networkWorkload({ security }), { seed: 1 });
    expect(report.violations, `the evidence is in ${report.evidence}`).toEqual([]);
    expect(new Set(report.faults).size).toBe(12);
    expect(report.counts["messages consumed"]).toBeGreaterThan(0);
  },
  TIMEOUT_MS,
);

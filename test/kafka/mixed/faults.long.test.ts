/** Mixed quorums under faults. `npm run faults -- mixed` runs any number of them. */

import { expect, test } from "vitest";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { runWorkload } from "../../process/faults/driver/run-workload.ts";
import { mixedWorkload } from "../../process/faults/workloads/mixed.ts";

const FAULTS = 100;
/** Only ends a run that hangs. */
const TIMEOUT_MS = 3_600_000;

test.each([
  { apache: 2, release: "3.9.2" },
  { apache: 1, release: NEWEST_VERSION },
])(
  "with $apache of three voters on Apache $release, topics stay linearizable and the logs equal",
  async (options) => {
    const report = await runWorkload(mixedWorkload(options), { seed: 1, faults: FAULTS });
    expect(report.violations, `the evidence is in ${report.evidence}`).toEqual([]);
    expect(report.faults).toHaveLength(FAULTS);
  },
  TIMEOUT_MS,
);

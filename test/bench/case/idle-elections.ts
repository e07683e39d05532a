/**
 * The elections of idle quorums of Quorate, one for each round trip, which run at the same
 * time.
 */

import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createMachines, type Machines } from "../network/machines.ts";
import { type Quorum, settle, startQuorateQuorum } from "../network/quorums.ts";
import { networkMetric } from "../network/results.ts";
import type { Case } from "./case.ts";

const ROUND_TRIPS_MS = [1, 20, 80];
const METRICS = ROUND_TRIPS_MS.map((roundTripMs) => networkMetric("elections", roundTripMs));

export const idleElections: Case = {
  id: "idle-elections",
  title: "elections in ten idle minutes",
  isOnRequest: true,
  rows: () =>
    METRICS.map((metric) => ({
      metric,
      against: null,
      better: "less",
      goal: { kind: "limit", atMost: 0 },
    })),
  async alone({ samples, plan, round }) {
    if (round > 0) return;
    const minutes = plan.smoke ? 0.05 : 10;
    const sample = { case: "idle-elections", side: "quorate", round, unit: "" } as const;
    for (const [index, value] of (await countElections(minutes)).entries())
      samples.add({ ...sample, metric: METRICS[index]!, value });
    samples.add({ ...sample, metric: "idle minutes", value: minutes });
  },
};

async function countElections(minutes: number): Promise<number[]> {
  const created: Machines[] = [];
  const quorums: Quorum[] = [];
  try {
    for (const roundTripMs of ROUND_TRIPS_MS) {
      const machines = await createMachines(join(tmpdir(), `idle-${roundTripMs}`), roundTripMs);
      created.push(machines);
      const quorum = await startQuorateQuorum(machines);
      quorums.push(quorum);
      await settle(quorum);
    }
    const epochs = () => Promise.all(quorums.map(async (quorum) => (await settle(quorum)).epoch));
    const first = await epochs();
    await sleep(minutes * 60_000);
    return (await epochs()).map((epoch, index) => epoch - first[index]!);
  } finally {
    await Promise.all(created.map(({ network }) => network.close()));
  }
}

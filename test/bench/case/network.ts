/**
 * Quorate, Apache and etcd with TLS and round trips of 1 and 80 ms between their members.
 */

import { tmpdir } from "node:os";
import { join } from "node:path";
import { measureFloor } from "../floor.ts";
import { Comparison, FULL, SMOKE, START_TIMEOUT_MS } from "../network/comparison.ts";
import { startEtcdSystem } from "../network/etcd-system.ts";
import { KafkaSystem } from "../network/kafka-system.ts";
import { createMachines, type Machines } from "../network/machines.ts";
import { startApacheQuorum, startQuorateQuorum } from "../network/quorums.ts";
import { FLUSH, networkMetric, ROUND_TRIPS_MS, ROWS } from "../network/results.ts";
import type { System } from "../network/system.ts";
import type { Case, Measuring, RowSpec } from "./case.ts";

const STARTS: Readonly<Record<string, (machines: Machines) => Promise<System>>> = {
  quorate: async (machines) => new KafkaSystem(machines, await startQuorateQuorum(machines)),
  apache: async (machines) => new KafkaSystem(machines, await startApacheQuorum(machines)),
  etcd: startEtcdSystem,
};

export const withNetwork: Case = {
  id: "network",
  title: "writes and failovers with a network",
  isOnRequest: true,
  rows: () =>
    ROWS.flatMap(([kind, , better]) =>
      ROUND_TRIPS_MS.map(
        (roundTripMs): RowSpec => ({
          metric: networkMetric(kind, roundTripMs),
          against: "apache",
          better,
          goal: { kind: "times", atLeast: 1 },
        }),
      ),
    ),
  // It alternates the rounds itself.
  async alone(measuring) {
    const { samples, round } = measuring;
    if (round > 0) return;
    const { flushMs } = await measureFloor();
    samples.add({
      case: "network",
      metric: FLUSH,
      side: "floor",
      round,
      value: flushMs,
      unit: "ms",
    });
    await compare(measuring);
  },
};

async function compare({ recorder, against, plan: { smoke } }: Measuring): Promise<void> {
  const plan = smoke ? SMOKE : FULL;
  const created: Machines[] = [];
  const systems: System[] = [];
  try {
    for (const [name, start] of Object.entries(STARTS)) {
      if (name !== "quorate" && !against.includes(name)) continue;
      const machines = await createMachines(join(tmpdir(), name), Math.max(...ROUND_TRIPS_MS));
      created.push(machines);
      const addSystem = async (): Promise<void> => {
        const system = await start(machines);
        await system.settledLeader();
        systems.push(system);
      };
      await recorder.attempt(name, addSystem, START_TIMEOUT_MS);
    }
    const comparison = new Comparison(systems, plan, recorder);
    await comparison.losses();
    await comparison.loads();
  } finally {
    await Promise.all(systems.map((system) => system.close()));
    await Promise.all(created.map(({ network }) => network.close()));
  }
}

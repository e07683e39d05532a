/** How long the default clients of an ordinary cluster of stock brokers wait during faults. */

import { setTimeout as sleep } from "node:timers/promises";
import type { SideName } from "../../harness/sample.ts";
import { StockCluster } from "../../harness/stock/stock-cluster.ts";
import { Evidence } from "../applications/evidence.ts";
import { FAULTS } from "../applications/faults.ts";
import {
  CLUSTER,
  type Clients,
  type Felt,
  IDLE_TOPICS,
  populate,
} from "../applications/ordinary-cluster.ts";
import {
  COLUMNS,
  FAILURES,
  FAULT_NAMES,
  type FaultName,
  faultMetric,
  LOST_MESSAGES,
  REBALANCES,
  WAIT_NAMES,
} from "../applications/results.ts";
import type { Plan } from "../plan.ts";
import type { Case, Measuring, RowSpec } from "./case.ts";

/**
 * Quorate's share of the producer's wait. Brokers and clients need the rest to change the leaders.
 */
const FENCING_TIME = "time from the crash of a broker to its fencing, ms";
/** A cluster is calm if no client has waited longer than `waitMs` in a period. */
const CALM = { periodMs: 2000, waitMs: 500, maxPeriods: 10 };
/** How many times as long a producer should wait with Apache's controllers. */
const TARGET_TIMES: Partial<Record<FaultName, number>> = {
  crash: 10,
  controllerAndBroker: 5,
};

export const applications: Case = {
  id: "applications",
  title: "waits of applications during faults",
  isOnRequest: true,
  rows: () =>
    FAULT_NAMES.map(
      (fault): RowSpec => ({
        metric: faultMetric(fault, "producer, ms"),
        against: "apache",
        better: "less",
        goal: goalOf(fault),
      }),
    ),
  async alone(measuring) {
    // A cluster takes minutes to fill, so each one serves all rounds.
    if (measuring.round > 0) return;
    const { against, plan, recorder } = measuring;
    for (const { side, controllers } of COLUMNS) {
      if (side === "apache" && !against.includes("apache")) continue;
      if (plan.controllers?.includes(controllers) === false) continue;
      const cluster = new StockCluster({ ...CLUSTER, controllers });
      const evidence = new Evidence();
      await recorder.attempt(`applications, ${side}`, () =>
        measure(cluster, side, evidence, measuring).catch((error: Error) => {
          evidence.fail(error.message);
          throw error;
        }),
      );
      evidence.keep(controllers, cluster, recorder.logs);
      await cluster.close();
    }
  },
};

function goalOf(fault: FaultName): RowSpec["goal"] {
  const atLeast = TARGET_TIMES[fault];
  return atLeast === undefined ? null : { kind: "times", atLeast };
}

function roundsOf(fault: FaultName, { faults, rounds }: Plan): number {
  return faults === undefined || faults.includes(fault) ? rounds : 0;
}

async function measure(
  cluster: StockCluster,
  side: SideName,
  evidence: Evidence,
  { samples, recorder, plan }: Measuring,
): Promise<void> {
  const add = (metric: string, value: number, round = 0): void => {
    const unit = metric.endsWith(", ms") ? "ms" : "";
    samples.add({ case: "applications", metric, side, round, value, unit });
  };
  await cluster.start();
  const clients = evidence.watch(await populate(cluster, plan.smoke ? 1 : IDLE_TOPICS));
  recorder.progress(`${side} has started`);
  const takeWaits = async (): Promise<Felt> => {
    const felt = await clients.takeWaits();
    for (const failure of felt.failures) recorder.progress(`${side}: ${failure}`);
    add(FAILURES, felt.failures.length);
    add(REBALANCES, felt.rebalances);
    return felt;
  };
  for (const fault of Object.keys(FAULTS) as FaultName[]) {
    for (let round = 0; round < roundsOf(fault, plan); round++) {
      evidence.note("the cluster recovers");
      await calmDown(cluster, takeWaits);
      evidence.note(`${fault} begins, in round ${round + 1}`);
      const startMs = Date.now();
      const { longestMs, wrongFencings } = await suffer(cluster, fault, takeWaits);
      for (const name of WAIT_NAMES) add(faultMetric(fault, `${name}, ms`), longestMs[name], round);
      add(faultMetric(fault, "wrong fencings"), wrongFencings, round);
      const fencing = cluster.events("broker-fenced").at(-1);
      if (fault === "crash" && fencing !== undefined)
        add(FENCING_TIME, Date.parse(String(fencing.time)) - startMs, round);
      const waits = WAIT_NAMES.map((name) => longestMs[name]).join(" / ");
      recorder.progress(`${side}, ${fault}: ${waits} ms (${wrongFencings})`);
    }
  }
  add(LOST_MESSAGES, await clients.countLost());
}

/** Recovers from the previous fault, whose waits must not count for the next one. */
async function calmDown(cluster: StockCluster, takeWaits: Clients["takeWaits"]): Promise<void> {
  await cluster.recover();
  // Shortly after another fault Quorate fences no broker early, neither rightly nor wrongly.
  if (cluster.quorum.name === "quorate") await cluster.untilMonitored();
  await cluster.image.catchUp();
  for (let period = 0; period < CALM.maxPeriods; period++) {
    await sleep(CALM.periodMs);
    if (Math.max(...Object.values((await takeWaits()).longestMs)) <= CALM.waitMs) return;
  }
}

async function suffer(
  cluster: StockCluster,
  fault: FaultName,
  takeWaits: Clients["takeWaits"],
): Promise<Felt & { readonly wrongFencings: number }> {
  const { image } = cluster;
  const earlierFencings = image.fencings.length;
  const failedIds = await FAULTS[fault](cluster);
  const felt = await takeWaits();
  await image.catchUp();
  const fencedIds = image.fencings.slice(earlierFencings);
  const rightFencings = failedIds.filter((id) => fencedIds.includes(id)).length;
  return { ...felt, wrongFencings: fencedIds.length - rightFencings };
}

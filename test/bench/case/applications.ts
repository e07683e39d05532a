/** How long a default producer and a default consumer of stock brokers wait during faults. */

import { setTimeout as sleep } from "node:timers/promises";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { SHORT_SESSION, type SideName, WITH_BRIDGES } from "../../harness/sample.ts";
import { StockCluster, type StockClusterOptions } from "../../harness/stock/stock-cluster.ts";
import { FAULTS } from "../applications/faults.ts";
import {
  FAILED_SENDS,
  FAULT_NAMES,
  type FaultName,
  faultMetric,
  LOST_MESSAGES,
} from "../applications/results.ts";
import type { Case, Measuring, RowSpec } from "./case.ts";

const BROKERS = Array.from({ length: 3 }, () => ({ version: NEWEST_VERSION }));
const INTERVAL_MS = 20;
/**
 * Quorate's share of the producer's wait. Brokers and clients need the rest to change the leaders.
 */
const FENCING_TIME = "time from the crash of a broker to its fencing, ms";
/** The time for clients to find the preferred leaders, which must not count for the next fault. */
const SETTLE_MS = 1000;
/** How many times as long a producer should wait with Apache's controllers. */
const TARGET_TIMES: Partial<Record<FaultName, number>> = {
  crash: 20,
  controllerAndBroker: 5,
};

const SIDES: readonly (readonly [SideName, Omit<StockClusterOptions, "brokers" | "partitions">])[] =
  [
    ["quorate", { controllers: "machines" }],
    ["apache", { controllers: "apache" }],
    [
      SHORT_SESSION,
      {
        controllers: "apache",
        controllerProperties: {
          "broker.session.timeout.ms": "2000",
          "broker.heartbeat.interval.ms": "500",
        },
        brokerProperties: { "broker.heartbeat.interval.ms": "500" },
      },
    ],
    [WITH_BRIDGES, { controllers: "miniflare" }],
  ];

export const applications: Case = {
  id: "applications",
  title: "waits of applications during faults",
  isOnRequest: true,
  rows: () =>
    FAULT_NAMES.flatMap((fault) =>
      (["apache", SHORT_SESSION] as const).map(
        (against): RowSpec => ({
          metric: faultMetric(fault, "producer, ms"),
          against,
          better: "less",
          goal: against === "apache" ? goalOf(fault) : null,
        }),
      ),
    ),
  async alone(measuring) {
    const { against, plan, recorder } = measuring;
    const load = { brokers: BROKERS, partitions: plan.smoke ? 12 : 300, intervalMs: INTERVAL_MS };
    for (const [side, options] of SIDES) {
      if (options.controllers === "apache" && !against.includes("apache")) continue;
      if (side === SHORT_SESSION && plan.faults !== undefined) continue;
      const cluster = new StockCluster({ ...options, ...load });
      await recorder.attempt(`applications, ${side}`, () => measure(cluster, side, measuring));
      await cluster.close();
    }
  },
};

function goalOf(fault: FaultName): RowSpec["goal"] {
  const atLeast = TARGET_TIMES[fault];
  return atLeast === undefined ? null : { kind: "times", atLeast };
}

async function measure(
  cluster: StockCluster,
  side: SideName,
  { samples, recorder, round, plan }: Measuring,
): Promise<void> {
  const add = (metric: string, value: number, unit = ""): void =>
    samples.add({ case: "applications", metric, side, round, value, unit });
  await cluster.start();
  recorder.progress(`${side} has started`);
  const { image, traffic } = cluster;
  for (const fault of Object.keys(FAULTS) as FaultName[]) {
    if (plan.faults?.includes(fault) === false) continue;
    await cluster.recover();
    await sleep(SETTLE_MS);
    // Shortly after another fault Quorate fences no broker early, neither rightly nor wrongly.
    if (cluster.quorum.name === "quorate") await cluster.untilMonitored();
    add(FAILED_SENDS, (await traffic.takeWaits()).failedSends.length);
    await image.catchUp();
    const earlierFencings = image.fencings.length;
    const startMs = Date.now();
    const failedIds = await FAULTS[fault](cluster);
    const { producerWaitMs, consumerWaitMs, failedSends } = await traffic.takeWaits();
    await image.catchUp();
    const fencedIds = image.fencings.slice(earlierFencings);
    const wrongFencings =
      fencedIds.length - failedIds.filter((id) => fencedIds.includes(id)).length;
    add(faultMetric(fault, "producer, ms"), producerWaitMs, "ms");
    add(faultMetric(fault, "consumer, ms"), consumerWaitMs, "ms");
    add(faultMetric(fault, "wrong fencings"), wrongFencings);
    add(FAILED_SENDS, failedSends.length);
    const fencing = cluster.events("broker-fenced").at(-1);
    if (fault === "crash" && fencing !== undefined)
      add(FENCING_TIME, Date.parse(String(fencing.time)) - startMs, "ms");
    recorder.progress(
      `${side}, ${fault}: ${producerWaitMs} / ${consumerWaitMs} ms (${wrongFencings})`,
    );
  }
  add(LOST_MESSAGES, await traffic.countLost());
}

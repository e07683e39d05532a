/** How fast Kafka's Admin clients create topics through stock brokers, as applications do. */

import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { type SideName, WITH_BRIDGES } from "../../harness/sample.ts";
import { StockCluster } from "../../harness/stock/stock-cluster.ts";
import { APACHE, BRIDGES, NUMBER, type PageTable, SELF_HOSTED } from "../page-table.ts";
import type { Case, Measuring, RowSpec } from "./case.ts";

const SIDES = [
  ["quorate", "machines"],
  [WITH_BRIDGES, "miniflare"],
  ["apache", "apache"],
] as const;
/** A stock cluster always has a producer and a consumer. Here they are almost idle. */
const CLUSTER = {
  brokers: Array.from({ length: 3 }, () => ({ version: NEWEST_VERSION })),
  partitions: 1,
  intervalMs: 1000,
};

const ONE_CLIENT = { metric: "1 client, topics/s", clients: 1, topics: 100 };
const MANY_CLIENTS = { metric: "32 clients, topics/s", clients: 32, topics: 400 };
const LOADS = [ONE_CLIENT, MANY_CLIENTS];
/**
 * How often the load of many clients runs before the first round. A JVM compiles a method after a
 * number of calls, so a fixed time would warm up the slower side less.
 */
const WARM_UPS = 5;

export const ADMIN_CLIENT_TABLE: PageTable = {
  case: "admin-client",
  heading: "Topics created per second",
  columns: [SELF_HOSTED, BRIDGES, APACHE],
  rows: [
    { label: "1 Admin client", metric: ONE_CLIENT.metric, unit: NUMBER },
    { label: "32 Admin clients", metric: MANY_CLIENTS.metric, unit: NUMBER },
  ],
};

export const adminClient: Case = {
  id: "admin-client",
  title: "creating topics with Admin clients, through stock brokers",
  isOnRequest: true,
  rows: () =>
    LOADS.flatMap(({ metric }) =>
      (["apache", WITH_BRIDGES] as const).map(
        (against): RowSpec => ({ metric, against, better: "more", goal: null }),
      ),
    ),
  async alone(measuring) {
    // A cluster takes longer to start and warm up than to measure, so each one serves all rounds.
    if (measuring.round > 0) return;
    const { against, recorder } = measuring;
    for (const [side, controllers] of SIDES) {
      if (side === "apache" && !against.includes("apache")) continue;
      const cluster = new StockCluster({ ...CLUSTER, controllers });
      await recorder.attempt(`admin-client, ${side}`, () => measure(cluster, side, measuring));
      await cluster.close();
    }
  },
};

async function measure(
  cluster: StockCluster,
  side: SideName,
  { samples, recorder, plan }: Measuring,
): Promise<void> {
  const rateOf = async (stage: string, load: typeof ONE_CLIENT): Promise<number> => {
    const topics = plan.smoke ? load.clients : load.topics;
    const rate = (topics / (await cluster.session.timeTopicCreation(load.clients, topics))) * 1000;
    recorder.progress(`${side}, ${stage}, ${load.metric}: ${rate.toFixed(1)}`);
    return rate;
  };
  await cluster.start();
  recorder.progress(`${side} has started`);
  for (let done = 0; done < (plan.smoke ? 1 : WARM_UPS); done++)
    await rateOf("warm-up", MANY_CLIENTS);
  for (let round = 0; round < plan.rounds; round++) {
    for (const load of LOADS) {
      const value = await rateOf(`round ${round + 1}`, load);
      samples.add({ case: "admin-client", metric: load.metric, side, round, value, unit: "/s" });
    }
  }
}

/** Topics created per second, and the latency, with one client and with many. */

import { quantile, WITHOUT_LINGER } from "../../harness/sample.ts";
import type { Cluster } from "../../harness/side/cluster.ts";
import { profiledCluster } from "../profiled.ts";
import { createTopics, warmUp } from "../topic-load.ts";
import type { Case, Goal, Measuring } from "./case.ts";

const TIMES_APACHE: ReadonlyMap<number, number> = new Map([
  [1, 20],
  [8, 10],
  [32, 3],
  [128, 1.5],
  [384, 1],
]);

const MOST_CLIENTS = 384;

const many = (clients: number): string => (clients === 1 ? "1 client" : `${clients} clients`);
const topicsMetric = (clients: number): string => `${many(clients)}, topics/s`;
const puts = (clients: number): string => `${many(clients)}, small writes/s`;

export const topics: Case = {
  id: "topics",
  title: "creating topics with one partition, RF 3",
  rows: ({ clients }) => [
    ...clients.map((count) => ({
      metric: topicsMetric(count),
      against: "apache" as const,
      better: "more" as const,
      goal: goalOf(count),
    })),
    ...clients.map((count) => ({
      metric: topicsMetric(count),
      against: WITHOUT_LINGER,
      better: "more" as const,
      goal: null,
    })),
    ...clients.map((count) => ({
      metric: latency(count, 50),
      against: "apache" as const,
      better: "less" as const,
      goal: null,
    })),
    ...clients.map((count) => ({
      metric: latency(count, 99),
      against: "apache" as const,
      better: "less" as const,
      goal: null,
    })),
    ...clients.map((count) => ({
      metric: puts(count),
      against: "etcd" as const,
      better: "more" as const,
      goal: null,
    })),
  ],
  alsoWithoutLinger: true,
  async round(cluster, measuring) {
    await warmUp(cluster, measuring);
    for (const clients of measuring.plan.clients) await measureRate(cluster, clients, measuring);
  },
  profiled: {
    what: many(MOST_CLIENTS),
    start: (inspectorPorts, load) =>
      profiledCluster(inspectorPorts, async (cluster, durationMs) => {
        await createTopics(load, cluster, { clients: MOST_CLIENTS, durationMs, prefix: "profile" });
      }),
  },
  async etcdRound(etcd, { samples, load, plan, round }) {
    const job = { wire: "etcd-put", port: await etcd.leaderPort(), replicationFactor: 0 } as const;
    await load.run({ ...job, clients: 8, durationMs: plan.warmUpMs / 2, prefix: "warm" });
    for (const clients of plan.clients) {
      const prefix = `bench-${clients}`;
      const { latenciesMs, elapsedMs } = await load.run({
        ...job,
        clients,
        durationMs: plan.loadMs,
        prefix,
      });
      const value = (latenciesMs.length / elapsedMs) * 1000;
      const sample = { case: "topics", side: "etcd", round, value, unit: "/s" } as const;
      samples.add({ ...sample, metric: puts(clients) });
    }
  },
};

async function measureRate(
  cluster: Cluster,
  clients: number,
  { samples, load, plan, round }: Measuring,
): Promise<void> {
  const job = { clients, durationMs: plan.loadMs, prefix: "bench" };
  const { latenciesMs, elapsedMs, generatorShare } = await createTopics(load, cluster, job);
  const value = (latenciesMs.length / elapsedMs) * 1000;
  const side = cluster.side.name;
  const sample = { case: "topics", side, round };
  const sorted = [...latenciesMs];
  samples.add({ ...sample, metric: topicsMetric(clients), value, unit: "/s" });
  // Writes to Quorate are counted like those to etcd.
  if (side === "quorate") samples.add({ ...sample, metric: puts(clients), value, unit: "/s" });
  for (const part of [50, 99]) {
    const ms = quantile(sorted, part / 100);
    samples.add({ ...sample, metric: latency(clients, part), value: ms, unit: "ms" });
  }
  const share = `${many(clients)}, the generator's share of a core`;
  samples.add({ ...sample, metric: share, value: generatorShare, unit: "" });
}

function latency(clients: number, part: number): string {
  return `${many(clients)}, p${part} ms`;
}

function goalOf(clients: number): Goal | null {
  const atLeast = TIMES_APACHE.get(clients);
  return atLeast === undefined ? null : { kind: "times", atLeast };
}

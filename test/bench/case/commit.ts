/** The time to commit one small write, compared with two flushes and a round trip. */

import { KafkaClient } from "../../../host/local/demo/kafka-client.ts";
import { ErrorCode, errorName } from "../../../src/base/error-code.ts";
import { quantile, WITHOUT_LINGER } from "../../harness/sample.ts";
import type { Cluster } from "../../harness/side/cluster.ts";
import { duringOneLeadership } from "../../harness/side/kafka-side.ts";
import { measureFloor } from "../floor.ts";
import { profiledCluster } from "../profiled.ts";
import type { Case } from "./case.ts";

const LATENCY = "one block of producer ids, p50 ms";
const BROKER = 101;

export const commit: Case = {
  id: "commit",
  title: "commit of a small write",
  rows: () => [
    {
      metric: LATENCY,
      against: "floor",
      better: "less",
      goal: { kind: "at-most-times", atMost: 2 },
    },
    { metric: LATENCY, against: "apache", better: "less", goal: null },
    { metric: LATENCY, against: WITHOUT_LINGER, better: "less", goal: null },
  ],
  alsoWithoutLinger: true,
  async alone({ samples, round }) {
    const { flushMs, roundTripMs } = await measureFloor();
    const sample = { case: "commit", side: "floor", round, unit: "ms" } as const;
    samples.add({ ...sample, metric: LATENCY, value: 2 * flushMs + roundTripMs });
    samples.add({ ...sample, metric: "flush of 4 KB, p50 ms", value: flushMs });
    samples.add({ ...sample, metric: "round trip of 100 bytes, p50 ms", value: roundTripMs });
  },
  profiled: {
    what: "one small write after the other",
    start: (inspectorPorts) => profiledCluster(inspectorPorts, writeFor),
  },
  async round(cluster, { samples, plan, round }) {
    // Both sides run uncompiled code for the first thousands of calls.
    await writeFor(cluster, plan.warmUpMs);
    const value = await medianCommitMs(cluster, plan.smallWrites);
    const side = cluster.side.name;
    samples.add({ case: "commit", metric: LATENCY, side, round, value, unit: "ms" });
  },
};

/** The median latency of this many small writes. */
async function medianCommitMs(cluster: Cluster, writes: number): Promise<number> {
  const latenciesMs = await duringOneLeadership(cluster.side, ({ port }) => {
    return latenciesOf(cluster, port, writes);
  });
  return quantile(latenciesMs, 0.5);
}

async function latenciesOf(cluster: Cluster, port: number, writes: number): Promise<number[]> {
  const client = await KafkaClient.open(port);
  const latenciesMs: number[] = [];
  try {
    for (let i = 0; i < writes; i++) {
      const startMs = performance.now();
      await writeOnce(client, cluster);
      latenciesMs.push(performance.now() - startMs);
    }
  } finally {
    client.close();
  }
  return latenciesMs;
}

/** Sends one small write after the other. */
function writeFor(cluster: Cluster, durationMs: number): Promise<void> {
  return duringOneLeadership(cluster.side, async ({ port }) => {
    const client = await KafkaClient.open(port);
    try {
      const endMs = performance.now() + durationMs;
      while (performance.now() < endMs) await writeOnce(client, cluster);
    } finally {
      client.close();
    }
  });
}

async function writeOnce(client: KafkaClient, cluster: Cluster): Promise<void> {
  const brokerEpoch = cluster.broker(BROKER).epoch;
  const answer = await client.call("allocateProducerIds", { brokerId: BROKER, brokerEpoch });
  if (answer.errorCode !== ErrorCode.NONE) {
    throw new Error(`allocateProducerIds: ${errorName(answer.errorCode)}`);
  }
}

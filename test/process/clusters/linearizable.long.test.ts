/**
 * Twenty clusters under load in one isolate under Miniflare, while their leaders change and their
 * controllers restart.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { Prng } from "../../../src/base/prng.ts";
import { type Deployment, deploy } from "../../harness/deployment/deployment.ts";
import type { LogRecord } from "../faults/checks/log-record.ts";
import { retry } from "../faults/driver/run.ts";
import { LoadedCluster } from "./loaded-cluster.ts";

const CLUSTERS = 20;
const CLIENTS = 3;
const ROUNDS = 2;
/** Before and after each fault. */
const WRITES = 10;
/** One thread runs all 60 controllers. */
const MAX_PAUSE_MS = 200;

test("20 clusters under load are each linearizable, and none has data of another", async () => {
  // The brokers send no heartbeats.
  const properties = { "broker.session.timeout.ms": "3600000" };
  const deployment = await deploy({ controllerCount: 3, properties });
  onTestFinished(deployment.close);
  const clusters: LoadedCluster[] = [];
  while (clusters.length < CLUSTERS)
    clusters.push(await LoadedCluster.create(deployment, `tenant${clusters.length}`));

  let isRunning = true;
  const clients = clusters.flatMap((cluster, index) =>
    Array.from({ length: CLIENTS }, async (_, client) => {
      const prng = Prng.fromNumber(index * CLIENTS + client);
      for (; isRunning; await sleep(prng.below(MAX_PAUSE_MS))) await cluster.step(client, prng);
    }),
  );
  await Promise.all(clusters.map((cluster) => injectFaults(deployment, cluster))).finally(() => {
    isRunning = false;
    return Promise.all(clients);
  });

  const topicIds: unknown[] = [];
  for (const cluster of clusters) {
    const { name } = cluster;
    const { violations, log } = await cluster.check();
    expect.soft(violations, name).toEqual([]);
    expect.soft(new Set(JSON.stringify(log).match(/tenant\d+/g))).toEqual(new Set([name]));
    expect.soft(ofType(log, "LEADER_CHANGE").length, name).toBeGreaterThan(2 * ROUNDS);
    topicIds.push(...ofType(log, "TOPIC_RECORD").map(({ data }) => data.topicId));
  }
  expect(new Set(topicIds).size).toBe(topicIds.length);
  const failures = ["controller-aborted", "request-failed"];
  expect(deployment.lines.filter(({ event = "" }) => failures.includes(event))).toEqual([]);
});

async function injectFaults({ owner }: Deployment, cluster: LoadedCluster): Promise<void> {
  const { name, writes, client } = cluster;
  await writes.next(WRITES);
  for (let round = 1; round <= ROUNDS; round++) {
    const next = ((await retry(() => client.quorum.get())).value.leader_id % 3) + 1;
    await retry(() => client.quorum.transferLeadership(next));
    await writes.next(WRITES);
    // Other properties abort all three controllers without a warning.
    const properties = { "num.partitions": String(round) };
    await retry(() => owner.registry.update(name, { properties }));
    await writes.next(WRITES);
  }
}

function ofType(log: readonly LogRecord[], wanted: string): LogRecord[] {
  return log.filter(({ type }) => type === wanted);
}

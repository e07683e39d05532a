/**
 * Long work on the hosted clock. A busy machine can cause an election too, so only
 * QUORATE_CHECK_TIMING=1 forbids one.
 */

import { test } from "vitest";
import { untilPreferredLeads } from "../support/preferred-leader.ts";
import { hostedCluster } from "./hosted-cluster.ts";

test.for([3, 1])(
  "45,000 partitions are created, verified, fenced and written to a snapshot by %i controllers",
  async (controllerCount, context) => {
    const { expect, annotate } = context;
    const cluster = await hostedCluster(context, { controllerCount });
    const { client } = cluster;
    const [silence] = await Promise.all([101, 102, 103].map(cluster.runHttpBroker));
    const readEpoch = async () => (await client.quorum.get()).value.leader_epoch;
    await untilPreferredLeads(client);
    const firstEpoch = await readEpoch();
    await cluster.createTopics(15, 3000);
    const { voters } = (await client.quorum.verify()).value;
    expect(voters.map(({ state }) => state)).toEqual(Array(controllerCount).fill("equal"));
    silence?.();
    await expect.poll(() => cluster.isFenced(101), { timeout: 300_000 }).toBe(true);
    await client.snapshots.create();
    expect((await client.cluster.counts()).value).toMatchObject({
      partitions: 45_000,
      under_replicated_partitions: 45_000,
    });
    expect((await cluster.takeUsage()).timersAtOneTime).toBeLessThan(20);
    const elections = (await readEpoch()) - firstEpoch;
    await annotate(`${elections} elections`);
    if (process.env.QUORATE_CHECK_TIMING !== "1") return;
    expect([elections, cluster.events("clock-skewed")]).toEqual([0, []]);
  },
);

/**
 * What clients see of the metadata of `useEveryFeature`, whichever build has written it and
 * whichever serves it.
 */

import { expect } from "vitest";
import type { QuorateClient } from "../../../client/quorate-client.ts";

/** Leaves out the operation, and what expires within hours. */
export async function expectFeatures(client: QuorateClient): Promise<void> {
  await expect(client.topics.delete("prod.orders")).rejects.toThrow(/policy.*production/i);
  await expect(
    client.topics.addPartitions("prod.orders", { partitions_count: 51 }),
  ).rejects.toThrow(/policy.*production/i);
  expect((await client.partitions.get("emptied", 0)).value).toMatchObject({
    leader_id: -1,
    disk_problems: [{ broker_id: 204, problem: "emptied" }],
  });
  expect((await client.brokers.get(203)).value).toMatchObject({
    maintenance: { state: "draining", holder: "patching" },
    failed_log_dirs: [expect.any(String)],
  });
  const configs = await Promise.all([
    client.topicConfigs.get("prod.orders", "retention.ms"),
    client.clusterConfigs.get("log.retention.ms"),
    client.brokerConfigs.get(201, "log.retention.ms"),
    client.groupConfigs.get("billing", "consumer.session.timeout.ms"),
    client.clientMetricsConfigs.get("producers", "interval.ms"),
  ]);
  expect(configs.map(({ value }) => value.value).join()).toBe(
    "86400000,604800000,1209600000,46000,1000",
  );
  const ofAlice = expect.objectContaining({ principal: "User:alice" });
  expect(await client.acls.search().all()).toEqual([ofAlice]);
  expect(await client.accessTokens.list().all()).toContainEqual(ofAlice);
  expect(await client.scramUsers.list().all()).toMatchObject([{ user_name: "alice" }]);
  expect(await client.quotas.list().all()).toMatchObject([{ entity: { user: "alice" } }]);
}

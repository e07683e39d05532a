// The demo's brokers, topics and first changes, modelled on a small online shop.

import type { KafkaPartition, QuorateClient } from "../../../client/quorate-client.ts";

/** The rack of each broker. */
export const DEMO_RACKS: ReadonlyMap<number, string> = new Map([
  [11, "zone-a"],
  [12, "zone-b"],
  [13, "zone-c"],
  [14, "zone-a"],
  [15, "zone-b"],
  [16, "zone-c"],
]);

/** The brokers that join only after `quorate demo add`. */
export const SPARE_BROKER_IDS: readonly number[] = [14, 15, 16];

/** Lets a topic with two replicas accept writes while one of its brokers restarts. */
const ONE_IN_SYNC = { "min.insync.replicas": "1" };

const TOPICS = [
  { name: "orders", partitions: 6, replicas: 3, configs: { "min.insync.replicas": "2" } },
  { name: "payments", partitions: 3, replicas: 3, configs: { "min.insync.replicas": "2" } },
  { name: "inventory", partitions: 3, replicas: 3, configs: { "cleanup.policy": "compact" } },
  {
    name: "page-views",
    partitions: 6,
    replicas: 2,
    configs: { "retention.ms": "86400000", ...ONE_IN_SYNC },
  },
  { name: "shipments", partitions: 3, replicas: 2, configs: ONE_IN_SYNC },
];

/**
 * Creates the topics, with fixed replicas: broker 12 leads orders/3. `alterIsr` sends an ISR as the
 * leader would.
 */
export async function createDemoMetadata(
  client: QuorateClient,
  alterIsr: (partition: KafkaPartition) => Promise<void>,
): Promise<void> {
  for (const { name, partitions, replicas, configs } of TOPICS) {
    const replicasOf = (partition: number) =>
      Array.from({ length: replicas }, (_, index) => 11 + ((partition + index + 1) % 3));
    await client.topics.create({
      topic_name: name,
      replicas_assignments: Object.fromEntries(
        Array.from({ length: partitions }, (_, index) => [index, replicasOf(index)]),
      ),
      configs: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
    });
  }
  await client.quotas.alter({
    entity: { "client-id": "web-tracker" },
    quotas: [{ name: "producer_byte_rate", value: 1_048_576 }],
  });
  await client.topicConfigs.alterMany({
    data: [{ topic_name: "orders", configs: [{ name: "retention.ms", value: "2592000000" }] }],
  });
  await client.reassignments.start("shipments", 1, [13, 12]);
  await alterIsr({ ...(await client.partitions.get("orders", 3)).value, isr: [12, 13] });
}

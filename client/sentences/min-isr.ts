/**
 * What partitions under min ISR mean for clients, and why they lack replicas, for `quorate status`,
 * `quorate doctor` and the console.
 */

import type { KafkaBroker, KafkaClusterCounts, KafkaPartition } from "../generated/types.ts";
import type { QuorateClient } from "../quorate-client.ts";
import { counted, grouped, idList } from "./words.ts";

export type StalledPartition = Pick<
  KafkaPartition,
  "topic_name" | "replica_ids" | "isr" | "adding_replicas" | "disk_problems"
>;

type Broker = Pick<
  KafkaBroker,
  "broker_id" | "is_fenced" | "is_silent" | "is_in_controlled_shutdown"
>;

type ReadOptions = Parameters<QuorateClient["partitions"]["listByState"]>[1];

/** A failure can affect every partition, but a few hundred are enough to find its causes. */
const SAMPLE_SIZE = 250;
const MAX_NAMES = 4;

/** Coordinators write to these topics with acks=all, whatever their clients have chosen. */
const DEPENDENTS: readonly (readonly [topic: string, clients: string])[] = [
  ["__consumer_offsets", "Consumer groups"],
  ["__transaction_state", "Transactions"],
  ["__share_group_state", "Share groups"],
];

/** Why a replica is not in the ISR. Each `state` completes "broker 12, which is ...". */
const CAUSES = {
  unregistered: {
    state: "not registered",
    remedy:
      "Restart an unregistered broker, or replace it with `quorate broker decommission <id>`.",
  },
  // A fenced broker may be running, for example while it starts or has no network.
  absent: {
    state: "down or cut off from the controllers",
    remedy: "Run `quorate broker describe <id>` to see why a broker is missing.",
  },
  stopping: { state: "shutting down", remedy: "Restart a broker once its shutdown has ended." },
  disk: {
    state: "affected by a disk problem",
    remedy: "Run `quorate broker describe <id>` for the remedy for a disk.",
  },
  copying: {
    state: "still copying new replicas",
    remedy: "Follow the copy with `quorate reassignment list`.",
  },
  behind: {
    state: "running but not in sync",
    remedy: "If a running broker does not catch up, its log says why.",
  },
} as const;

type Cause = keyof typeof CAUSES;

/** The first partitions under min ISR that the caller may describe. */
export async function readStalledPartitions(
  client: QuorateClient,
  counts: Pick<KafkaClusterCounts, "under_min_isr_partitions">,
  options: ReadOptions = {},
): Promise<readonly StalledPartition[]> {
  if (!counts.under_min_isr_partitions) return [];
  const list = client.partitions.listByState("under_min_isr", {
    ...options,
    pageSize: SAMPLE_SIZE,
  });
  return (await list.first()).value.data;
}

/** Explains `count` partitions under min ISR. `sample` may contain all, some or none of them. */
export function underMinIsrText(
  count: number,
  sample: readonly StalledPartition[],
  brokers: readonly Broker[] | undefined,
): { readonly summary: string; readonly remedies: readonly string[] } {
  const causes = brokers === undefined ? [] : causesOf(sample, brokers);
  const waits = causes.map(([cause, ids]) => {
    const names = firstNames(ids);
    const subject = ids.length === 1 ? `broker ${names}, which is` : `brokers ${names}, which are`;
    return `${subject} ${CAUSES[cause].state}`;
  });
  const summary = [
    `${counted(count, "partition is", "partitions are")} under min ISR, so acks=all fails, and consumers cannot read new acks=1 messages.`,
    ...dependentSentences(count, sample),
    ...(waits.length === 0
      ? []
      : [`${count === 1 ? "It waits" : "They wait"} for ${waits.join(", and for ")}.`]),
  ];
  // These lack only one replica, so they would be writable if they had one to spare.
  const tight = sample.filter(({ replica_ids, isr }) => isr.length === replica_ids.length - 1);
  const remedies = causes.map(([cause]): string => CAUSES[cause].remedy);
  if (tight.length > 0) {
    const names = [...new Set(tight.map((one) => one.topic_name))].sort();
    const value = Math.min(...tight.map(({ isr }) => isr.length));
    summary.push(`min.insync.replicas requires every replica of ${firstNames(names)}.`);
    remedies.push(
      `To continue with fewer copies of each message, run \`quorate config set min.insync.replicas=${value} --topic <topic>\`.`,
    );
  }
  return { summary: summary.join(" "), remedies };
}

function firstNames(names: readonly (string | number)[]): string {
  const rest = names.length - MAX_NAMES;
  return idList(names.slice(0, MAX_NAMES)) + (rest > 0 ? ` and ${grouped(rest)} more` : "");
}

function dependentSentences(count: number, sample: readonly StalledPartition[]): string[] {
  return DEPENDENTS.flatMap(([topic, clients], index) => {
    if (sample.some((one) => one.topic_name === topic))
      return `${clients} stop too, because ${topic} is affected.`;
    // Nearly every cluster has consumer groups, so warn about them unless we can rule that out.
    return index === 0 && sample.length < count
      ? `${clients} stop too if ${topic} is affected.`
      : [];
  });
}

/** The brokers that the ISRs lack, by cause, in the order of `CAUSES`. */
function causesOf(
  sample: readonly StalledPartition[],
  brokers: readonly Broker[],
): (readonly [Cause, number[]])[] {
  const byId = new Map(brokers.map((broker) => [broker.broker_id, broker]));
  const missing = sample.flatMap((partition) =>
    partition.replica_ids
      .filter((id) => !partition.isr.includes(id))
      .map((id) => ({ id, cause: causeOf(partition, byId.get(id)) })),
  );
  return (Object.keys(CAUSES) as Cause[]).flatMap((cause) => {
    const ids = new Set(missing.filter((one) => one.cause === cause).map(({ id }) => id));
    return ids.size === 0 ? [] : [[cause, [...ids].sort((a, b) => a - b)] as const];
  });
}

function causeOf(partition: StalledPartition, broker: Broker | undefined): Cause {
  if (broker === undefined) return "unregistered";
  if (broker.is_fenced || broker.is_silent) return "absent";
  if (broker.is_in_controlled_shutdown) return "stopping";
  const { broker_id: id } = broker;
  if (partition.disk_problems?.some((one) => one.broker_id === id)) return "disk";
  return partition.adding_replicas.includes(id) ? "copying" : "behind";
}

// Says what `quorate broker maintenance` waits for.

import type { KafkaBroker, QuorateClient } from "../../client/quorate-client.ts";
import { brokerDiskSentences, replicaDiskSentences } from "../../client/sentences/disks.ts";
import { brokerList, brokerState } from "../../client/sentences/words.ts";
import { listedWithoutCount } from "../../src/base/name-list.ts";

const MAX_NAMED_TOPICS = 3;
const FORCE = "To end the maintenance anyway, add --force.";

/** Explains why a broker is still `draining`. */
export async function drainingReason(client: QuorateClient, id: number): Promise<string> {
  const all = await client.brokers.list({ includeHeartbeatAge: true }).all();
  const active = all.filter((one) => !one.is_fenced && !one.is_in_controlled_shutdown);
  const offsetOf = (broker: KafkaBroker) => broker.metadata_offset ?? -1;
  const lowest = Math.min(...active.map(offsetOf));
  const ids = active.filter((one) => offsetOf(one) === lowest).map((one) => one.broker_id);
  return `Broker ${id} is reserved, but not all brokers know the new leaders yet. Furthest behind: ${brokerList(ids)}.`;
}

/**
 * Explains why a broker is still `recovering`. It is polled, so it reads only one page of
 * partitions.
 */
export async function recoveringReason(
  client: QuorateClient,
  broker: KafkaBroker,
): Promise<string> {
  const id = broker.broker_id;
  const state = brokerState(broker);
  if (state !== "in maintenance") return `Broker ${id} is ${state}. Start it again. ${FORCE}`;
  const { data } = (await client.partitions.listByState("under_replicated").first()).value;
  const lagging = data.filter(
    ({ replica_ids, isr, adding_replicas, leader_id }) =>
      leader_id >= 0 && replica_ids.includes(id) && ![...isr, ...adding_replicas].includes(id),
  );
  const topics = [...new Set(lagging.map((one) => one.topic_name))];
  const wait =
    topics.length === 0
      ? `Broker ${id} has not yet sent a new heartbeat, or is not in all its ISRs.`
      : `Broker ${id} is not in sync in ${listedWithoutCount(topics, MAX_NAMED_TOPICS)}.`;
  const problems = lagging
    .flatMap((one) => one.disk_problems ?? [])
    .filter((one) => one.broker_id === id && one.problem !== "emptied");
  const disks = broker.failed_log_dirs
    ? brokerDiskSentences(broker, undefined)
    : replicaDiskSentences({ disk_problems: problems.slice(0, 1) });
  return [wait, ...disks, ...(disks.length > 0 ? [FORCE] : [])].join(" ");
}

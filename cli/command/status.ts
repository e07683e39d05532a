// `quorate status` and `quorate topics`: the state of a cluster for an operator.

import type { KafkaBroker, KafkaQuorum, QuorumReplica } from "../../src/client/generated/types.ts";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import { emptyVoters, metricByController } from "./controllers.ts";
import { printable, tableLines } from "./table.ts";

const OFFLINE = "kafka_controller_kafkacontroller_offlinepartitionscount";

/** The leader, the replicas of the metadata log with their lag, the brokers, and the number of offline partitions. */
export async function statusLines(client: QuorateClient): Promise<string[]> {
  const { value: quorum } = await client.quorum.get();
  const [brokers, { value: metrics }] = await Promise.all([
    client.brokers.list().all(),
    client.gateway.metrics(),
  ]);
  const fenced = brokers.filter(({ is_fenced: isFenced }) => isFenced).length;
  return [
    `Cluster             ${quorum.cluster_id}`,
    `Leader              controller ${quorum.leader_id}, epoch ${quorum.leader_epoch}`,
    ...leaderChangeLines(quorum),
    `High watermark      ${quorum.high_watermark}`,
    `Brokers             ${brokers.length}, ${fenced} fenced`,
    `Offline partitions  ${offlinePartitions(metrics) ?? "unknown"}`,
    "",
    ...controllerLines(quorum),
    ...emptyVoters(quorum, metrics).map(
      (id) => `Controller ${id} has lost its storage. Run \`quorate format-empty\`.`,
    ),
    "",
    ...brokerLines(brokers),
  ];
}

/** When and why the leader became the leader, as it has seen that itself. */
function leaderChangeLines({ last_leader_change: change }: KafkaQuorum): string[] {
  if (change === null) return [];
  return [`Leader since        ${new Date(change.timestamp_ms).toISOString()}, ${change.cause}`];
}

function controllerLines({ voters, observers }: KafkaQuorum): string[] {
  const newest = Math.max(...voters.map((voter) => voter.last_caught_up_timestamp_ms));
  const row = (replica: QuorumReplica, role: string) => [
    replica.replica_id,
    role,
    replica.log_end_offset < 0 ? "unknown" : replica.log_end_offset,
    replica.lag,
    caughtUpText(replica, newest),
  ];
  return tableLines(
    ["REPLICA", "ROLE", "LOG END", "LAG", "CAUGHT UP"],
    [
      ...voters.map((voter) => row(voter, voter.is_leader ? "leader" : "voter")),
      ...observers.map((observer) => row(observer, "observer")),
    ],
  );
}

/** Relative to the newest time that the leader reports: the clock of this machine may differ. */
function caughtUpText(
  { last_caught_up_timestamp_ms: atMs }: QuorumReplica,
  newestMs: number,
): string {
  if (atMs < 0) return "never";
  const seconds = Math.round((newestMs - atMs) / 1000);
  return seconds <= 0 ? "now" : `${seconds} s ago`;
}

function brokerLines(brokers: readonly KafkaBroker[]): string[] {
  if (brokers.length === 0) return ["No brokers registered."];
  return tableLines(
    ["BROKER", "STATE", "ADDRESS", "RACK", "EPOCH"],
    brokers.map((broker) => [
      broker.broker_id,
      stateOf(broker),
      broker.host === null ? "-" : `${broker.host}:${broker.port}`,
      broker.rack ?? "-",
      broker.broker_epoch,
    ]),
  );
}

function stateOf(broker: KafkaBroker): string {
  if (broker.is_fenced) return "fenced";
  return broker.is_in_controlled_shutdown ? "shutting down" : "active";
}

/** The highest count that a controller reports in its metrics; null when none reports it. */
function offlinePartitions(metrics: string): number | null {
  const counts = [...metricByController(metrics, OFFLINE).values()];
  return counts.length === 0 ? null : Math.max(...counts);
}

/** The topics in name order. */
export async function topicLines(client: QuorateClient): Promise<string[]> {
  const topics = await client.topics.list().all();
  if (topics.length === 0) return ["No topics, or none that you may describe."];
  return tableLines(
    ["TOPIC", "PARTITIONS", "REPLICAS", "ID"],
    topics.map((topic) => [
      printable(topic.topic_name),
      topic.partitions_count,
      topic.replication_factor,
      topic.topic_id ?? "-",
    ]),
  );
}

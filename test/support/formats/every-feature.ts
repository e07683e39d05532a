/**
 * A cluster that stores every kind of metadata. Only the API is used, so its controllers can be of
 * any build.
 */

import type { QuorateClient } from "../../../client/quorate-client.ts";
import { present } from "../../../src/base/assert.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { randomKafkaId } from "../../harness/kafka/kafka-id.ts";
import type { Quorate } from "../../harness/quorate.ts";
import { createTokenForAlice } from "../every-record.ts";

const WAIT_MS = 60_000;
const CENTURY_MS = String(100 * 365 * 86_400_000);

/**
 * The brokers send no periodic heartbeats, and the delegation token must stay valid in a fixture.
 */
export const FEATURE_PROPERTIES = {
  "broker.session.timeout.ms": "900000",
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": "User:ANONYMOUS",
  "delegation.token.secret.key": "test",
  "delegation.token.max.lifetime.ms": CENTURY_MS,
  "delegation.token.expiry.time.ms": CENTURY_MS,
};

export const FEATURE_TOPICS = ["emptied", "moving", "prod.exempt", "prod.orders"];

/**
 * Afterwards an operation moves the two partitions of "moving" from broker 201 to 202, one at a
 * time.
 */
export async function useEveryFeature(quorate: Quorate): Promise<void> {
  const client = quorate.client(undefined, fetchFromAnyBuild);
  for (const id of [201, 202, 204, 205]) await join(client, id, [randomKafkaId()]);
  const failed = randomKafkaId();
  await join(client, 203, [randomKafkaId(), failed]);
  await heartbeat(client, 203, { offline_log_dirs: [failed] });
  await client.brokers.enableMaintenance(203, { holder: "patching" });
  await client.brokers.allocateProducerIds(201, await epochOf(client, 201));
  await setConfigs(client);
  await addCredentials(quorate);
  await addPolicy(client);
  await emptyReplica(client);
  await client.topics.create({
    topic_name: "moving",
    replicas_assignments: { 0: [201], 1: [201] },
  });
  await client.operations.start({
    goal: "assignments",
    assignments: [0, 1].map((id) => ({ topic_name: "moving", partition_id: id, replicas: [202] })),
    max_moves_per_broker: 1,
    rate_bytes_per_second: 1_000_000,
  });
  await runningMove(client);
}

/** The first builds refuse a key for the changes that Kafka does not have. */
async function fetchFromAnyBuild(url: string, init: RequestInit): Promise<Response> {
  const response = await fetch(url, init);
  if (!(await response.clone().text()).includes("Idempotency-Key is not supported"))
    return response;
  const headers = new Headers(init.headers);
  headers.delete("Idempotency-Key");
  return fetch(url, { ...init, headers });
}

/** Always has the same idempotency key, so a repetition gets the stored response. */
export async function createOrders(client: QuorateClient) {
  const topic = {
    topic_name: "prod.orders",
    replicas_assignments: { 0: [201, 202] },
    configs: [{ name: "retention.ms", value: "86400000" }],
  };
  return (await client.topics.create(topic, { idempotencyKey: "create-orders" })).value;
}

/** Reports, as the leader does, that the new replica of the running move has caught up. */
export async function finishMove(client: QuorateClient): Promise<void> {
  const { partition_id, leader_epoch, partition_epoch } = await runningMove(client);
  const topic_id = String((await client.topics.get("moving")).value.topic_id);
  const isr = [{ broker_id: 201 }, { broker_id: 202 }];
  await client.brokers.changeIsrs(201, {
    broker_epoch: await epochOf(client, 201),
    partitions: [{ topic_id, partition_id, leader_epoch, partition_epoch, isr }],
  });
}

async function runningMove(client: QuorateClient) {
  const find = async () =>
    (await client.partitions.list("moving").all()).find((one) => one.adding_replicas.length > 0);
  await waitUntil("a partition moves", WAIT_MS, async () => (await find()) !== undefined);
  return present(await find(), "only the leader ends a move");
}

async function setConfigs(client: QuorateClient): Promise<void> {
  await client.clusterConfigs.set("log.retention.ms", "604800000");
  await client.brokerConfigs.set(201, "log.retention.ms", "1209600000");
  await client.groupConfigs.set("billing", "consumer.session.timeout.ms", "46000");
  await client.clientMetricsConfigs.set("producers", "interval.ms", "1000");
  await client.quotas.alter({
    entity: { user: "alice" },
    quotas: [{ name: "producer_byte_rate", value: 1024 }],
  });
}

async function addCredentials(quorate: Quorate): Promise<void> {
  const client = quorate.client();
  await client.scramUsers.set("alice", "SCRAM-SHA-256", { password: "test" });
  await client.acls.create({
    resource_type: "TOPIC",
    resource_name: "prod.",
    pattern_type: "PREFIXED",
    principal: "User:alice",
    host: "*",
    operation: "READ",
    permission: "ALLOW",
  });
  const { value } = await client.accessTokens.create({ principal: "User:alice" });
  await client.accessTokens.rotate(value.token_id, { overlap_seconds: 60 });
  const connection = await quorate.connect();
  await createTokenForAlice(connection);
  connection.close();
}

async function addPolicy(client: QuorateClient): Promise<void> {
  await createOrders(client);
  await client.topics.create({ topic_name: "prod.exempt", replicas_assignments: { 0: [201] } });
  await client.policies.set("production", {
    pattern_type: "PREFIXED",
    pattern: "prod.",
    action: "block",
    deletion_protection: true,
    partitions: { max: 50 },
    configs: [{ name: "cleanup.policy", allowed: ["delete"] }],
  });
  await client.topics.unprotect("prod.exempt");
}

/**
 * The last leader of "emptied", broker 204, returns with a new disk while the survivor 205 is down.
 */
async function emptyReplica(client: QuorateClient): Promise<void> {
  const { value } = await client.topics.create({
    topic_name: "emptied",
    replicas_assignments: { 0: [204, 205] },
  });
  for (const id of [205, 204]) await heartbeat(client, id, { want_fence: true });
  // Otherwise the broker could not register before its session has expired.
  await client.brokers.unregister(204);
  const directory = randomKafkaId();
  await join(client, 204, [directory]);
  await client.brokers.assignDirectories(204, {
    broker_epoch: await epochOf(client, 204),
    partitions: [{ topic_id: String(value.topic_id), partition_id: 0, directory_id: directory }],
  });
}

async function join(client: QuorateClient, id: number, directories: string[]): Promise<void> {
  const listeners = [{ name: "PLAINTEXT", host: "127.0.0.1", port: id }];
  await client.brokers.register({ broker_id: id, listeners, log_dirs: directories });
  await heartbeat(client, id, {});
}

async function heartbeat(client: QuorateClient, id: number, fields: object): Promise<void> {
  const epoch = await epochOf(client, id);
  await client.brokers.heartbeat(id, {
    broker_epoch: epoch,
    current_metadata_offset: epoch,
    ...fields,
  });
}

async function epochOf(client: QuorateClient, id: number): Promise<number> {
  return (await client.brokers.get(id)).value.broker_epoch;
}

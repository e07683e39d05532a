/** The episodes in which a wrong decision would lose messages, or block a producer. */

import type { ApiRequest } from "../../../src/controller/node/call-table.ts";
import type { PartitionAt } from "../../../src/state/model/metadata-view.ts";
import { type Broker, PORTS } from "../clients/broker.ts";
import { canLead, hasDirectory } from "../clients/broker-views.ts";
import { SERIAL_CONFIG } from "../invariant/clients/topics-as-requested.ts";
import { UNKNOWN_DIRS } from "../messages/broker-disks.ts";
import type { World } from "../world/world.ts";
import {
  EARLY_MS,
  epochOfLeader,
  FAILOVER_MS,
  partitionsOf,
  pass,
  SESSION_END_MS,
  viewOf,
} from "./episode-steps.ts";

const CLIENT_ID = 6600;
const SESSION_MS = 9000;
/** Heartbeats that are sent so far apart arrive in that order. */
const IN_ORDER_MS = 300;
const STEP_MS = 50;
const UNCLEAN_TOPIC = "episodes-unclean";
const TOPIC_CONFIGS = {
  "episodes-safe": { "min.insync.replicas": "2", "unclean.leader.election.enable": "false" },
  [UNCLEAN_TOPIC]: { "min.insync.replicas": "1", "unclean.leader.election.enable": "true" },
};

/** Creates topics in which each broker leads one partition, and follows two. */
export function createTopics(world: World): void {
  const ids = world.brokers.map(({ id }) => id);
  const assignments = ids.map((_, partitionIndex) => ({
    partitionIndex,
    brokerIds: [...ids, ...ids].slice(partitionIndex, partitionIndex + 3),
  }));
  const topics = Object.entries(TOPIC_CONFIGS).map(([name, own]) => {
    const serial = world.nextSerial();
    world.checker.attempt(serial, ids.length);
    const configs = Object.entries({ ...own, [SERIAL_CONFIG]: String(serial) }).map(
      ([name, value]) => ({ name, value }),
    );
    return { name, numPartitions: -1, replicationFactor: -1, assignments, configs };
  });
  write(world, "createTopics", { topics, timeoutMs: EARLY_MS });
}

function write(world: World, api: string, body: object): void {
  const request = { kind: "write", sender: null, api, body } as ApiRequest;
  world.gateway.call(CLIENT_ID, world.leader?.id ?? 1, request, () => {});
}

/** Each leader gets one message for each of its partitions, and then no more. */
export function produceOnce(world: World, isWanted = (_: PartitionAt) => true): void {
  for (const { replication } of world.brokers) replication.produce(isWanted);
}

/** The producers that wait for the broker must continue when it is fenced. */
export function freezeOne(world: World, broker: Broker): void {
  broker.silence(SESSION_END_MS);
  produceOnce(world);
  pass(world, SESSION_END_MS);
}

export function unregisterFrozen(world: World, broker: Broker): void {
  world.checker.registrationEvent(broker.id, "unregistration-requested");
  write(world, "unregisterBroker", { brokerId: broker.id });
  freezeOne(world, broker);
}

/** The broker stays unfenced, but its replicas in the failed directory no longer fetch. */
export function failDirectory(world: World, broker: Broker): void {
  broker.duties.reportDirectories();
  pass(world, EARLY_MS);
  broker.duties.failedDirs = broker.disks.directories.slice(0, 1);
  produceOnce(world);
  pass(world, 2 * EARLY_MS);
  broker.crash(false);
  broker.start();
  pass(world, SESSION_END_MS);
}

/**
 * The broker is the last in-sync replica of the partitions that it leads. It might be alive, so no
 * other replica may take them over until its session would have expired.
 */
export function crashLastInSync(world: World, broker: Broker, failsOver = false): void {
  const { id } = broker;
  broker.duties.shrinkIsrs();
  pass(world, EARLY_MS);
  // A replica in a failed directory could not lead even if the broker were alive.
  const alone = partitionsOf(world, broker).filter(
    ({ partition }) => `${partition.isr}` === `${id}` && hasDirectory(viewOf(world), partition, id),
  );
  const current = (): PartitionAt[] =>
    alone.map((at) => ({
      ...at,
      partition: viewOf(world).partition(at.topicId, at.partitionIndex) ?? at.partition,
    }));
  broker.crash(false);
  produceOnce(world);
  pass(world, EARLY_MS);
  const isFenced = viewOf(world).broker(id)?.fenced === true;
  if (!isFenced && !world.listenerHosts.hasFailedRoutinely(world.leader?.id ?? -1, id))
    world.stop("crash-is-detected", `broker ${id} is in service ${EARLY_MS} ms after its crash`);
  if (failsOver) restartController(world);
  const sessionEndMs = broker.lastHeartbeatMs + SESSION_MS - STEP_MS;
  pass(world, failsOver ? FAILOVER_MS : sessionEndMs - world.scheduler.nowMs);
  const epoch = epochOfLeader(world);
  if (current().some(({ partition }) => ![id, -1].includes(partition.leader)))
    world.stop("last-replica-awaited", `a partition of broker ${id} has a new leader too early`);
  pass(world, failsOver ? SESSION_END_MS : EARLY_MS);
  if (epochOfLeader(world) !== epoch) pass(world, SESSION_END_MS);
  if (current().some((at) => at.partition.leader < 0 && hasCandidate(world, at)))
    world.stop("wait-for-replica-ends", `a partition still waits for broker ${id}`);
  if (isFenced && current().some(({ partition }) => partition.leader >= 0))
    world.coverage.count("fencing: wait for the last replica ends");
  broker.start();
}

export function crashLastInSyncAndController(world: World, broker: Broker): void {
  crashLastInSync(world, broker, true);
}

/** Other topics can have emptied replicas, which are not elected. */
function hasCandidate(world: World, { topicId, partition }: PartitionAt): boolean {
  const view = viewOf(world);
  const name = view.topicById(topicId)?.name ?? "";
  const candidates = name === UNCLEAN_TOPIC ? partition.replicas : partition.elr;
  return name in TOPIC_CONFIGS && candidates.some((id) => canLead(view, partition, id));
}

/**
 * All brokers but one lose their power and their last messages. The survivor loses its link
 * after its next heartbeat, and the controller restarts during the hold. The survivor returns last,
 * but Apache would have fenced it last too, so `messages-kept` excuses no loss.
 */
export function losePowerBeforeLink(world: World, survivor: Broker): void {
  const others = world.brokers.filter((broker) => broker !== survivor);
  const epoch = epochOfLeader(world);
  for (const { disks } of others) disks.flush();
  // The survivor cannot be elected while its replica is assigned to a directory that it has lost.
  const mayLead = ({ partition: { isr, replicas, directories } }: PartitionAt) =>
    isr.includes(survivor.id) &&
    [...UNKNOWN_DIRS, ...survivor.disks.directories].includes(
      directories[replicas.indexOf(survivor.id)]!,
    );
  produceOnce(world, mayLead);
  for (const broker of others) {
    for (const port of Object.values(PORTS)) broker.intercepted.set(port, "failed");
    broker.losePower();
  }
  const laterMs = world.scheduler.nowMs + IN_ORDER_MS;
  for (let ms = 0; ms < SESSION_MS && survivor.lastHeartbeatMs < laterMs; ms += STEP_MS)
    pass(world, STEP_MS);
  survivor.silence(2 * SESSION_END_MS + FAILOVER_MS + EARLY_MS);
  pass(world, SESSION_END_MS);
  // Apache forgets the order too, if its controller changes before the sessions expire.
  if (epochOfLeader(world) !== epoch) for (const { disks } of others) disks.flush();
  restartController(world);
  pass(world, FAILOVER_MS);
  for (const broker of others) {
    broker.intercepted.clear();
    broker.start();
  }
  pass(world, SESSION_END_MS + EARLY_MS);
}

function restartController({ leader }: World): void {
  leader?.crash("crashes in an episode");
  leader?.restartAfter(STEP_MS);
}

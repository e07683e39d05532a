// `quorate status`: the state of a cluster for an operator.

import type {
  KafkaBroker,
  KafkaClusterCounts,
  KafkaQuorum,
  KafkaQuorumMemberList,
  QuorumReplica,
} from "../../client/generated/types.ts";
import { QuorateError } from "../../client/http/quorate-error.ts";
import {
  type FailedRead,
  MEMBERS_SUBJECT,
  noteFailure,
  outageOf,
  unlessUnavailable,
} from "../../client/http/unavailable.ts";
import { isClusterLost } from "../../client/http/verdict.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { backupAgeOf } from "../../client/sentences/backups.ts";
import { brokerStateWithDisks } from "../../client/sentences/disks.ts";
import { faultsOfMembers, faultsOfMetrics } from "../../client/sentences/faults.ts";
import { type HealthFacts, judgeHealth, type Verdict } from "../../client/sentences/health.ts";
import { readStalledPartitions } from "../../client/sentences/min-isr.ts";
import { copyText } from "../../client/sentences/read-replica.ts";
import { joiningNodes } from "../../client/sentences/voters.ts";
import { printable, tableLines } from "../../host/output/table.ts";
import { clusterTimeMs } from "../command/cluster-clock.ts";
import { type Moment, resolveMoment, timeText } from "../command/moment.ts";
import { listOutput, type Output } from "../command/output.ts";

/** As in `quorate doctor`, 2 means a warning, 3 a critical finding, and 4 something unchecked. */
export const EXIT_STATUS: Readonly<Record<Verdict, number>> = {
  healthy: 0,
  degraded: 2,
  critical: 3,
  unavailable: 3,
  unknown: 4,
};

export interface Status {
  readonly health: Verdict;
  readonly problems: readonly string[];
  /** The responses of the HTTP API that were available. */
  readonly responses?: object;
  readonly lines: readonly string[];
}

const NO_VOTERS =
  "No active controller. This controller knows no voters, and has found no leader at controller.quorum.bootstrap.servers. If the quorum is static, set controller.quorum.voters on every controller, and restart them.";

const AFTER_503 =
  "The gateway responds with 503. If that began with a deployment, roll it back: see docs/operating/updating.md#roll-back.";

export function statusOutput({ health, problems, responses, lines }: Status): Output {
  return { value: { health, problems, ...responses }, lines };
}

/**
 * The leader, the counts, the replicas of the metadata log with their lag, the brokers, and at the
 * end the problems.
 */
export function readStatus(client: QuorateClient): Promise<Status> {
  return readStoredCluster(client).catch((error: unknown) => {
    if (!isClusterLost(error)) throw error;
    const outage = `No active controller. ${printable(error.message)}`;
    return { ...judged({ outage }), lines: [outage] };
  });
}

async function readStoredCluster(client: QuorateClient): Promise<Status> {
  const failedReads: FailedRead[] = [];
  const onFailure = (subject: string) => noteFailure(failedReads, subject);
  const first = await listMembers(client).catch((error: unknown) => {
    // If the gateway does not respond at all, do not wait for the other reads too.
    if (error instanceof QuorateError && error.status === null) throw error;
    return onFailure(MEMBERS_SUBJECT)(error);
  });
  if (first === null) return statusWithoutMembers(client);
  if (first && !canHaveLeader(first)) return statusWithoutLeader(first);
  const [described, brokers, counts] = await Promise.all([
    unlessUnavailable(client.quorum.get()).catch(onFailure("the lag of the controllers")),
    client.brokers.list({ includeHeartbeatAge: true }).all().catch(onFailure("the brokers")),
    client.cluster.counts().then(({ value }) => value, onFailure("the partitions")),
  ]);
  if (!first && !described) throw failedReads[0]?.error;
  // Ask again if anything is missing, because a busy or starting read replica can miss a single
  // deadline.
  const isIncomplete = first && (!described || first.data.some(({ state }) => state === null));
  const members = (isIncomplete && (await listMembers(client).catch(() => null))) || first;
  if (members && described === null)
    return members.follower
      ? {
          ...judged({ outage: copyText(members.follower) }),
          responses: { members },
          lines: copyLines(members),
        }
      : statusWithoutLeader(members);
  const outage = await outageOf(client.gateway.isReady(), failedReads);
  const stalledPartitions =
    counts &&
    (await readStalledPartitions(client, counts).catch(
      onFailure("why partitions are under min ISR"),
    ));
  const responses = { quorum: described?.value, members, counts, brokers };
  const { health, problems } = judged({
    ...responses,
    stalledPartitions,
    outage,
    failedReads,
    faults: members && faultsOfMembers(members),
    backupAgeMs: backupAgeOf(members, clusterTimeMs()),
  });
  return { health, problems, responses, lines: await statusLines(client, responses, problems) };
}

/** Each response is undefined if its request has failed. */
interface Responses {
  readonly quorum: KafkaQuorum | undefined;
  readonly members: KafkaQuorumMemberList | undefined;
  readonly counts: KafkaClusterCounts | undefined;
  readonly brokers: readonly KafkaBroker[] | undefined;
}

async function statusLines(
  client: QuorateClient,
  { quorum, members, counts, brokers }: Responses,
  problems: readonly string[],
): Promise<string[]> {
  const controllerIds =
    quorum && brokers && (await registeredControllerIds(client, quorum, brokers));
  const unregisteredIds =
    controllerIds && counts ? unregisteredNodeIds(quorum, counts, brokers, controllerIds) : [];
  return [
    ...(quorum ? quorumLines(quorum, members) : []),
    ...(counts ? countLines(counts) : []),
    ...paragraph(quorum ? controllerLines(quorum, controllerIds ?? [], unregisteredIds) : []),
    ...paragraph(brokers ? brokerTable(brokers).lines : []),
    ...paragraph([...problems, ...unregisteredIds.map(unregisteredNodeLine)]),
  ];
}

function quorumLines(quorum: KafkaQuorum, members: KafkaQuorumMemberList | undefined): string[] {
  return [
    `Cluster             ${printable(quorum.cluster_id)}`,
    ...copyLines(members),
    `Leader              controller ${quorum.leader_id}, epoch ${quorum.leader_epoch}`,
    ...leaderChangeLines(quorum),
    ...preferenceLines(quorum),
    `High watermark      ${quorum.high_watermark}`,
  ];
}

function copyLines(members: KafkaQuorumMemberList | undefined): string[] {
  return members?.follower ? [`Read replica        ${copyText(members.follower)}`] : [];
}

function judged(facts: HealthFacts): Pick<Status, "health" | "problems"> {
  const { verdict, findings } = judgeHealth(facts);
  return { health: verdict, problems: findings.map(({ message }) => message) };
}

/** Null if no controller responds. */
export async function listMembers(client: QuorateClient): Promise<KafkaQuorumMemberList | null> {
  return (await unlessUnavailable(client.quorum.listMembers().first()))?.value ?? null;
}

/**
 * Whether a leader is worth waiting for: a majority responds, or a controller says that it leads.
 */
function canHaveLeader({ data, majority }: KafkaQuorumMemberList): boolean {
  const states = data.flatMap(({ state }) => state ?? []);
  return states.length >= majority || states.some(({ role }) => role === "leader");
}

function statusWithoutLeader(members: KafkaQuorumMemberList): Status {
  const { data, majority } = members;
  const responding = data.filter(({ state }) => state !== null).length;
  const rows = data.map(({ controller_id: id, state }) =>
    state === null
      ? [id, "no response", "-", "-"]
      : [id, state.role, state.leader_epoch, state.log_end_offset],
  );
  const outage =
    data.length === 0
      ? NO_VOTERS
      : `No active controller. Responding: ${responding} of ${data.length} controllers. An election needs ${majority}.`;
  const { health, problems } = judged({ outage, members, faults: faultsOfMembers(members) });
  const lines = [
    outage,
    ...paragraph(tableLines(["CONTROLLER", "ROLE", "EPOCH", "LOG END"], rows)),
    ...paragraph(problems.slice(1)),
  ];
  return { health, problems, responses: { members }, lines };
}

async function statusWithoutMembers(client: QuorateClient): Promise<Status> {
  const failedReads: FailedRead[] = [];
  const metrics = await client.gateway.metrics().catch(noteFailure(failedReads, "for faults"));
  const faults = faultsOfMetrics(metrics?.value ?? "");
  const outage =
    "No active controller. Every controller is unreachable, or has not loaded its metadata yet.";
  const { health, problems } = judged({ outage, faults, failedReads });
  return { health, problems, lines: [outage, AFTER_503, ...paragraph(problems.slice(1))] };
}

function paragraph(lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ["", ...lines];
}

/** The status at an earlier offset. */
export async function readPastStatus(client: QuorateClient, moment: Moment): Promise<Output> {
  const { offset: atOffset, text, notes } = await resolveMoment(client, moment);
  const [brokers, { value: counts }, { value: elections }, { value: sets }] = await Promise.all([
    client.brokers.list({ atOffset }).all(),
    client.cluster.counts({ atOffset }),
    client.quorum.listElections({ atOffset, pageSize: 1 }).first(),
    client.quorum.listVoterSets({ atOffset, pageSize: 1 }).first(),
  ]);
  // A static quorum has no voter sets in its log, but its election records list the voters.
  const voterIds = (sets.data[0] ?? elections.data[0])?.voter_ids;
  const lines = [
    `Cluster             ${printable(counts.cluster_id)}`,
    `As of               ${text}`,
    ...elections.data.flatMap(
      ({ leader_id: id, leader_epoch: epoch, timestamp_ms: atMs, cause }) => [
        `Leader              controller ${id}, epoch ${epoch}`,
        `Leader since        ${timeText(atMs)}${cause === undefined ? "" : `, ${cause.reason}`}`,
      ],
    ),
    ...(voterIds ? [`Voters              ${voterIds.join(", ")}; their lag is not recorded`] : []),
    ...countLines(counts),
    "",
    ...brokerTable(brokers).lines,
  ];
  const [election = null] = elections.data;
  const value = { at_offset: atOffset, election, voter_ids: voterIds, counts, brokers };
  return { value, lines, notes };
}

function countLines(counts: KafkaClusterCounts): string[] {
  const { under_min_isr_partitions: under, at_min_isr_partitions: at } = counts;
  const brokers = counts.active_brokers + counts.shutting_down_brokers + counts.fenced_brokers;
  return [
    `Brokers             ${brokers}, ${counts.fenced_brokers} fenced`,
    `Topics              ${counts.topics}`,
    `Partitions          ${counts.partitions}, ${counts.under_replicated_partitions} under-replicated, ${counts.reassigning_partitions} reassigning`,
    `Offline partitions  ${counts.offline_partitions}`,
    ...(under || at ? [`Min ISR             ${under} under, ${at} at`] : []),
  ];
}

/** When and why the current leader took over, according to the leader itself. */
function leaderChangeLines({ last_leader_change: change }: KafkaQuorum): string[] {
  if (change === null) return [];
  return [`Leader since        ${timeText(change.timestamp_ms)}, ${change.cause}`];
}

function preferenceLines(quorum: KafkaQuorum): string[] {
  const { leader_id: leaderId, preferred_leader_id: id = leaderId } = quorum;
  if (id === leaderId) return [];
  const outlook = quorum.is_leader_chosen
    ? `but ${leaderId} was chosen, and leads until the next election`
    : "which takes over once it has been healthy for a while";
  return [`Preferred leader    controller ${id}, ${outlook}`];
}

/**
 * The IDs of registered controllers, for labelling observers. Empty if all observers are brokers,
 * and undefined if they cannot be read.
 */
async function registeredControllerIds(
  client: QuorateClient,
  { observers }: KafkaQuorum,
  brokers: readonly KafkaBroker[],
): Promise<number[] | undefined> {
  const brokerIds = new Set(brokers.map(({ broker_id: id }) => id));
  if (observers.every(({ replica_id: id }) => brokerIds.has(id))) return [];
  const controllers = await client.controllers
    .list()
    .all()
    .catch(() => undefined);
  return controllers?.map(({ controller_id: id }) => id).filter((id) => !brokerIds.has(id));
}

/**
 * The nodes that fetch the metadata without being registered, if partitions lack replicas. A broker
 * that was unregistered while it ran does that. So do read replicas and starting nodes, which is
 * why we say nothing in a healthy cluster.
 */
function unregisteredNodeIds(
  quorum: KafkaQuorum,
  counts: KafkaClusterCounts,
  brokers: readonly KafkaBroker[],
  controllerIds: readonly number[],
): number[] {
  if (counts.offline_partitions + counts.under_replicated_partitions === 0) return [];
  const brokerIds = brokers.map(({ broker_id: id }) => id);
  return joiningNodes(quorum, { brokerIds, controllerIds })
    .map(({ replica }) => replica.replica_id)
    .filter((id) => !controllerIds.includes(id));
}

function unregisteredNodeLine(id: number): string {
  return `Node ${id} is running, but is not registered. If it is a broker that was unregistered, restart it.`;
}

function controllerLines(
  { voters, observers }: KafkaQuorum,
  controllerIds: readonly number[],
  unregisteredIds: readonly number[],
): string[] {
  const newest = Math.max(...voters.map((voter) => voter.last_caught_up_timestamp_ms));
  const row = (replica: QuorumReplica, role: string) => [
    replica.replica_id,
    role,
    replica.log_end_offset < 0 ? "unknown" : replica.log_end_offset,
    replica.lag,
    caughtUpText(replica, newest),
  ];
  const observerRole = ({ replica_id: id }: QuorumReplica): string => {
    if (controllerIds.includes(id)) return "observer (controller)";
    return unregisteredIds.includes(id) ? "observer (not registered)" : "observer";
  };
  return tableLines(
    ["REPLICA", "ROLE", "LOG END", "LAG", "CAUGHT UP"],
    [
      ...voters.map((voter) => row(voter, voter.is_leader ? "leader" : "voter")),
      ...observers.map((observer) => row(observer, observerRole(observer))),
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

export function brokerTable(brokers: readonly KafkaBroker[]): Output {
  return listOutput(
    brokers,
    {
      BROKER: (broker) => broker.broker_id,
      STATE: brokerStateWithDisks,
      ADDRESS: ({ host, port }) => (host === null ? "-" : `${host}:${port}`),
      RACK: (broker) => broker.rack ?? "-",
      EPOCH: (broker) => broker.broker_epoch,
    },
    "No brokers registered.",
  );
}

/** Routes that describe the quorum, and that list and unregister controllers. */

import type { ControllerEndpoint } from "../../../../src/controller/call-data/controller-facts.ts";
import { MAX_READY_STALENESS_MS } from "../../../../src/controller/call-data/read-replica.ts";
import type {
  Election,
  QuorumDescription,
  QuorumReplica,
} from "../../../../src/controller/call-data/read-result.ts";
import type { LeaderChange } from "../../../../src/raft/role-history.ts";
import { notFound, requireNoError } from "../../http/kafka-error.ts";
import { regionOf } from "../../quorum/hosted-voters.ts";
import { readMembers } from "../../quorum/read-members.ts";
import { CLUSTER } from "../../routing/cluster-path.ts";
import { integerText } from "../../routing/input.ts";
import { causeJson, voterChangeJson } from "../../routing/log-presentation.ts";
import { consistencyQuery, pageOf, pageQuery } from "../../routing/parameters.ts";
import { controllerJson } from "../../routing/presentation.ts";
import { ALTER_CLUSTER, DESCRIBE_CLUSTER, type Route, route } from "../../routing/route.ts";
import { CLUSTER_SCHEMAS } from "../../schemas/cluster-schemas.ts";

const controllerId = integerText(0, 2 ** 31 - 1, "The id of a controller.");

function replicaJson(replica: QuorumReplica, quorum: QuorumDescription) {
  const leader = quorum.voters.find(({ replicaId }) => replicaId === quorum.leaderId);
  const endOffset = leader?.logEndOffset ?? quorum.highWatermark;
  const known = replica.logEndOffset >= 0;
  return {
    replica_id: replica.replicaId,
    directory_id: replica.directoryId,
    is_leader: replica.replicaId === quorum.leaderId,
    log_end_offset: replica.logEndOffset,
    lag: known ? Math.max(endOffset - replica.logEndOffset, 0) : endOffset,
    last_fetch_timestamp_ms: replica.lastFetchTimestampMs,
    last_caught_up_timestamp_ms: replica.lastCaughtUpTimestampMs,
  };
}

function endpointJson({ id, host, port }: ControllerEndpoint) {
  return { controller_id: id, host, port };
}

function electionJson({ leaderId, epoch, offset, timestampMs }: Election) {
  return { leader_id: leaderId, leader_epoch: epoch, offset, timestamp_ms: timestampMs };
}

function leaderChangeJson(change: LeaderChange | null) {
  if (change === null) return null;
  const { leaderId, epoch, cause, timestampMs, sinceContactMs } = change;
  return {
    leader_id: leaderId,
    leader_epoch: epoch,
    cause,
    timestamp_ms: timestampMs,
    since_contact_ms: sinceContactMs,
  };
}

function readReplicaJson({ stalenessMs }: { readonly stalenessMs: number | null }) {
  const isCurrent = stalenessMs !== null && stalenessMs <= MAX_READY_STALENESS_MS;
  return { staleness_ms: stalenessMs, is_current: isCurrent };
}

const describe = route({
  method: "GET",
  path: `${CLUSTER}/quorum`,
  operationId: "getQuorum",
  client: "quorum.get",
  tag: "Quorum",
  summary: "Describe the quorum",
  responses: {
    200: {
      description: "The leader, voters, observers, recent elections and the cause of the last one.",
      schema: CLUSTER_SCHEMAS.KafkaQuorum,
    },
  },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const { quorum } = await call.quorumClient.read({ what: "quorum" });
    return call.ok({
      ...call.links.singleton("KafkaQuorum", "quorum"),
      leader_id: quorum.leaderId,
      leader_epoch: quorum.leaderEpoch,
      high_watermark: quorum.highWatermark,
      election_count: quorum.elections.count,
      elections: quorum.elections.newest.map(electionJson),
      last_leader_change: leaderChangeJson(quorum.lastLeaderChange),
      ...(quorum.preference && {
        preferred_leader_id: quorum.preference.preferredId,
        is_leader_chosen: quorum.preference.isChosen,
      }),
      voters: quorum.voters.map((replica) => replicaJson(replica, quorum)),
      observers: quorum.observers.map((replica) => replicaJson(replica, quorum)),
      endpoints: quorum.endpoints.map(endpointJson),
      bootstrap_endpoints: quorum.bootstrapEndpoints.map(endpointJson),
    });
  },
});

const voters = route({
  method: "GET",
  path: `${CLUSTER}/quorum/voters`,
  operationId: "listVoters",
  client: "quorum.listVoters",
  tag: "Quorum",
  summary: "List the voters and their lag",
  responses: { 200: { description: "The voters.", schema: CLUSTER_SCHEMAS.KafkaQuorumVoterList } },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const { quorum } = await call.quorumClient.read({ what: "quorum" });
    const { transport, timers } = call.quorumClient;
    const data = await Promise.all(
      quorum.voters.map(async (replica) => {
        const region = await regionOf(transport.host, timers, replica.replicaId);
        return { ...replicaJson(replica, quorum), ...(region !== undefined && { region }) };
      }),
    );
    return call.ok(call.links.list("KafkaQuorumVoterList", [], "quorum/voters", data));
  },
});

const members = route({
  method: "GET",
  path: `${CLUSTER}/quorum/members`,
  operationId: "listQuorumMembers",
  client: "quorum.listMembers",
  tag: "Quorum",
  summary: "Ask each voter for its own state and its faults",
  description:
    "Works without a leader. Waits up to 1 s for each controller, and up to 5 s for the bucket of the backups.",
  worksWithoutLeader: true,
  responses: { 200: { description: "The voters.", schema: CLUSTER_SCHEMAS.KafkaQuorumMemberList } },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const found = await readMembers(call.quorumClient, call.context.get("faultObserver"));
    const data = found.map(({ id, state, faults }) => ({
      controller_id: id,
      state: state && {
        role: state.role,
        leader_id: state.leaderId,
        leader_epoch: state.epoch,
        voted_id: state.votedId,
        high_watermark: state.highWatermark,
        log_end_offset: state.logEndOffset,
        log_end_epoch: state.logEndEpoch,
        ...(state.withholdReason && { withhold_reason: state.withholdReason }),
      },
      faults: faults.map(({ name, detail, sinceMs }) => ({ name, detail, since_ms: sinceMs })),
    }));
    const backupMs = await call.context.get("backupGauge").read(call.quorumClient.transport.host);
    return call.ok({
      ...call.links.list("KafkaQuorumMemberList", [], "quorum/members", data),
      majority: Math.floor(data.length / 2) + 1,
      ...(backupMs !== null && { last_backup_timestamp_ms: backupMs }),
      ...(call.quorumClient.access.isReadReplica && { follower: readReplicaJson(call.request) }),
    });
  },
});

const elections = route({
  method: "GET",
  path: `${CLUSTER}/quorum/elections`,
  operationId: "listQuorumElections",
  client: "quorum.listElections",
  tag: "Quorum",
  summary: "List the elections in the log",
  description:
    "Pass at_offset to find out who was the leader at that offset: it is the first item.",
  query: { ...pageQuery(100), ...consistencyQuery },
  responses: {
    200: {
      description: "A page of elections, newest first.",
      schema: CLUSTER_SCHEMAS.KafkaQuorumElectionList,
    },
  },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const found = await call.quorumClient.read({ what: "elections", page: pageOf(call.query) });
    const data = found.elections.map((election) => ({
      ...electionJson(election),
      voter_ids: election.voterIds,
      granting_voter_ids: election.grantingVoterIds,
      cause: causeJson(election.cause),
    }));
    const next = call.nextLink(found.next);
    return call.ok(call.links.list("KafkaQuorumElectionList", [], "quorum/elections", data, next));
  },
});

const voterSets = route({
  method: "GET",
  path: `${CLUSTER}/quorum/voter-sets`,
  operationId: "listQuorumVoterSets",
  client: "quorum.listVoterSets",
  tag: "Quorum",
  summary: "List the changes of the voters in the log",
  description:
    "Pass at_offset to find out who the voters were at that offset: they are the first " +
    "item. The list is empty for a static quorum.",
  query: { ...pageQuery(100), ...consistencyQuery },
  responses: {
    200: {
      description: "A page of voter sets, newest first.",
      schema: CLUSTER_SCHEMAS.KafkaQuorumVoterSetList,
    },
  },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const found = await call.quorumClient.read({ what: "voter-sets", page: pageOf(call.query) });
    const data = found.sets.map(({ offset, timestampMs, voterIds, change, cause }) => ({
      offset,
      timestamp_ms: timestampMs,
      voter_ids: voterIds,
      change: voterChangeJson(change),
      cause: causeJson(cause),
    }));
    const next = call.nextLink(found.next);
    return call.ok({
      ...call.links.list("KafkaQuorumVoterSetList", [], "quorum/voter-sets", data, next),
      log_start_offset: found.logStartOffset,
    });
  },
});

const listControllers = route({
  method: "GET",
  path: `${CLUSTER}/controllers`,
  operationId: "listControllers",
  client: "controllers.list",
  tag: "Quorum",
  summary: "List controllers",
  query: consistencyQuery,
  responses: {
    200: { description: "The controllers.", schema: CLUSTER_SCHEMAS.KafkaControllerList },
  },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const { controllers } = await call.quorumClient.read({ what: "controllers" });
    const data = controllers.map((controller) => controllerJson(call.links, controller));
    return call.ok(call.links.list("KafkaControllerList", [], "controllers", data));
  },
});

const getController = route({
  method: "GET",
  path: `${CLUSTER}/controllers/{controller_id}`,
  operationId: "getController",
  client: "controllers.get",
  tag: "Quorum",
  summary: "Describe a controller",
  params: { controller_id: controllerId },
  query: consistencyQuery,
  responses: { 200: { description: "The controller.", schema: CLUSTER_SCHEMAS.KafkaController } },
  errors: { 404: "The controller is not registered." },
  permission: DESCRIBE_CLUSTER,
  async handle(call) {
    const id = call.params.controller_id;
    const { controllers } = await call.quorumClient.read({ what: "controllers" });
    const found = controllers.find((controller) => controller.controllerId === id);
    if (found === undefined) throw notFound(`Controller ${id} cannot be found.`);
    return call.ok(controllerJson(call.links, found));
  },
});

const unregisterController = route({
  method: "DELETE",
  path: `${CLUSTER}/controllers/{controller_id}`,
  operationId: "unregisterController",
  client: "controllers.unregister",
  tag: "Quorum",
  summary: "Unregister a controller",
  description: "Requires metadata.version 33 (4.4-IV2). A voter cannot be unregistered.",
  params: { controller_id: controllerId },
  responses: { 204: { description: "Unregistered.", schema: null } },
  errors: {
    404: "The controller is not registered.",
    40002: "The controller is a voter, or metadata.version is too low.",
  },
  permission: ALTER_CLUSTER,
  async handle(call) {
    const request = { controllerId: call.params.controller_id };
    const options = { idempotent: false };
    const response = await call.quorumClient.write("unregisterController", request, options);
    requireNoError(response.errorCode, response.errorMessage);
    return call.noContent();
  },
});

export const quorumRoutes: readonly Route[] = [
  describe,
  voters,
  members,
  elections,
  voterSets,
  listControllers,
  getController,
  unregisterController,
];

/** Describes the quorum for the HTTP API. */

import { METADATA_TOPIC } from "../../base/uuid.ts";
import { type WorkBudget, WorkCost } from "../../base/work-budget.ts";
import { APIS, type ResponseOf } from "../../protocol/apis.ts";
import { withDefaults } from "../../protocol/codec.ts";
import type {
  LeaderHistory,
  LeaderStatus,
  RoleStatus,
  VoterStatus,
} from "../../raft/replica-views.ts";
import type { ControllerEndpoint } from "../call-data/controller-facts.ts";
import type { QuorumDescription, QuorumReplica } from "../call-data/read-result.ts";
import type { Settings } from "../config/settings.ts";
import type { LocalMetadata } from "../engine/metadata/local-metadata.ts";
import type { ElectionHistory } from "./election-history.ts";
import { bootstrapEndpointsOf } from "./hosted-quorum.ts";

export interface QuorumParts {
  readonly settings: Settings;
  readonly replica: RoleStatus & VoterStatus & LeaderStatus & LeaderHistory;
  readonly metadata: LocalMetadata;
  readonly elections: ElectionHistory;
  readonly budget: WorkBudget;
  readonly preference: { describe(): QuorumDescription["preference"] };
}

export function describeQuorumForApi(
  { settings, replica, metadata, elections, budget, preference }: QuorumParts,
  nowMs: number,
): QuorumDescription {
  // Each replica's entry is encoded, decoded and converted, hence the factor of three.
  budget.spend(3 * WorkCost.REPLICA * replica.trackedReplicaCount);
  const { topics } = describeQuorum(replica, nowMs);
  const partition = topics[0]?.partitions[0];
  // Like Apache's, our DescribeQuorum lists a removed voter as an observer for five minutes after
  // its last fetch. The HTTP API hides it.
  const observers = (partition?.observers.map(quorumReplica) ?? []).filter(
    ({ replicaId: id, directoryId }) => !replica.hasLeft({ id, directoryId }, nowMs),
  );
  return {
    leaderId: replica.leaderId,
    leaderEpoch: replica.epoch,
    highWatermark: replica.highWatermark,
    elections: elections.upTo(replica.highWatermark, metadata.log),
    lastLeaderChange: replica.lastLeaderChange,
    voters: partition?.currentVoters.map(quorumReplica) ?? [],
    observers,
    endpoints: voterEndpoints(replica),
    bootstrapEndpoints: bootstrapEndpointsOf(settings.document),
    hasCommittedVoters: replica.hasCommittedVoters,
    preference: preference.describe(),
  };
}

/** The addresses of the voters on the listener that controllers use. */
export function voterEndpoints(
  quorum: Pick<VoterStatus, "voters" | "endpointOf">,
): ControllerEndpoint[] {
  return quorum.voters().flatMap(({ id }) => {
    const endpoint = quorum.endpointOf(id);
    return endpoint === null ? [] : [{ id, host: endpoint.host, port: endpoint.port }];
  });
}

type ReplicaState =
  ResponseOf<"describeQuorum">["topics"][number]["partitions"][number]["currentVoters"][number];

export function quorumReplica(state: ReplicaState): QuorumReplica {
  return {
    replicaId: state.replicaId,
    directoryId: state.replicaDirectoryId,
    logEndOffset: Number(state.logEndOffset),
    lastFetchTimestampMs: Number(state.lastFetchTimestamp),
    lastCaughtUpTimestampMs: Number(state.lastCaughtUpTimestamp),
  };
}

/**
 * The voters and observers as this controller sees them, in the newest version of the
 * DescribeQuorum response.
 */
export function describeQuorum(
  replica: Pick<LeaderStatus, "describeQuorum">,
  nowMs: number,
): ResponseOf<"describeQuorum"> {
  const version = APIS.describeQuorum.response.maxVersion;
  const partition = { partitionIndex: 0 };
  const topics = [{ topicName: METADATA_TOPIC, partitions: [partition] }];
  const body = replica.describeQuorum(version, { topics }, nowMs);
  const { response } = APIS.describeQuorum;
  return withDefaults(response, version, body);
}

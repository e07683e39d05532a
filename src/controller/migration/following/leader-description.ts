/** Asks the leader for the state of the quorum, which only a leader knows. */

import { ErrorCode } from "../../../base/error-code.ts";
import type { ResponseOf } from "../../../protocol/apis.ts";
import { isSameAddress } from "../../../raft/membership/peer-endpoints.ts";
import { endpointOn } from "../../../raft/membership/voter-set.ts";
import { inMetadataTopic } from "../../../raft/metadata-partition.ts";
import type { Replica } from "../../../raft/replica.ts";
import type { RoleStatus, VoterStatus } from "../../../raft/replica-views.ts";
import type { QuorumDescription } from "../../call-data/read-result.ts";
import type { Settings } from "../../config/settings.ts";
import type { PeerMessages } from "../../quorum/peers/peer-messages.ts";
import { quorumReplica } from "../../quorum/quorum-description.ts";

export type Described = Omit<QuorumDescription, "elections" | "lastLeaderChange">;

interface DescribingParts {
  readonly settings: Settings;
  readonly replica: RoleStatus & VoterStatus & Pick<Replica, "fetchState">;
  readonly peerMessages: PeerMessages;
}

/**
 * Sends DescribeQuorum, and calls `onResult` once in a later event. On failure `quorum` is null,
 * and `isDenied` says whether we lack the DESCRIBE permission.
 */
export function describeAtLeader(
  { settings, replica, peerMessages }: DescribingParts,
  onResult: (result: { quorum: Described | null; isDenied: boolean }, nowMs: number) => void,
): void {
  const request = { topics: inMetadataTopic({}) };
  const called = replica.endpointOf(replica.leaderId) ?? undefined;
  peerMessages.requestKafka(replica.leaderId, "describeQuorum", request, (response, nowMs) => {
    if (response?.topics[0]?.partitions[0]?.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER)
      replica.fetchState.endpoints.onLeaderMissed();
    // A read replica does not know the name of the listener that it uses, so find it by its
    // address.
    const endpoints = response?.nodes.flatMap(({ listeners }) => listeners);
    const used = endpoints?.find((endpoint) => isSameAddress(endpoint, called));
    const quorum = response && quorumIn(response, used?.name ?? settings.membership.listenerName);
    const isDenied = response?.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    onResult({ quorum, isDenied }, nowMs);
  });
}

function quorumIn(
  { topics, nodes }: ResponseOf<"describeQuorum">,
  listenerName: string,
): Described | null {
  const partition = topics[0]?.partitions[0];
  if (partition?.errorCode !== ErrorCode.NONE) return null;
  return {
    leaderId: partition.leaderId,
    leaderEpoch: partition.leaderEpoch,
    highWatermark: Number(partition.highWatermark),
    voters: partition.currentVoters.map(quorumReplica),
    observers: partition.observers.map(quorumReplica),
    endpoints: nodes.flatMap(({ nodeId: id, listeners: endpoints }) => {
      const endpoint = endpointOn(listenerName, { endpoints }) ?? endpoints[0];
      return endpoint === undefined ? [] : [{ id, host: endpoint.host, port: endpoint.port }];
    }),
    bootstrapEndpoints: [],
    // DescribeQuorum does not report this.
    hasCommittedVoters: false,
  };
}

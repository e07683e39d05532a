/**
 * Finds the leader through a bootstrap server (KAFKA-17030). Suppose that voter 1 is down while
 * voters 2 and 3 are replaced by 4 and 5. When it returns, it sends its pre-votes to 2 and 3, which
 * no longer exist. After a timeout it therefore asks a bootstrap server for the leader.
 */

import { METADATA_TOPIC_ID } from "../base/uuid.ts";
import type { FetchResponse } from "../protocol/messages/quorum.ts";
import type { Core } from "./core.ts";
import { becomeFollower, learnEpoch } from "./transitions.ts";

/**
 * True if the leader has announced itself without an endpoint, and is not among the voters that
 * this replica knows.
 */
export function lacksLeaderEndpoint(core: Core): boolean {
  const { leaderId } = core.quorumState;
  return leaderId >= 0 && core.endpointOf(leaderId) === null;
}

/**
 * Sends a fetch without a replica id and for epoch 0. It acknowledges nothing, and its refusal
 * names the leader.
 */
export function askBootstrapServer(core: Core): void {
  const { bootstrapIds } = core.endpoints;
  if (bootstrapIds.length === 0) return;
  const to = bootstrapIds[core.prng.below(bootstrapIds.length)] as number;
  const partitions = [{ partition: 0, currentLeaderEpoch: 0, lastFetchedEpoch: 0 }];
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions }];
  const request = { clusterId: core.clusterId, topics };
  core.outbox.send(to, "fetch", request, core.timing.requestTimeoutMs);
}

/**
 * Prospective only: follows the leader that the response names, if its epoch, its id or its address
 * is new to this replica.
 */
export function onBootstrapResponse(core: Core, response: FetchResponse): void {
  const partition = response.responses[0]?.partitions[0];
  if (partition === undefined) return;
  const { leaderEpoch, leaderId } = partition.currentLeader;
  const known = core.endpointOf(leaderId);
  core.onNodeEndpoints(response.nodeEndpoints, leaderEpoch);
  if (learnEpoch(core, leaderEpoch, leaderId)) return;
  const found = core.endpointOf(leaderId);
  const isNew = found !== null && (found.host !== known?.host || found.port !== known.port);
  const isCurrent =
    leaderEpoch === core.quorumState.epoch && leaderId === core.quorumState.leaderId;
  if (isNew && isCurrent && leaderId !== core.self.id)
    becomeFollower(core, leaderEpoch, leaderId, "leader-found");
}

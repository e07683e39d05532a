/**
 * Passes each request, response, failure and deadline to the handler for its API and for the
 * current role.
 */

import type { ApiName, RequestOf, ResponseOf } from "../protocol/apis.ts";
import type { Core } from "./core.ts";
import { onDescribeQuorum } from "./describe-quorum.ts";
import { driveElection, onVoteResponse } from "./election.ts";
import type { VoterPosition } from "./eligibility.ts";
import {
  driveFetching,
  fetchingDeadlineMs,
  noteLeader,
  onFetchFailure,
  onFetchResponse,
  onFetchSnapshotResponse,
} from "./fetching.ts";
import { newLeaderCheck } from "./leader-check.ts";
import { onBootstrapResponse } from "./leader-search.ts";
import { driveLeader, leaderDeadlineMs, onAnnouncementResult } from "./leading.ts";
import { soleMetadataPartition } from "./metadata-partition.ts";
import { onBeginQuorumEpoch } from "./on-begin-quorum-epoch.ts";
import { onEndQuorumEpoch } from "./on-end-quorum-epoch.ts";
import { onFetch } from "./on-fetch.ts";
import { onFetchSnapshot } from "./on-fetch-snapshot.ts";
import { onVote } from "./on-vote.ts";
import type { Role } from "./quorum-state.ts";
import type { Call, PeerApi, RaftApi } from "./raft-outbox.ts";
import { onConfirmLeaderFailure } from "./read-barrier.ts";
import { becomeUnattached, learnEpoch, startElection } from "./transitions.ts";

/**
 * Handles the report of another voter about its epoch and its log (`eligibility.ts`). Returns
 * whether the start wait needed it.
 */
export function onVoterPosition(core: Core, voter: VoterPosition): boolean {
  const { quorumState, log } = core;
  const { id, epoch, isLeader, highWatermark = -1 } = voter;
  // If this log ends in the leader's epoch, it is a prefix of the leader's log, so the leader's
  // high watermark applies to it.
  const isPrefix = isLeader && epoch === quorumState.epoch && epoch === log.lastEpoch;
  if (isPrefix) core.raiseHighWatermark(Math.min(log.endOffset, highWatermark));
  if (!core.eligibility.onVoterPosition(voter, core.nowMs)) return false;
  learnEpoch(core, epoch, isLeader ? id : -1, id);
  return true;
}

export function dispatchRequest(
  core: Core,
  api: RaftApi,
  version: number,
  body: RequestOf<ApiName>,
  token: unknown,
): void {
  switch (api) {
    case "vote":
      core.outbox.reply(token, onVote(core, version, body as RequestOf<"vote">));
      return;
    case "beginQuorumEpoch": {
      const request = body as RequestOf<"beginQuorumEpoch">;
      core.outbox.reply(token, onBeginQuorumEpoch(core, version, request));
      return;
    }
    case "endQuorumEpoch": {
      const request = body as RequestOf<"endQuorumEpoch">;
      core.outbox.reply(token, onEndQuorumEpoch(core, version, request));
      return;
    }
    case "fetch":
      onFetch(core, version, body as RequestOf<"fetch">, token);
      return;
    case "fetchSnapshot":
      core.outbox.reply(token, onFetchSnapshot(core, version, body as RequestOf<"fetchSnapshot">));
      return;
    case "describeQuorum":
      core.outbox.reply(
        token,
        onDescribeQuorum(core, version, body as RequestOf<"describeQuorum">),
      );
  }
}

export function dispatchResponse(
  core: Core,
  call: Extract<Call, { to: number }>,
  body: ResponseOf<PeerApi>,
): void {
  const { role } = core.quorumState;
  switch (call.api) {
    case "vote":
      if (role.kind !== "prospective" && role.kind !== "candidate") return;
      onVoteResponse(core, role, call.to, body as ResponseOf<"vote">);
      return;
    case "fetch":
      if (role.kind === "prospective") onBootstrapResponse(core, body as ResponseOf<"fetch">);
      if (role.kind !== "follower" && role.kind !== "unattached") return;
      if (core.isReadReplica) noteLeader(core, call.to, body as ResponseOf<"fetch">);
      onFetchResponse(core, role, body as ResponseOf<"fetch">);
      return;
    case "fetchSnapshot":
      if (role.kind === "follower")
        onFetchSnapshotResponse(core, role, body as ResponseOf<"fetchSnapshot">);
      return;
    case "beginQuorumEpoch":
    case "endQuorumEpoch": {
      const response = body as ResponseOf<"beginQuorumEpoch">;
      const partition = soleMetadataPartition(response.topics);
      if (partition !== null && learnEpoch(core, partition.leaderEpoch, partition.leaderId)) return;
      if (role.kind === "leader") {
        onAnnouncementResult(core, role, call.to, partition?.errorCode === 0);
      }
    }
  }
}

export function dispatchFailure(core: Core, call: Call): void {
  const { role } = core.quorumState;
  if (call.api === "vote" && (role.kind === "prospective" || role.kind === "candidate")) {
    role.ballot.onFailure(call.to);
  } else if (call.api === "fetch" && (role.kind === "follower" || role.kind === "unattached")) {
    onFetchFailure(core, role);
  } else if (call.api === "fetchSnapshot" && role.kind === "follower") {
    onFetchFailure(core, role);
  } else if (call.api === "beginQuorumEpoch" && role.kind === "leader") {
    onAnnouncementResult(core, role, call.to, false);
  } else if (call.api === "confirmLeader" && role.kind === "leader") {
    onConfirmLeaderFailure(core, role, call.voter);
  } else if (call.api === "checkLeader" && role.kind === "follower") {
    role.check = newLeaderCheck(core);
  }
}

/** Runs the work of a role that is due. */
export function drive(core: Core, role: Role): void {
  switch (role.kind) {
    case "leader":
      driveLeader(core, role);
      return;
    case "follower":
    case "unattached":
      driveFetching(core, role);
      return;
    case "prospective":
    case "candidate":
      driveElection(core, role);
      return;
    case "resigned":
      if (core.nowMs < role.electionDeadlineMs) return;
      becomeUnattached(core, core.quorumState.epoch + 1, "election-timeout");
      if (core.isVoter) startElection(core, { atOnce: true, cause: "election-timeout" });
  }
}

export function roleDeadlineMs(core: Core, role: Role): number {
  switch (role.kind) {
    case "leader":
      return leaderDeadlineMs(core, role);
    case "follower":
    case "unattached":
      return fetchingDeadlineMs(core, role);
    case "prospective":
    case "candidate":
      return Math.min(role.electionDeadlineMs, role.ballot.nextRoundAtMs);
    case "resigned":
      return role.electionDeadlineMs;
  }
}

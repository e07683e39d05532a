// Decides whether a quorum is healthy, for the last lines and the exit status of `quorate status`.

import type { KafkaQuorum, KafkaQuorumMemberList } from "../../client/generated/types.ts";
import { QuorateError } from "../../client/http/quorate-error.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { faultSentence, faultsOfMembers } from "../../client/sentences/faults.ts";
import { replacementAdvice } from "../../src/controller/api/verification.ts";
import { awaitsReplacement } from "../quorum/voter-state.ts";

/** The exit status for each state of the quorum. */
export const EXIT_STATUS = { healthy: 0, degraded: 2, unavailable: 3 } as const;

export type Health = keyof typeof EXIT_STATUS;

/** Several times the interval at which an idle follower fetches. */
const BEHIND_AFTER_MS = 10_000;

/** Null for a call that fails with 503. */
export function unlessUnavailable<T>(call: Promise<T>): Promise<T | null> {
  return call.catch((error: unknown) => {
    if (isUnavailable(error)) return null;
    throw error;
  });
}

/** Why `/readyz` fails; null if it succeeds. */
export async function commitProblem(client: QuorateClient): Promise<string | null> {
  try {
    await client.gateway.isReady();
    return null;
  } catch (error) {
    if (isUnavailable(error)) return error.message;
    throw error;
  }
}

function isUnavailable(error: unknown): error is QuorateError {
  return error instanceof QuorateError && error.status === 503;
}

/** One line for each fault and each empty voter. */
export function memberProblems(members: KafkaQuorumMemberList): string[] {
  return faultsOfMembers(members).map(faultSentence);
}

/** One line for each voter that stays behind the leader, unless `memberProblems` has the reason. */
export function lagProblems(quorum: KafkaQuorum, members: KafkaQuorumMemberList): string[] {
  // The leader reports its own clock as the time at which it has caught up.
  const nowMs = Math.max(...quorum.voters.map((voter) => voter.last_caught_up_timestamp_ms));
  // A follower knows only the elections in its copy of the log.
  const electedMs = (quorum.last_leader_change ?? quorum.elections[0])?.timestamp_ms ?? -1;
  return quorum.voters.flatMap((voter) => {
    const { replica_id: id, lag, last_caught_up_timestamp_ms: atMs } = voter;
    const behindMs = nowMs - Math.max(atMs, electedMs);
    const data = members.data.filter(({ controller_id }) => controller_id === id);
    if (memberProblems({ ...members, data }).length > 0) return [];
    if (awaitsReplacement(quorum, voter)) return replacementAdvice(id);
    if (behindMs < BEHIND_AFTER_MS) return [];
    return `Controller ${id} has not caught up with the leader for ${Math.floor(behindMs / 1000)} s (lag ${lag}). Check that it runs, and its disk and network.`;
  });
}

/**
 * Registers running controllers that were unregistered. An Apache controller notices that and registers itself again; here
 * the active controller does it for all.
 */

import type { Voter } from "../../raft/membership/voter-set.ts";
import type { Replica } from "../../raft/replica.ts";
import { describeQuorum } from "../quorum/quorum-description.ts";
import { controllerRegistrationRecords, unregisteredVoters } from "./activation.ts";
import type { DecisionScope } from "./decision-scope.ts";
import type { PeriodicTask } from "./periodic-tasks.ts";

const INTERVAL_MS = 5000;

export type VoterSource = Pick<Replica, "voters" | "describeQuorum">;

export function registrationTask(
  { metadata, prng, settings }: DecisionScope,
  replica: VoterSource,
): PeriodicTask {
  const { listeners } = settings.membership;
  return {
    name: "register-controllers",
    intervalMs: INTERVAL_MS,
    run: (nowMs) => {
      const missing = unregisteredVoters(metadata.view(), replica.voters(), listeners);
      if (missing.length === 0) return null;
      const running = missing.filter(hasFetchedLately(replica, nowMs));
      const records = controllerRegistrationRecords(metadata.view(), running, prng, listeners);
      return { records, atomic: true, again: false };
    },
  };
}

/** Returns a predicate: whether a voter has fetched from this leader in the last interval. */
function hasFetchedLately(replica: VoterSource, nowMs: number): (voter: Voter) => boolean {
  const [topic] = describeQuorum(replica, nowMs).topics;
  const voters = topic?.partitions[0]?.currentVoters ?? [];
  const lastFetchMs = new Map(
    voters.map(({ replicaId, lastFetchTimestamp }) => [replicaId, Number(lastFetchTimestamp)]),
  );
  return ({ id }) => nowMs - (lastFetchMs.get(id) ?? Number.NEGATIVE_INFINITY) < INTERVAL_MS;
}

/**
 * Registers running controllers that were unregistered. An Apache controller notices that and registers itself again; here
 * the active controller does it for all.
 */

import type { Voter } from "../../raft/voter-set.ts";
import { controllerRegistrationRecords, unregisteredVoters } from "./activation.ts";
import type { PeriodicTask } from "./periodic-tasks.ts";
import type { QuorumController } from "./quorum-controller.ts";
import { describeQuorum } from "./quorum-description.ts";

const INTERVAL_MS = 5000;

export function registrationTask(quorum: QuorumController): PeriodicTask {
  return {
    name: "register-controllers",
    intervalMs: INTERVAL_MS,
    run: (nowMs) => {
      const missing = unregisteredVoters(quorum.view(), quorum.replica.voters());
      if (missing.length === 0) return null;
      const running = missing.filter(hasFetchedLately(quorum, nowMs));
      const records = controllerRegistrationRecords(quorum.view(), running, quorum.prng);
      return { records, atomic: true, again: false };
    },
  };
}

/** Returns a predicate: whether a voter has fetched from this leader in the last interval. */
function hasFetchedLately(quorum: QuorumController, nowMs: number): (voter: Voter) => boolean {
  const [topic] = describeQuorum(quorum, nowMs).topics;
  const voters = topic?.partitions[0]?.currentVoters ?? [];
  const lastFetchMs = new Map(
    voters.map(({ replicaId, lastFetchTimestamp }) => [replicaId, Number(lastFetchTimestamp)]),
  );
  return ({ id }) => nowMs - (lastFetchMs.get(id) ?? Number.NEGATIVE_INFINITY) < INTERVAL_MS;
}

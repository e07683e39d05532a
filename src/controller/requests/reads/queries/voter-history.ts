/**
 * Reads the history of the voter set from the log. A KRaftVoters record only lists the new voters,
 * so we get the change from the previous set, and its cause from the next batch.
 */

import { isPause, PAUSE, type Pause, type Steps } from "../../../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../../../base/work-budget.ts";
import type { BatchCause } from "../../../../protocol/batch-cause.ts";
import { type Batch, readRecords } from "../../../../protocol/record-batch.ts";
import { type Voter, votersIn } from "../../../../raft/membership/voter-set.ts";
import type { VoterSetChange, VoterSetEntry } from "../../../call-data/log-record.ts";
import type { ApplyingLog } from "../../../engine/metadata/applying-log.ts";
import { causeOf } from "./record-json.ts";

/** The requests whose cause follows the control batch. */
const VOTER_REQUESTS = /^((Add|Remove|Update)RaftVoter|UpdateFeatures)$/;

export interface StoredVoters {
  readonly voters: readonly Voter[];
  /** The last offset of the batch or of the snapshot. */
  readonly offset: number;
  readonly timestampMs: number;
  /** Null for the snapshot at the start of the log. */
  readonly batch: Batch | null;
}

/**
 * The sets that were in force below `endOffset`, newest first, and a pause for each other control
 * batch.
 */
export function* voterSetsBefore(
  log: ApplyingLog,
  endOffset: number,
  budget: WorkBudget,
): Generator<StoredVoters | Pause> {
  for (const batch of log.controlBatches(endOffset)) {
    budget.spend(WorkCost.RECORD);
    const voters = votersIn(batch);
    yield voters === null
      ? PAUSE
      : { voters, offset: batch.lastOffset, timestampMs: batch.timestampMs, batch };
  }
  if (log.startOffset === 0 || log.startOffset > endOffset) return;
  budget.spend(WorkCost.LOG_SEEK);
  const header = log.startSnapshotHeader();
  const voters = header && votersIn(header);
  if (voters === null) return;
  const { endOffset: startOffset, lastTimestampMs } = log.startSnapshot();
  yield { voters, offset: startOffset - 1, timestampMs: lastTimestampMs, batch: null };
}

/** Adds the difference to the previous set, and the request that has caused it. */
export function* describeVoterSet(
  log: ApplyingLog,
  { voters, offset, timestampMs, batch }: StoredVoters,
  budget: WorkBudget,
): Steps<VoterSetEntry> {
  const entry = { offset, timestampMs, voterIds: idsOf(voters) };
  if (batch === null) return entry;
  const cause = requestAfter(log, batch, budget);
  for (const previous of voterSetsBefore(log, batch.baseOffset, budget)) {
    if (!isPause(previous)) return { ...entry, cause, change: changeOf(previous.voters, voters) };
    yield;
  }
  return { ...entry, cause };
}

/**
 * Finds the request behind a voter change in the next batch. The leader appends both batches in one
 * event, so we can trust the second even before it is committed.
 */
function requestAfter(log: ApplyingLog, batch: Batch, budget: WorkBudget): BatchCause | undefined {
  const next = log.batchAt(batch.lastOffset + 1);
  if (next?.leaderEpoch !== batch.leaderEpoch) return undefined;
  budget.spend(WorkCost.LOG_SEEK + (WorkCost.LOG_KILOBYTE * next.bytes.length) / 1024);
  const cause = causeOf(next, readRecords(next));
  return VOTER_REQUESTS.test(cause?.request ?? "") ? cause : undefined;
}

function changeOf(before: readonly Voter[], after: readonly Voter[]): VoterSetChange {
  const sameIn = (voters: readonly Voter[], { id, directoryId }: Voter) =>
    voters.find((voter) => voter.id === id && voter.directoryId === directoryId);
  const hasMoved = (voter: Voter): boolean =>
    JSON.stringify((sameIn(before, voter) ?? voter).endpoints) !== JSON.stringify(voter.endpoints);
  return {
    addedIds: idsOf(after.filter((voter) => sameIn(before, voter) === undefined)),
    removedIds: idsOf(before.filter((voter) => sameIn(after, voter) === undefined)),
    movedIds: idsOf(after.filter(hasMoved)),
  };
}

function idsOf(voters: readonly Voter[]): number[] {
  return voters.map(({ id }) => id).sort((a, b) => a - b);
}

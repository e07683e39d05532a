import { expect, test } from "vitest";
import { ZERO_UUID } from "../../../../src/base/uuid.ts";
import type { FormatDocument } from "../../../../src/controller/call-data/format-document.ts";
import {
  decideRecovery,
  MAX_ELECTION_WAIT_MS,
  type RecoveryDecision,
  type Remains,
  type Situation,
} from "../../../../src/controller/repair/recovery/recovery-rules.ts";
import type { VoterReport } from "../../../../src/controller/repair/recovery/voter-reports.ts";
import { NO_ELECTION } from "../../../../src/raft/storage/election-store.ts";

// Controller 1 recovers. Its log ends at offset 100, and it has last followed controller 2 in
// epoch 5.
const DOCUMENT = { clusterId: "cluster" } as FormatDocument;
const VOTE = { ...NO_ELECTION, leaderEpoch: 5, leaderId: 2 };
const REMAINS = { document: DOCUMENT, election: VOTE, logEnd: { epoch: 5, endOffset: 100 } };
const floor = { epoch: 5, endOffset: 120 };

const keyOf = (id: number) => ({ id, directoryId: `directory-${id}` });

function report(id: number, changes: Partial<VoterReport> = {}): VoterReport {
  return {
    id,
    epoch: 5,
    logEnd: floor,
    isLeader: false,
    isIntact: true,
    remembersVotes: true,
    mayChangeVoters: false,
    lastLeader: { id: 2, epoch: 5 },
    document: DOCUMENT,
    voters: [],
    acknowledged: [],
    ...changes,
  };
}

const leader = (changes: Partial<VoterReport> = {}) => report(2, { isLeader: true, ...changes });

interface Case extends Partial<Situation> {
  readonly remains?: Partial<Remains>;
  readonly voterIds?: readonly number[];
  readonly reports: readonly VoterReport[];
}

const LOST_VOTE = { election: null, logEnd: null };
const REPEATED = { isRepeated: true };
const NEWER_ACKNOWLEDGEMENT = { acknowledged: [{ ...keyOf(1), endOffset: 101 }] };
const SHORTER_LOG = { logEnd: { epoch: 5, endOffset: 99 } };
const SILENT_VOTER = "a voter that has not reported may have been elected with the lost vote";
const SOURCE_BEHIND = "controller 3 may lack records that this one has acknowledged";
const LEADER_HAS_RECORDS = {
  kind: "refetch",
  reason: "leader-has-records",
  election: { ...VOTE, floor },
} as const;
const FOLLOWS_LEADER = { ...LEADER_HAS_RECORDS, reason: "lost-vote-replaced" } as const;
const SOURCE_HAS_RECORDS = { ...LEADER_HAS_RECORDS, reason: "source-has-records" } as const;
const ELECTION_POSSIBLE = { kind: "wait", reason: "election-possible" } as const;
const usedVote = (leaderEpoch: number) => ({
  ...NO_ELECTION,
  leaderEpoch,
  votedId: 1,
  votedDirectoryId: ZERO_UUID,
  floor,
});

test.each<[string, Case, RecoveryDecision]>([
  [
    "discards its log as soon as an intact leader reports",
    { reports: [leader()], isRoundComplete: false, isAlone: null },
    LEADER_HAS_RECORDS,
  ],
  [
    "does not rely on a leader with a damaged log",
    { reports: [leader({ isIntact: false }), report(3)], elapsedMs: 0 },
    ELECTION_POSSIBLE,
  ],
  [
    "does not rely on a leader of an epoch before its own",
    { reports: [leader({ epoch: 4 }), report(3, { epoch: 4 })], elapsedMs: 0 },
    ELECTION_POSSIBLE,
  ],
  [
    "does not rely on a leader of an epoch before that of another voter",
    { reports: [leader(), report(3, { epoch: 6 })], elapsedMs: 0 },
    ELECTION_POSSIBLE,
  ],
  [
    "waits for the end of the round while no leader has reported",
    { reports: [report(3)], isRoundComplete: false },
    { kind: "wait", reason: "round-incomplete" },
  ],
  [
    "gives a majority time to elect a leader",
    { reports: [report(2), report(3)], elapsedMs: MAX_ELECTION_WAIT_MS - 1 },
    ELECTION_POSSIBLE,
  ],
  [
    "reopens its log if a majority has elected no leader in time",
    { reports: [report(2), report(3)] },
    { kind: "reopen" },
  ],
  [
    "reopens its log at once if the election needs its vote",
    { reports: [report(3)], elapsedMs: 0 },
    { kind: "reopen" },
  ],
  [
    "replaces a log that has failed before by that of a voter with all its records",
    { remains: REPEATED, reports: [report(3)] },
    SOURCE_HAS_RECORDS,
  ],
  [
    "does not reopen an empty database",
    { remains: { isEmpty: true }, reports: [report(3)] },
    SOURCE_HAS_RECORDS,
  ],
  [
    "reopens a log that has failed before if the other log is shorter",
    { remains: REPEATED, reports: [report(3, SHORTER_LOG)] },
    { kind: "reopen", unsafeReason: SOURCE_BEHIND },
  ],
  [
    "reopens its log only once",
    { remains: { wasReopened: true }, reports: [report(3, SHORTER_LOG)] },
    { kind: "wait", reason: "repair-unsafe", unsafeReason: SOURCE_BEHIND },
  ],
  [
    "distrusts its vote if it has acknowledged more than its log has",
    { remains: REPEATED, reports: [report(3, NEWER_ACKNOWLEDGEMENT)] },
    { kind: "wait", reason: "repair-unsafe", unsafeReason: SILENT_VOTER, isOlderCopy: true },
  ],
  [
    "looks for a clone before a repair without a leader",
    { remains: REPEATED, reports: [report(3)], isAlone: null },
    { kind: "check-for-clone" },
  ],
  [
    "makes no repair without a leader while it may be a clone",
    { remains: REPEATED, reports: [report(3)], isAlone: false },
    { kind: "wait", reason: "clone-possible" },
  ],
  [
    "waits for a silent voter during the start wait",
    { remains: REPEATED, reports: [report(3)], owesStartWait: true },
    { kind: "wait", reason: "start-wait" },
  ],
  [
    "ends the start wait when all voters have reported",
    { remains: REPEATED, reports: [report(2), report(3)], owesStartWait: true },
    SOURCE_HAS_RECORDS,
  ],
  [
    "without its vote follows the leader if all voters have reported",
    { remains: LOST_VOTE, reports: [leader(), report(3)] },
    FOLLOWS_LEADER,
  ],
  [
    "treats an outdated vote as lost",
    { remains: { isOutdated: true }, reports: [leader(), report(3)] },
    FOLLOWS_LEADER,
  ],
  [
    "without its vote gives up the next epoch if one of five voters is silent",
    { remains: LOST_VOTE, voterIds: [1, 2, 3, 4, 5], reports: [leader(), report(3), report(4)] },
    { kind: "refetch", reason: "lost-vote-replaced", election: usedVote(6) },
  ],
  [
    "without its vote follows the leader despite a silent voter if it is an observer",
    { remains: LOST_VOTE, voterIds: [2, 3, 4, 5], reports: [leader(), report(3)] },
    FOLLOWS_LEADER,
  ],
  [
    "without its vote waits if the silent voters could form a majority with it",
    { remains: LOST_VOTE, reports: [leader()] },
    { kind: "wait", reason: "repair-unsafe", unsafeReason: SILENT_VOTER },
  ],
  [
    "without its vote does not count a voter with a replaced disk",
    { remains: LOST_VOTE, reports: [leader(), report(3, { remembersVotes: false })] },
    { kind: "wait", reason: "repair-unsafe", unsafeReason: SILENT_VOTER },
  ],
  [
    "without its vote waits for the end of the round",
    { remains: LOST_VOTE, reports: [leader(), report(3)], isRoundComplete: false },
    { kind: "wait", reason: "round-incomplete" },
  ],
  [
    "without its vote does not rely on a leader that may change the voters",
    { remains: LOST_VOTE, reports: [leader({ mayChangeVoters: true }), report(3)], elapsedMs: 0 },
    ELECTION_POSSIBLE,
  ],
  [
    "without its vote looks for a clone before it follows the leader",
    { remains: LOST_VOTE, reports: [leader(), report(3)], isAlone: null },
    { kind: "check-for-clone" },
  ],
  [
    "without its vote does not follow the leader while it may be a clone",
    { remains: LOST_VOTE, reports: [leader(), report(3)], isAlone: false },
    { kind: "wait", reason: "clone-possible" },
  ],
  [
    "without its vote and without a leader gives up the highest reported epoch",
    { remains: LOST_VOTE, reports: [report(2), report(3, { epoch: 7 })] },
    { kind: "refetch", reason: "source-has-records", election: usedVote(7) },
  ],
])("a recovering controller %s", (_, { remains, voterIds, reports, ...situation }, expected) => {
  const decision = decideRecovery(
    { ...REMAINS, ...remains },
    { voters: (voterIds ?? [1, 2, 3]).map(keyOf), reports, losses: [] },
    {
      self: { ...keyOf(1), clusterId: DOCUMENT.clusterId },
      isRoundComplete: true,
      elapsedMs: MAX_ELECTION_WAIT_MS,
      isAlone: true,
      owesStartWait: false,
      ...situation,
    },
  );
  expect(decision).toEqual(expected);
});

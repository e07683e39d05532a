/** Planted bugs in elections. */

import type { Mutant } from "./mutant.ts";

export const ELECTION_MUTANTS: readonly Mutant[] = [
  {
    name: "candidate-counts-own-vote-twice",
    description: "a candidate counts its own vote twice",
    patches: [
      {
        file: "src/raft/election.ts",
        find: "role.ballot.granted.size + 1 >= core.majority",
        replace: "role.ballot.granted.size + 2 >= core.majority",
      },
    ],
  },
  {
    name: "vote-not-persisted",
    detectedBy: "one-vote",
    description: "a vote is kept in memory only",
    patches: [
      {
        file: "src/raft/quorum-state.ts",
        find: "this.#save(this.#votedFor(this.epoch, candidate.id, candidate.directoryId));",
        replace:
          "this.#election = this.#votedFor(this.epoch, candidate.id, candidate.directoryId);",
      },
    ],
  },
  {
    name: "votes-twice-in-epoch",
    knownSeed: 17,
    description: "a voter that has voted grants its vote to another candidate of the same epoch",
    patches: [
      {
        file: "src/raft/vote-rules.ts",
        find: "return quorumState.votedId === -1 && quorumState.leaderId === -1;",
        replace: "return quorumState.leaderId === -1;",
      },
      {
        file: "src/raft/quorum-state.ts",
        find: "this.hasVotedFor(candidate) || (this.votedId === -1 && this.leaderId === -1),",
        replace: "true,",
      },
      {
        file: "src/raft/quorum-state.ts",
        find: "isVoteFree || change.votedId === this.votedId,",
        replace: "true,",
      },
    ],
  },
  {
    name: "vote-ignores-log",
    detectedBy: "leader-completeness",
    description: "a vote is granted to a candidate whose log is behind",
    patches: [
      {
        file: "src/raft/on-vote.ts",
        find: "const candidacy = { logEnd: position,",
        replace: "const candidacy = { logEnd: { epoch: 2 ** 31, endOffset: 0 },",
      },
    ],
  },
  {
    name: "epoch-not-persisted",
    detectedBy: "epoch-monotonic",
    description: "a newer epoch is kept in memory only",
    patches: [
      {
        file: "src/raft/quorum-state.ts",
        find: "if (isNewer) this.#save({ ...NO_ELECTION, leaderEpoch: epoch });\n    this.#enter",
        replace:
          "if (isNewer) this.#election = { ...NO_ELECTION, leaderEpoch: epoch };\n    this.#enter",
      },
    ],
  },
  {
    name: "restarted-leader-reclaims-epoch",
    detectedBy: "election-safety",
    description:
      "a restarted leader becomes a candidate again in the epoch that it has already led",
    knownSeed: 20,
    patches: [
      {
        file: "src/raft/election.ts",
        find: "if (hasLedThisEpoch && (core.peers.length > 0 || !canCampaign(core))) {",
        replace: "if (hasLedThisEpoch && core.peers.length > 99) {",
      },
      {
        file: "src/raft/election.ts",
        find: "quorumState.hasVotedFor(self) && quorumState.leaderId === -1 && core.isVoter",
        replace: "quorumState.hasVotedFor(self) && core.isVoter",
      },
    ],
  },
  {
    name: "candidate-keeps-leader",
    detectedBy: "legal-roles",
    description: "a candidate keeps the leader of the previous epoch",
    patches: [
      {
        file: "src/raft/quorum-state.ts",
        find: "return { ...this.#election, leaderId: -1, leaderEpoch, votedId, votedDirectoryId };",
        replace: "return { ...this.#election, leaderEpoch, votedId, votedDirectoryId };",
      },
    ],
  },
  {
    name: "no-check-quorum",
    knownSeed: 26,
    detectedBy: "leader-without-majority-resigns",
    description: "a leader never resigns when it loses contact with the majority",
    patches: [
      {
        file: "src/raft/timeouts/adaptive-timeouts.ts",
        find: "return this.fetchTimeoutMs * 1.5;",
        replace: "return this.fetchTimeoutMs * 1500;",
      },
    ],
  },
  {
    name: "voter-never-starts-election",
    detectedBy: "election-timeout-honored",
    description: "a voter that loses its leader never starts an election",
    favour: (plan) => ({
      ...plan,
      faults: [{ atMs: 3000, kind: "crash", target: "leader", downMs: 30_000 }],
    }),
    patches: [
      {
        file: "src/raft/fetching.ts",
        find: "if (core.isVoter) startElection(core, { atOnce, cause });\n  else becomeUnattached",
        replace: "becomeUnattached",
      },
      {
        file: "src/raft/fetching.ts",
        find: "if (core.nowMs < role.electionDeadlineMs) return;",
        replace: "if (core.nowMs > 0) return;",
      },
      {
        file: "src/raft/fetching.ts",
        find: 'if (role.kind === "unattached" && core.isVoter) return role.electionDeadlineMs;',
        replace: 'if (role.kind === "unattached" && core.isVoter) return Number.POSITIVE_INFINITY;',
      },
    ],
  },
  {
    name: "unbounded-begin-quorum-epoch",
    detectedBy: "bounded-peer-calls",
    description: "a leader sends BeginQuorumEpoch again while the last request is in flight",
    patches: [
      {
        file: "src/raft/leading.ts",
        find: "  announcement.pending = true;\n",
        replace: "  announcement.nextAtMs = core.nowMs + 1;\n",
      },
    ],
  },
];

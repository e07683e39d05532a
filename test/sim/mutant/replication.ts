/** Planted bugs in replication and commitment. */

import type { Mutant } from "./mutant.ts";

export const REPLICATION_MUTANTS: readonly Mutant[] = [
  {
    name: "fetch-before-flush",
    description: "a follower sends its next fetch before the records of the last one are on disk",
    patches: [
      {
        file: "src/controller/controller-node.ts",
        find: "this.#outbox.push(this.#peerCalls.begin(effect));",
        replace: "this.#outbox.pushBeforeWrite(this.#peerCalls.begin(effect));",
      },
    ],
  },
  {
    name: "commits-older-epoch-by-count",
    detectedBy: "own-epoch-first",
    description:
      "a leader commits records of an older epoch because a majority has them (Raft, figure 8)",
    patches: [
      {
        file: "src/raft/leading.ts",
        find: "if (reached > role.epochStartOffset) core.raiseHighWatermark(reached);",
        replace: "core.raiseHighWatermark(reached);",
      },
    ],
  },
  {
    name: "high-watermark-off-by-one",
    description: "a fetch at an offset acknowledges that offset too",
    patches: [
      {
        file: "src/raft/leading.ts",
        find: "core.log.endOffset,\n    ({ endOffset }) => endOffset,",
        replace: "core.log.endOffset,\n    ({ endOffset }) => endOffset + 1,",
      },
    ],
  },
  {
    name: "sent-counts-as-replicated",
    detectedBy: "committed-on-majority",
    description: "records count as replicated as soon as they are sent to a follower",
    patches: [
      {
        file: "src/raft/on-fetch.ts",
        find: "if (progress !== null) progress.highWatermarkSent = highWatermark;",
        replace:
          "if (progress !== null) progress.highWatermarkSent = highWatermark;\n  if (progress !== null && isVoter) progress.endOffset = core.log.endOffset;",
      },
    ],
  },
  {
    name: "truncates-committed",
    detectedBy: "committed-not-truncated",
    description: "a follower truncates one epoch too many, committed or not",
    patches: [
      {
        file: "src/raft/fetching.ts",
        find: "const own = log.endOffsetForEpoch(diverging.epoch);",
        replace: "const own = log.endOffsetForEpoch(diverging.epoch - 1);",
      },
      { file: "src/raft/fetching.ts", find: "endOffset >= core.highWatermark,", replace: "true," },
    ],
  },
  {
    name: "truncates-inside-batch",
    knownSeed: 299,
    description:
      "a follower truncates to the end of the leader's epoch although its own log has another epoch there",
    patches: [
      {
        file: "src/raft/fetching.ts",
        find: "own.epoch === diverging.epoch\n      ?",
        replace: "own.epoch >= 0\n      ?",
      },
    ],
  },
  {
    name: "divergence-ignored",
    description: "a leader serves a follower without comparing their logs",
    patches: [
      {
        file: "src/raft/on-fetch.ts",
        find: "return end.epoch === lastFetchedEpoch && end.endOffset >= fetchOffset ? null : end;",
        replace: "return end.endOffset >= 0 && lastFetchedEpoch >= 0 ? null : end;",
      },
    ],
  },
  {
    name: "batch-bytes-changed",
    detectedBy: "log-matching",
    description: "a follower stores a batch with a changed byte",
    patches: [
      {
        file: "src/raft/fetching.ts",
        find: "    core.log.append(batch);\n",
        replace:
          "    core.log.append({ ...batch, bytes: batch.bytes.map((byte, i) => (i === 20 ? byte ^ 1 : byte)) });\n",
      },
    ],
  },
  {
    name: "diverging-epoch-not-returned",
    detectedBy: "committed-agreement",
    description:
      "a follower whose log diverges is sent the next records instead of the diverging epoch",
    patches: [
      {
        file: "src/raft/on-fetch.ts",
        find: "const diverging = divergence(core, fetch);",
        replace: "const diverging = null;",
      },
    ],
  },
  {
    name: "appends-in-older-epoch",
    description: "a new leader appends in the epoch of the last batch of its log",
    patches: [
      {
        file: "src/raft/leading.ts",
        find: "const leaderEpoch = core.quorum.epoch;",
        replace: "const leaderEpoch = core.log.lastEpoch || core.quorum.epoch;",
      },
    ],
  },
  {
    name: "high-watermark-decreases",
    detectedBy: "high-watermark-monotonic",
    description: "a controller adopts a lower high watermark",
    patches: [
      {
        file: "src/raft/core.ts",
        find: "if (offset > this.highWatermark) this.highWatermark = offset;",
        replace: "this.highWatermark = offset;",
      },
    ],
  },
  {
    name: "high-watermark-beyond-log",
    description: "a follower adopts a high watermark beyond the end of its log",
    patches: [
      {
        file: "src/raft/fetching.ts",
        find: "Math.min(core.log.endOffset, Number(partition.highWatermark))",
        replace: "Number(partition.highWatermark)",
      },
    ],
  },
  {
    name: "observers-get-uncommitted",
    detectedBy: "observers-see-committed",
    description: "brokers are sent records that are not committed",
    patches: [
      {
        file: "src/raft/on-fetch.ts",
        find: "const endOffset = isVoter ? core.log.endOffset : core.highWatermark;",
        replace: "const endOffset = core.log.endOffset;",
      },
    ],
  },
  {
    name: "observers-lag-one-batch",
    detectedBy: "brokers-recover",
    description: "brokers are sent a batch only when the next one is committed",
    patches: [
      {
        file: "src/raft/on-fetch.ts",
        find: "const endOffset = isVoter ? core.log.endOffset : core.highWatermark;",
        replace: "const endOffset = isVoter ? core.log.endOffset : core.highWatermark - 1;",
      },
      {
        file: "src/raft/on-fetch.ts",
        find: "const hasNews = records.length > 0 || (!isVoter && highWatermark > knownHighWatermark);",
        replace: "const hasNews = records.length > 0;",
      },
    ],
  },
  {
    name: "fetches-never-parked",
    description: "a fetch without new records is answered at once instead of being parked",
    patches: [
      {
        file: "src/raft/on-fetch.ts",
        find: "if (!hasNews && core.nowMs < fetch.deadlineMs) return null;",
        replace: "",
      },
    ],
  },
  {
    name: "commits-diverging-records",
    description: "a follower adopts the high watermark of a response that tells it to truncate",
    patches: [
      {
        file: "src/raft/fetching.ts",
        find: "if (partition.divergingEpoch.epoch >= 0) return truncateDiverging(core, partition.divergingEpoch);",
        replace:
          "if (partition.divergingEpoch.epoch >= 0) {\n    core.raiseHighWatermark(Math.min(core.log.endOffset, Number(partition.highWatermark)));\n    return truncateDiverging === null;\n  }",
      },
    ],
  },
  {
    name: "high-watermark-needs-records",
    detectedBy: "convergence",
    description: "a follower ignores the high watermark of a response without records",
    patches: [
      {
        file: "src/raft/fetching.ts",
        find: "  core.raiseHighWatermark(Math.min(core.log.endOffset, Number(partition.highWatermark)));",
        replace:
          "  if (batches.length > 0) core.raiseHighWatermark(Math.min(core.log.endOffset, Number(partition.highWatermark)));",
      },
    ],
  },
  {
    name: "no-output-gate",
    description: "the platform sends responses before the writes that they depend on are on disk",
    patches: [],
    withoutOutputGate: true,
  },
  {
    name: "read-barrier-reused",
    knownSeed: 617,
    description: "a read uses a read barrier that started before the read",
    patches: [
      {
        file: "src/raft/read-barrier.ts",
        find: "if (isRequested || core.readBarrier === core.completedReadBarrier) core.readBarrier += 1;",
        replace: "if (core.readBarrier === core.completedReadBarrier) core.readBarrier += 1;",
      },
    ],
  },
  {
    name: "confirms-newest-read-barrier",
    knownSeed: 458,
    description: "a response confirms the newest read barrier instead of the one of its request",
    patches: [
      {
        file: "src/raft/read-barrier.ts",
        find: "confirmations.confirmedBarrier = confirmations.requestedBarrier ?? 0;",
        replace: "confirmations.confirmedBarrier = core.readBarrier;",
      },
    ],
  },
  {
    name: "confirms-any-leader",
    knownSeed: 12,
    description: "a voter confirms a read barrier of any leader and epoch",
    patches: [
      {
        file: "src/raft/read-barrier.ts",
        find: "  return { leaderEpoch: epoch, leaderId };\n}",
        replace: "  return { leaderEpoch: request.leaderEpoch, leaderId: request.leaderId };\n}",
      },
    ],
  },
  {
    name: "any-response-confirms",
    knownSeed: 120,
    description:
      "a leader takes every response to a read barrier as a confirmation, whatever its epoch",
    patches: [
      {
        file: "src/raft/read-barrier.ts",
        find: "if (leaderEpoch !== core.quorum.epoch || leaderId !== core.self.id) {",
        replace: "if (leaderEpoch === -1) {",
      },
    ],
  },
  {
    name: "stale-instance-confirms",
    description: "a replaced instance confirms a read barrier from memory",
    // Without write-behind its next storage access would end the stale instance.
    needsWriteBehind: true,
    patches: [
      {
        file: "src/raft/quorum-state.ts",
        find: "const stored = this.#store.leaderEpoch();",
        replace: "const stored = this.epoch;",
      },
    ],
  },
];

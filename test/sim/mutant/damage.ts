/**
 * Planted bugs in the verification of stored data, in the repair, and in the use of a wrong clock.
 */

import type { ScheduledFault } from "../fault.ts";
import type { Plan } from "../plan.ts";
import { NO_RATES } from "../world/network.ts";
import type { Mutant } from "./mutant.ts";

/**
 * Three voters with only these faults. Some lists expect controller 3 to lead, as it does in a part
 * of the seeds.
 */
function only(
  faults: (seed: number) => ScheduledFault[],
  faultyEvents = 5000,
): (plan: Plan) => Plan {
  return (plan) => ({
    ...plan,
    controllers: 3,
    skewMs: [0, 0, 0],
    olderBuilds: [],
    clients: 2,
    faultyEvents,
    totalEvents: 0,
    rates: NO_RATES,
    speeds: { delayMs: 5, spreadMs: 10, tailPerMille: 0, tailMs: 0, syncMs: 0, busyMs: 0 },
    faults: faults(plan.seed),
  });
}

/** Damages many rows of the leader at once, because it never reads most of them. */
function manyRows(kind: "flip-bit" | "lose-rows", table: string, count: number, column?: string) {
  return only((seed) =>
    Array.from({ length: count }, (_, i) => {
      const place = { table, draw: seed * count + i, restarts: i === count - 1 };
      return { atMs: 3000, kind, target: "leader", rows: 1, ...place, ...(column && { column }) };
    }),
  );
}

export const DAMAGE_MUTANTS: readonly Mutant[] = [
  {
    name: "state-value-not-verified",
    detectedBy: "reads-verified",
    description: "the value of a row of the state is not compared with its checksum",
    favour: manyRows("flip-bit", "state", 20, "value"),
    patches: [
      {
        file: "src/state/table/linked-version.ts",
        find: " || crc32c(value) !== valueChecksum",
        replace: "",
      },
    ],
  },
  {
    name: "state-links-not-verified",
    detectedBy: "reads-verified",
    description: "a row of the state counts as absent although a link points to it",
    favour: manyRows("lose-rows", "state", 20),
    patches: [
      {
        file: "src/state/table/sql-chain-reader.ts",
        find: "if (version !== undefined && covers(version, position)) return version;",
        replace: `if (version !== undefined && covers(version, position)) return version;
          const [after] = sql.all("SELECT key, offset FROM " + sql.table + " WHERE (key, offset) > (?, ?) LIMIT 1", key, offset);
          if (version !== undefined) return { ...version, next: after ?? CHAIN_END };`,
      },
    ],
  },
  {
    name: "log-rows-not-verified",
    detectedBy: "reads-verified",
    description: "a read of the log does not verify that each row continues the previous one",
    // The rebuild of the state reads the whole log.
    favour: only((draw) =>
      ["raft_batch", "state"].map((table) => {
        const place = { table, draw, restarts: table === "state" };
        return {
          atMs: 3000,
          kind: "lose-rows",
          target: 1,
          rows: table === "state" ? 1000 : 1,
          ...place,
        };
      }),
    ),
    patches: [
      {
        file: "src/raft/storage/batch-table.ts",
        find: "if (row.baseOffset !== next) throw missing(next);",
        replace: "",
      },
    ],
  },
  {
    name: "no-scrub-after-start",
    detectedBy: "healed",
    description: "damage stays in the rows that no request reads",
    favour: manyRows("flip-bit", "raft_batch", 1, "checksum"),
    patches: [
      {
        file: "src/controller/repair/verification/scrub.ts",
        find: "this.#pass ??= newPass(false, nowMs);",
        replace: "",
      },
    ],
  },
  {
    name: "recovery-ignores-floor",
    detectedBy: "leader-completeness",
    description:
      "a voter that has discarded its log votes as if it had never acknowledged a record",
    // The faults have to outlast the waits of both voters after their starts, which hide the bug.
    favour: only(
      () => [
        { atMs: 2000, kind: "crash", target: 1, downMs: 2000 },
        {
          atMs: 3000,
          kind: "lose-rows",
          target: 2,
          table: "raft_epoch",
          draw: 1,
          rows: 1,
          restarts: true,
        },
        { atMs: 3500, kind: "crash", target: 3, downMs: 20_000 },
      ],
      12_000,
    ),
    patches: [
      {
        file: "src/raft/vote-rules.ts",
        find: 'if (endsBefore(quorumState.floor)) return "records-missing";',
        replace: "",
      },
    ],
  },
  {
    name: "recovery-forgets-epoch",
    detectedBy: "epoch-monotonic",
    description: "a voter that has lost its vote begins again in epoch 0",
    favour: only(() => [{ atMs: 3000, kind: "lose-database", target: 1 }]),
    patches: [
      {
        file: "src/controller/repair/recovery/recovery-rules.ts",
        find: "floor: leader.logEnd, leaderEpoch: leader.epoch, leaderId: leader.id }",
        replace: "floor: leader.logEnd }",
      },
    ],
  },
  {
    name: "no-wait-after-start",
    detectedBy: "leader-completeness",
    description: "a voter takes part in an election before it has heard from the others",
    favour: only(() => [
      { atMs: 2000, kind: "crash", target: 1, downMs: 20_000 },
      { atMs: 2000, kind: "older-copy", target: 2, forMs: 2000, othersDownMs: 1900 },
    ]),
    patches: [
      {
        file: "src/raft/eligibility.ts",
        find: "const untilMs = nowMs + durationMs;",
        replace: "const untilMs = nowMs;",
      },
    ],
  },
  {
    name: "restarted-voter-fetches-at-once",
    detectedBy: "epoch-monotonic",
    description: "a voter that has lost its vote for a new leader supports the former one again",
    favour: only(() => [
      { atMs: 2000, kind: "older-copy", target: 2, forMs: 1500, othersDownMs: null },
      { atMs: 2200, kind: "isolate", target: 3, forMs: 1300 },
      { atMs: 3450, kind: "isolate", target: 1, forMs: 1500 },
    ]),
    patches: [
      {
        file: "src/raft/eligibility.ts",
        find: "return this.#mayAcknowledge;",
        replace: "return true;",
      },
    ],
  },
  {
    name: "skewed-controller-deletes",
    detectedBy: "deletes-by-right-clock",
    description: "a controller deletes by its own clock, also if that is a day ahead of the others",
    favour: (plan) => ({
      ...only(() => [
        { atMs: 3000, kind: "clock-step", target: "leader", byMs: 86_400_000, forMs: 9000 },
      ])(plan),
      snapshots: {
        "metadata.log.max.record.bytes.between.snapshots": "1500",
        "metadata.max.retention.ms": "60000",
        "quorate.cleaning.interval.ms": "200",
      },
    }),
    patches: [
      {
        file: "src/controller/quorum/peers/quorum-clock.ts",
        find: "if (this.#peers.length === 0) return true;",
        replace: "return true;",
      },
    ],
  },
];

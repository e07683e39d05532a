/**
 * PartitionChangeRecords, compared with those of Kafka's own builder, and their general properties.
 */

import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Uuid } from "../../../../src/base/uuid.ts";
import {
  decodeRecord,
  encodeRecord,
  type NewRecord,
} from "../../../../src/protocol/metadata-record.ts";
import type { PartitionState } from "../../../../src/state/model/metadata-view.ts";
import type { ElectionMode } from "../../../../src/state/partitions/leader-election.ts";
import { partitionAfter } from "../../../../src/state/partitions/partition-after.ts";
import {
  type ChangeRules,
  type PartitionTarget,
  partitionChange,
} from "../../../../src/state/partitions/partition-change.ts";
import {
  reassignmentRevert,
  reassignmentTo,
} from "../../../../src/state/partitions/partition-reassignment.ts";
import {
  defaultDirectory,
  directory,
  modeOf,
  partitionOf,
  type Row,
  SHORT_NAMES,
} from "../../../kafka/recording/partition-changes.ts";
import { kafkaFixture } from "../../../support/kafka-fixtures.ts";

const AT = { topicId: "AAAAAAAAAAEAAAAAAAAAAg", partitionIndex: 3 };
const DIR = (broker: number) => `AAAAAAAAAAcAAAAAAAAA${"ABCDEFGH"[broker]}A`;

const AT_RECORD: Change["data"] = { topicId: AT.topicId, partitionId: AT.partitionIndex };
const NOTHING: Change["data"] = { topicId: "", partitionId: -1 };

interface Case {
  readonly partition: PartitionState;
  readonly mode: ElectionMode;
  readonly elrEnabled: boolean;
  readonly minInsyncReplicas: number;
  readonly acceptable: readonly number[];
  readonly target: Omit<PartitionTarget, "topicId" | "partitionIndex">;
  /** The fields that Kafka set; null when it wrote no record. */
  readonly written: object | null;
}

type Change = Extract<NewRecord, { type: "partitionChange" }>;

function changeOf({ partition, target, acceptable, ...rules }: Omit<Case, "written">) {
  return partitionChange(
    partition,
    { ...AT, ...target },
    { ...rules, recordVersion: 2, isAcceptable: (id) => acceptable.includes(id) },
  ) as Change | null;
}

function partition(state: Partial<PartitionState> & Pick<PartitionState, "replicas">) {
  return {
    directories: state.replicas.map(DIR),
    isr: state.replicas,
    elr: [],
    lastKnownElr: [],
    removingReplicas: [],
    addingReplicas: [],
    leader: state.replicas[0] ?? -1,
    leaderRecoveryState: 0,
    leaderEpoch: 5,
    partitionEpoch: 9,
    ...state,
  };
}

it("PartitionChangeRecords equal those that Kafka 4.3.1 wrote for the same partitions", () => {
  const path = new URL("../../../fixtures/kafka-4.3.1/partition-changes.jsonl", import.meta.url);
  const cases = readFileSync(path, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Case);
  expect(cases).toHaveLength(400);
  for (const each of cases) {
    const { topicId: _, partitionId: __, ...written } = changeOf(each)?.data ?? NOTHING;
    expect({ ...each, written: Object.keys(written).length > 0 ? written : null }).toEqual(each);
  }
});

function targetOf(state: PartitionState, [kind, what, where]: Row[13]): Case["target"] {
  const without = state.isr.filter((id) => id !== what);
  switch (kind) {
    case "stay":
      return {};
    case "without":
      return { isr: without };
    case "unclean":
      return { isr: without, uncleanShutdown: [what as number] };
    case "isr":
      return { isr: what as number[], leaderRecoveryState: 0 };
    case "dir": {
      const moved = (id: number | undefined, dir: Uuid) =>
        id === what ? directory(where ?? 0) : dir;
      return { directories: state.directories.map((dir, i) => moved(state.replicas[i], dir)) };
    }
    case "reassign":
      return reassignmentTo(state, what as number[]);
    default: {
      const revert = reassignmentRevert(state);
      expect(revert?.unclean).toBe(what);
      return revert?.target ?? {};
    }
  }
}

function written(record: Row[14]): object | null {
  if (record === 0) return null;
  const fields = Object.entries(record).map(([name, value]) => [
    SHORT_NAMES[name] ?? name,
    name === "dirs" ? (value as number[]).map(directory) : value,
  ]);
  return { ...AT_RECORD, ...Object.fromEntries(fields) };
}

it("PartitionChangeRecords with reassignments, ELRs and directories equal those of the newest Kafka", () => {
  const rows = kafkaFixture<Row>("partition-changes");
  expect(rows).toHaveLength(3000);
  for (const row of rows) {
    const state = partitionOf(row);
    const target = targetOf(state, row[13]);
    const made = partitionChange(
      state,
      { ...AT, ...target, directoryOf: defaultDirectory },
      {
        mode: modeOf(row),
        elrEnabled: row[10] === 1,
        minInsyncReplicas: row[11],
        recordVersion: 2,
        isAcceptable: (id) => row[12].includes(id),
      },
    );
    const kafkas = written(row[14]) as Change["data"] | null;
    const { eligibleLeaderReplicas: _, ...rest } = made?.data ?? AT_RECORD;
    const { eligibleLeaderReplicas, ...kafkasRest } = kafkas ?? AT_RECORD;
    const { replicas, elr, isr } = partitionAfter(state, made?.data ?? AT_RECORD);
    // Kafka's ELR keeps a removed replica, also when it is added again, although its log is gone.
    const hasLog = (id: number) => state.replicas.includes(id) && replicas.includes(id);
    const kafkasElr = eligibleLeaderReplicas ?? state.elr;
    if (row[10] === 0 || [...state.elr, ...kafkasElr].every(hasLog)) {
      expect({ row, made: made?.data ?? null }).toEqual({ row, made: kafkas });
      continue;
    }
    const eligible = [...state.isr, ...state.elr].filter(hasLog);
    const { leader = -1 } = kafkasRest;
    const electsFormerReplica = state.elr.includes(leader) && !hasLog(leader);
    if (rest.leader === kafkasRest.leader && !electsFormerReplica) {
      expect({ row, rest, elr }).toEqual({ row, rest: kafkasRest, elr: kafkasElr.filter(hasLog) });
      continue;
    }
    // Only a replica with its log replaces Kafka's choice, or else the last known leader.
    const allowed = [-1, state.leader, ...eligible, ...state.lastKnownElr];
    if (modeOf(row) !== "unclean") expect(allowed).toContain(rest.leader ?? state.leader);
    expect({ row, elr }).toEqual({ row, elr: elr.filter((id) => hasLog(id) && !isr.includes(id)) });
  }
});

describe("PartitionChangeRecord examples", () => {
  const rules: ChangeRules = {
    mode: "online",
    elrEnabled: false,
    minInsyncReplicas: 2,
    recordVersion: 2,
    isAcceptable: (id) => id !== 1,
  };
  const data = (state: PartitionState, target: object, change: Partial<ChangeRules> = {}) =>
    partitionChange(state, { ...AT, ...target }, { ...rules, ...change })?.data ?? null;
  const named = AT_RECORD;

  it("without eligible leader replicas the last member stays in the ISR", () => {
    const alone = partition({ replicas: [1, 2], isr: [1] });
    expect(data(alone, { isr: [] })).toEqual({ ...named, leader: -1 });
    expect(data({ ...alone, leader: -1 }, { isr: [] })).toBeNull();
  });

  it("an unclean leader election elects any active replica and sets the recovery state", () => {
    const alone = partition({ replicas: [1, 2], isr: [1] });
    expect(data(alone, { isr: [] }, { mode: "unclean" })).toEqual({
      ...named,
      isr: [2],
      leader: 2,
      leaderRecoveryState: 1,
    });
  });

  it("a replica that leaves an ISR below the minimum joins the ELR, and the last known leader is stored (KIP-966)", () => {
    const elr = { elrEnabled: true };
    const full = partition({ replicas: [1, 2] });
    expect(data(full, { isr: [2] }, elr)).toEqual({
      ...named,
      isr: [2],
      leader: 2,
      eligibleLeaderReplicas: [1],
    });
    const alone = partition({ replicas: [1, 2], isr: [1], elr: [2] });
    expect(data(alone, { isr: [] }, { ...elr, isAcceptable: () => false })).toEqual({
      ...named,
      isr: [],
      leader: -1,
      eligibleLeaderReplicas: [1, 2],
      lastKnownElr: [1],
    });
    const down = partition({ ...alone, isr: [], elr: [1, 2], lastKnownElr: [1], leader: -1 });
    expect(data(down, {}, elr)).toEqual({
      ...named,
      isr: [2],
      leader: 2,
      eligibleLeaderReplicas: [1],
      lastKnownElr: [],
    });
    const lost = partition({ ...down, elr: [], lastKnownElr: [2] });
    expect(data(lost, {}, elr)).toEqual({
      ...named,
      isr: [2],
      leader: 2,
      leaderRecoveryState: 1,
      lastKnownElr: [],
    });
  });

  it("a replica that a reassignment removes does not enter the ELR", () => {
    const shrinking = partition({ replicas: [2, 3, 1], removingReplicas: [1, 3], leader: 2 });
    expect(data(shrinking, {}, { elrEnabled: true })).toEqual({
      ...named,
      isr: [2],
      replicas: [2],
      directories: [DIR(2)],
      removingReplicas: [],
      leader: 2,
    });
  });

  it("a preferred leader election elects the first replica, and other elections keep the leader", () => {
    const moved = partition({ replicas: [2, 3], leader: 3 });
    expect(data(moved, {})).toBeNull();
    expect(data(moved, {}, { mode: "preferred" })).toEqual({ ...named, leader: 2 });
  });
});

/**
 * Valid partitions: the leader is in the ISR, ISR and ELR are disjoint, and the ISR is empty only
 * with an ELR.
 */
const anyCase = fc
  .record({
    all: fc.shuffledSubarray([1, 2, 3, 4, 5], { minLength: 1 }),
    inIsr: fc.array(fc.boolean(), { minLength: 5, maxLength: 5 }),
    inElr: fc.array(fc.boolean(), { minLength: 5, maxLength: 5 }),
    moving: fc.array(fc.constantFrom("stays", "stays", "removed", "added"), {
      minLength: 5,
      maxLength: 5,
    }),
    wantedIsr: fc.option(fc.array(fc.boolean(), { minLength: 5, maxLength: 5 })),
    led: fc.boolean(),
    mode: fc.constantFrom<ElectionMode>("preferred", "online", "unclean"),
    elrEnabled: fc.boolean(),
    minInsyncReplicas: fc.integer({ min: 1, max: 3 }),
    acceptable: fc.subarray([1, 2, 3, 4, 5]),
    leaderRecoveryState: fc.constantFrom(0, 1),
  })
  .map(({ all, inIsr, inElr, moving, wantedIsr, led, leaderRecoveryState, ...given }) => {
    const { acceptable: living, ...rules } = given;
    const picked = all.filter((_, i) => inIsr[i]);
    const isr = picked.length > 0 || rules.elrEnabled ? picked : all.slice(0, 1);
    const elr = rules.elrEnabled ? all.filter((id, i) => inElr[i] && !isr.includes(id)) : [];
    const state = partition({
      replicas: all,
      isr,
      elr: elr.sort(),
      leader: led ? (isr[0] ?? -1) : -1,
      leaderRecoveryState,
      removingReplicas: all.filter((_, i) => i > 0 && moving[i] === "removed").sort(),
      addingReplicas: all.filter((_, i) => i > 0 && moving[i] === "added").sort(),
    });
    const wanted = isr.filter((_, i) => wantedIsr?.[i] ?? true);
    // A leader may remove active followers from the ISR. Other removals follow from a broker that
    // is shutting down.
    const acceptable = living.filter(
      (id) => wanted.includes(state.leader) || !isr.includes(id) || wanted.includes(id),
    );
    return { partition: state, target: { isr: wanted }, acceptable, ...rules };
  });

function merged(state: PartitionState, record: NewRecord): PartitionState {
  const decoded = decodeRecord(encodeRecord(record));
  if (decoded.type !== "partitionChange") throw new Error("not a change");
  return partitionAfter(state, decoded.data);
}

describe("PartitionChangeRecord properties", () => {
  it("any PartitionChangeRecord results in a valid partition", async () => {
    await fc.assert(
      fc.property(anyCase, (each) => {
        const record = changeOf(each);
        if (record === null) return;
        const { replicas, isr, elr, leader, directories, ...rest } = merged(each.partition, record);
        expect(new Set(replicas).size).toBe(replicas.length);
        expect(directories).toEqual(replicas.map(DIR));
        expect(replicas).toEqual(expect.arrayContaining([...isr]));
        const known = [...each.partition.replicas, ...each.partition.elr];
        expect(known).toEqual(expect.arrayContaining([...elr]));
        expect(elr.filter((id) => isr.includes(id))).toEqual([]);
        if (leader >= 0) expect(isr).toContain(leader);
        if (!each.elrEnabled) expect(isr).not.toEqual([]);
        if (leader >= 0 && rest.leaderEpoch > each.partition.leaderEpoch) {
          const bumpedOnly = leader === each.partition.leader;
          expect(bumpedOnly || each.acceptable.includes(leader)).toBe(true);
        }
        expect(rest.partitionEpoch).toBe(each.partition.partitionEpoch + 1);
        expect(rest.leaderEpoch - each.partition.leaderEpoch).toBe(
          record.data.leader !== undefined ? 1 : 0,
        );
      }),
      { numRuns: 500 },
    );
  });

  it("a PartitionChangeRecord has the same effect before and after encoding", async () => {
    await fc.assert(
      fc.property(anyCase, (each) => {
        const record = changeOf(each);
        if (record === null) return;
        const left = partitionAfter(each.partition, record.data);
        expect(left).toEqual(merged(each.partition, record));
      }),
      { numRuns: 500 },
    );
  });

  it("a repeated partition change results in no record, except for an ELR that is no longer needed", async () => {
    await fc.assert(
      fc.property(anyCase, (each) => {
        const { addingReplicas, removingReplicas } = each.partition;
        fc.pre(addingReplicas.length + removingReplicas.length === 0);
        const record = changeOf(each);
        if (record === null) return;
        const changed = merged(each.partition, record);
        const again = changeOf({ ...each, partition: changed, target: {} });
        if (!each.elrEnabled) expect(again).toBeNull();
        else if (again !== null)
          expect(again.data).toEqual({ ...AT_RECORD, eligibleLeaderReplicas: [] });
      }),
      { numRuns: 500 },
    );
  });
});

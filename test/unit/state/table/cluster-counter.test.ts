/** The counts of topics and partitions equal a full count after any batches and truncations. */

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  decodeRecord,
  encodeRecord,
  type NewRecord,
} from "../../../../src/protocol/metadata-record.ts";
import { applyBatch } from "../../../../src/state/metadata-writer.ts";
import { ClusterCounter } from "../../../../src/state/table/cluster-counter.ts";
import { type ClusterCounts, CountChanges } from "../../../../src/state/table/cluster-counts.ts";
import { MetadataReader } from "../../../../src/state/table/metadata-reader.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { uuid } from "../cluster-state.ts";
import { record } from "../records.ts";

const NO_CHANGE = -2;
const RECOVERING = 1;

/** A log with its state and its counter, and a direct count of the committed state. */
class CountedLog {
  readonly store = new MemoryVersionedStore();
  counter = new ClusterCounter(0);
  endOffset = 0;
  committedOffset = 0;
  nowMs = 0;

  append(records: readonly NewRecord[]): void {
    const lastOffset = this.endOffset + records.length - 1;
    const decoded = records.map((each) => decodeRecord(encodeRecord(each)));
    const changes = applyBatch(this.store, { lastOffset, records: decoded });
    this.counter.onBatch(lastOffset, changes);
    this.endOffset = lastOffset + 1;
  }

  truncate(endOffset: number): void {
    this.store.truncate(endOffset);
    this.counter.onTruncate(endOffset);
    this.endOffset = endOffset;
  }

  commit(endOffset: number): void {
    this.committedOffset = endOffset;
    this.counter.onCommit(endOffset);
  }

  /** Simulates a restart: all memory is lost. */
  restart(): void {
    this.counter = new ClusterCounter(this.endOffset);
  }

  view(): MetadataReader {
    return new MetadataReader(this.store, this.committedOffset - 1);
  }

  counts(): ClusterCounts | null {
    return this.counter.counts(() => this.view(), this.nowMs);
  }

  counted(): ClusterCounts {
    const view = this.view();
    const topics = [...view.topics("", 1_000_000)];
    const partitions = topics.flatMap(({ topicId }) =>
      [...view.partitions(topicId)].map(({ partition }) => partition),
    );
    return {
      topics: topics.length,
      partitions: partitions.length,
      offlinePartitions: partitions.filter(({ leader }) => leader === -1).length,
      underReplicatedPartitions: partitions.filter(
        (one) =>
          one.leader !== -1 && one.isr.length + one.addingReplicas.length < one.replicas.length,
      ).length,
      reassigningPartitions: partitions.filter(
        (one) => one.addingReplicas.length + one.removingReplicas.length > 0,
      ).length,
      imbalancedPartitions: partitions.filter(({ leader, replicas }) => leader !== replicas[0])
        .length,
    };
  }
}

const TOPICS = [1, 2, 3];
const BROKERS = [1, 2, 3];

const anyChange = fc.record({
  kind: fc.constantFrom("create", "create", "change", "change", "change", "remove", "clear"),
  topic: fc.constantFrom(...TOPICS),
  index: fc.constantFrom(0, 1, 127, 128, 300),
  replicas: fc.shuffledSubarray(BROKERS, { minLength: 1 }),
  leader: fc.constantFrom(-1, NO_CHANGE, ...BROKERS),
  movesReplicas: fc.boolean(),
});
type Change = typeof anyChange extends fc.Arbitrary<infer T> ? T : never;

const anyStep = fc.oneof(
  { weight: 6, arbitrary: fc.array(anyChange, { minLength: 1, maxLength: 5 }) },
  { weight: 2, arbitrary: fc.record({ cut: fc.nat(3) }) },
  { weight: 4, arbitrary: fc.record({ commit: fc.nat(4) }) },
  { weight: 2, arbitrary: fc.record({ ask: fc.constant(true) }) },
  { weight: 1, arbitrary: fc.record({ restart: fc.constant(true) }) },
);

/** The existing partitions by topic. */
type Known = Map<number, Set<number>>;

function recordsOf({ kind, topic, index, replicas, leader, movesReplicas }: Change, known: Known) {
  const topicId = uuid(topic);
  const partitions = known.get(topic);
  if (kind === "create") {
    known.set(topic, new Set([...(partitions ?? []), index]));
    const first = partitions === undefined ? [record("topic", { topicId, name: `t${topic}` })] : [];
    const named = leader === NO_CHANGE ? -1 : leader;
    const state = { replicas, isr: replicas, leader: named, leaderEpoch: 0, partitionEpoch: 0 };
    return [...first, record("partition", { topicId, partitionId: index, ...state }, 2)];
  }
  if (partitions === undefined) return [];
  if (kind === "clear") return [record("clearElr", { topicName: `t${topic}` })];
  if (kind === "remove") {
    known.delete(topic);
    return [record("removeTopic", { topicId })];
  }
  if (!partitions.has(index)) return [];
  const moved = movesReplicas ? { replicas } : {};
  return [record("partitionChange", { topicId, partitionId: index, leader, ...moved }, 2)];
}

describe("cluster counts", () => {
  it("cluster counts equal a full count after any commits, truncations and restarts", async () => {
    let compared = 0;
    await fc.assert(
      fc.property(fc.array(anyStep, { maxLength: 30 }), (steps) => {
        const log = new CountedLog();
        let known: Known = new Map();
        /** The ends of the batches that can be truncated, with the partitions at that time. */
        let ends: { endOffset: number; known: Known }[] = [{ endOffset: 0, known: new Map() }];
        for (const step of steps) {
          if (Array.isArray(step)) {
            const records = step.flatMap((change) => recordsOf(change, known));
            if (records.length === 0) continue;
            log.append(records);
            ends.push({ endOffset: log.endOffset, known: new Map(known) });
          } else if ("cut" in step) {
            const open = ends.filter(({ endOffset }) => endOffset >= log.committedOffset);
            const at = open.at(-1 - step.cut) ?? open[0];
            if (at === undefined) continue;
            log.truncate(at.endOffset);
            known = new Map(at.known);
            ends = ends.filter(({ endOffset }) => endOffset <= at.endOffset);
          } else if ("commit" in step) {
            const open = ends.filter(({ endOffset }) => endOffset >= log.committedOffset);
            log.commit((open[step.commit] ?? open.at(-1))?.endOffset ?? 0);
          } else if ("restart" in step) {
            log.restart();
            log.commit(log.committedOffset);
          } else {
            const counts = log.counts();
            if (counts !== null) {
              expect(counts).toEqual(log.counted());
              compared += 1;
            }
          }
        }
        log.commit(log.endOffset);
        expect(log.counts()).toEqual(log.counted());
      }),
      { numRuns: 400 },
    );
    expect(compared).toBeGreaterThan(100);
  });

  it("cluster counts wait until the log before the start is committed or truncated", () => {
    const log = new CountedLog();
    log.append([record("topic", { topicId: uuid(1), name: "a" })]);
    log.append([record("topic", { topicId: uuid(2), name: "b" })]);
    log.restart();
    log.commit(1);
    expect(log.counts()).toBe(null);
    log.truncate(1);
    expect(log.counts()).toMatchObject({ topics: 1 });
    log.append([record("topic", { topicId: uuid(3), name: "c" })]);
    expect(log.counts()).toMatchObject({ topics: 1 });
    log.commit(2);
    expect(log.counts()).toMatchObject({ topics: 2 });
  });

  it("cluster counts of a large cluster are determined in steps while the cluster changes", () => {
    const log = new CountedLog();
    const names = Array.from({ length: 7500 }, (_, i) => `t${String(i).padStart(5, "0")}`);
    log.append(names.map((name, i) => record("topic", { topicId: largeId(i), name })));
    log.commit(log.endOffset);
    expect(log.counts()).toBe(null);
    expect(log.counter.nextDeadlineMs()).toBe(10);
    // One topic that the count has passed, and one that it has not reached.
    log.append([record("removeTopic", { topicId: largeId(0) })]);
    log.append([record("removeTopic", { topicId: largeId(7400) })]);
    log.commit(log.endOffset);
    let steps = 0;
    for (; log.counter.nextDeadlineMs() !== Number.POSITIVE_INFINITY; steps++) {
      log.nowMs = log.counter.nextDeadlineMs();
      log.counter.onDeadline(log.nowMs);
    }
    expect(steps).toBe(3);
    expect(log.counts()).toEqual({ ...log.counted(), topics: 7498 });
  });

  it("cluster counts of an empty cluster are 0", () => {
    const log = new CountedLog();
    log.commit(0);
    const nothing = {
      topics: 0,
      partitions: 0,
      offlinePartitions: 0,
      imbalancedPartitions: 0,
      underReplicatedPartitions: 0,
      reassigningPartitions: 0,
    };
    expect(log.counts()).toEqual(nothing);
  });
});

function largeId(i: number): string {
  return `id-${String(i).padStart(18, "0")}A`;
}

describe("election counts", () => {
  const partition = { topicId: uuid(1), partitionId: 0 };
  const created = [
    record("topic", { topicId: uuid(1), name: "a" }),
    record(
      "partition",
      {
        ...partition,
        replicas: [1, 2],
        isr: [1],
        leader: 1,
        eligibleLeaderReplicas: [2],
        leaderEpoch: 0,
        partitionEpoch: 0,
      },
      2,
    ),
  ];
  const electedAfter = (...records: NewRecord[]) => {
    const log = new CountedLog();
    log.append(created);
    for (const each of records) log.append([each]);
    log.commit(log.endOffset);
    const { uncleanElections, electionsFromElr } = log.counter.elections;
    return [uncleanElections, electionsFromElr];
  };
  const change = (changes: object) => record("partitionChange", { ...partition, ...changes }, 2);

  it("an election counts as unclean when the record sets the recovery state", () => {
    expect(electedAfter()).toEqual([0, 0]);
    expect(electedAfter(change({ leader: 1, leaderRecoveryState: RECOVERING }))).toEqual([1, 0]);
    expect(electedAfter(change({ leader: 1, leaderRecoveryState: 0 }))).toEqual([0, 0]);
  });

  it("an election counts as an election from the ELR when the leader was in it", () => {
    expect(electedAfter(change({ leader: 2, eligibleLeaderReplicas: [] }))).toEqual([0, 1]);
    expect(electedAfter(change({ eligibleLeaderReplicas: [] }), change({ leader: 2 }))).toEqual([
      0, 0,
    ]);
  });

  it("elections are counted once they are committed, and not for new partitions", () => {
    const log = new CountedLog();
    log.append(created);
    log.append([change({ leader: 1, leaderRecoveryState: RECOVERING })]);
    log.commit(2);
    expect(log.counter.elections.uncleanElections).toBe(0);
    log.commit(3);
    log.commit(3);
    expect(log.counter.elections.uncleanElections).toBe(1);
  });
});

it("the counts at an earlier offset are known for recent batches only", () => {
  const counter = new ClusterCounter(0);
  const view = () => new MetadataReader(new MemoryVersionedStore(), -1);
  counter.onCommit(0);
  counter.counts(view, 0);
  const changes = new CountChanges();
  changes.addTopic();
  for (let offset = 0; offset < 5000; offset++) counter.onBatch(offset, changes);
  counter.onCommit(5000);
  const topicsAt = (offset: number) => counter.countsAt(offset, view, 0)?.topics;
  expect([2998, 2999, 4999].map(topicsAt)).toEqual([undefined, 3000, 5000]);
});

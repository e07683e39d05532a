/**
 * What follows from the sizes that brokers report: the use of their disks, and the progress of
 * copies.
 */

import { expect, test } from "vitest";
import { type Move, predictCopies } from "../../../../cli/sizes/copies.ts";
import { copiesBetween, copyLines, type Sample } from "../../../../cli/sizes/copy-progress.ts";
import { checkDisks } from "../../../../cli/sizes/disk-check.ts";
import { diskUse } from "../../../../cli/sizes/disk-use.ts";
import type { LogDir, LogDirs } from "../../../../cli/sizes/log-dirs.ts";

const MIB = 2 ** 20;

/** A directory of 100 bytes with partitions of the topic t. */
function directory(sizes: Record<number, number>, fields: Partial<LogDir> = {}): LogDir {
  const replicas = new Map(Object.entries(sizes).map(([index, bytes]) => [`t-${index}`, bytes]));
  const usedBytes = [...replicas.values()].reduce((a, b) => a + b, 0);
  return { totalBytes: 100, usedBytes, isCordoned: false, replicas, ...fields };
}

/** The brokers 1, 2 and so on, with one directory each. */
function brokers(...all: Record<number, number>[]): LogDirs {
  return new Map(all.map((sizes, index) => [index + 1, [directory(sizes)]]));
}

function move(partition_id: number, from_replicas: number[], to_replicas: number[]): Move {
  return { topic_name: "t", partition_id, from_replicas, to_replicas };
}

function check(logDirs: LogDirs, moves: Move[], started: Move[] = []) {
  const sizes = {
    logDirs,
    backlog: predictCopies(logDirs, started, { areStarted: true }),
    gaps: [],
  };
  return checkDisks(sizes, moves, { maxDiskPercent: 85, rate: 10 });
}

test("the peak of an exchange has both replicas, and the busiest broker sets the duration", () => {
  const result = check(brokers({ 0: 50, 2: 10 }, { 1: 30 }), [
    move(0, [1], [2]),
    move(1, [2], [1]),
  ]);
  expect(result).toMatchObject({ copied_bytes: 80, min_duration_ms: 5000, full_broker_ids: [1] });
  expect(result.brokers.map(Object.values)).toEqual([
    [1, 60, 40, 60, 90, 40],
    [2, 30, 50, 30, 80, 50],
  ]);
});

test("a broker above the limit may give replicas away", () => {
  const result = check(brokers({ 0: 50, 1: 45 }, {}), [move(0, [1], [2])]);
  expect(result).toMatchObject({ full_broker_ids: [], unchecked: [] });
});

test("the peak includes what a replica that is out of sync has yet to copy", () => {
  const logDirs = brokers({ 0: 60, 1: 30 }, { 0: 5 });
  const result = check(logDirs, [move(1, [1], [2])], [move(0, [1], [1, 2])]);
  expect(result).toMatchObject({ copied_bytes: 30, full_broker_ids: [2] });
  expect(result.brokers[1]).toMatchObject({ disk_percent_before: 5, disk_percent_peak: 90 });
});

test("a partition that is being reassigned has the size of its old replica, not of the incomplete copy", () => {
  const logDirs = brokers({ 0: 60 }, { 0: 5 }, { 1: 40 });
  const result = check(logDirs, [move(0, [2], [3])], [move(0, [1], [2])]);
  expect(result).toMatchObject({ copied_bytes: 60, full_broker_ids: [3] });
});

test("a dead broker needs no report unless it is a destination, or has the only replica", () => {
  const logDirs = brokers({ 0: 10 }, {});
  expect(check(logDirs, [move(0, [9, 1], [2, 1])])).toMatchObject({
    copied_bytes: 10,
    unchecked: [],
  });
  expect(check(logDirs, [move(0, [1], [9]), move(1, [9], [2])]).unchecked).toEqual([
    "No broker has reported the size of t/1.",
    "The plan copies to broker 9, whose disk usage is unknown.",
  ]);
});

test("new replicas go to the directory with the fewest replicas, however full it is, unless it is cordoned", () => {
  const [roomy, full] = [directory({ 0: 1, 1: 1, 2: 1 }), directory({ 3: 70 })];
  const arrivals = { count: 1, bytes: 20, largestBytes: 20 };
  expect(diskUse([roomy, full], arrivals)).toEqual({ before: 0.7, peak: 0.9, after: 0.9 });
  expect(diskUse([roomy, { ...full, isCordoned: true }], arrivals)?.peak).toBe(0.23);
});

test("empty directories share the new replicas, and one of them may also get the largest", () => {
  const directories = [directory({}), directory({}), directory({}), directory({})];
  const use = diskUse(directories, { count: 40, bytes: 200, largestBytes: 10 });
  expect(use).toEqual({ before: 0, peak: 0.6, after: 0.5 });
});

/** Broker 1 leads two partitions with two further replicas in sync, and broker 2 copies both. */
function sample(seconds: number, leaderMib: number, copiedMib: number): Sample {
  const fields = { topic_name: "t", leader_id: 1, isr: [1, 3, 4], adding_replicas: [2] };
  return {
    timeMs: 1000 * seconds,
    partitions: [0, 1].map((partition_id) => ({ ...fields, partition_id })),
    logDirs: brokers({ 0: leaderMib * MIB, 1: 10 * MIB }, { 0: copiedMib * MIB }),
    gaps: [],
  };
}

function lines(earlier: Sample | null, now: Sample, rateMib: number): string[] {
  const operation = { moves: now.partitions, rate_bytes_per_second: rateMib * MIB };
  return copyLines(copiesBetween(earlier, now), operation);
}

test("the needed rate is what producers write times the followers, and applies to all copies of the leader", () => {
  expect(lines(sample(0, 70, 0), sample(10, 82, 2), 3)).toEqual([
    "Remaining  90 MiB of 2 copies in progress, growing by 1 MiB/s",
    "Falling behind t/0, t/1: new messages alone need a rate of 3.6 MiB/s. Run `quorate reassignment rate 8MiB`.",
  ]);
});

test.each([8, 0])("a rate of %i MiB/s gets no advice, since it is enough", (rateMib) => {
  expect(lines(sample(0, 70, 0), sample(10, 82, 42), rateMib)).toEqual([
    "Remaining  50 MiB of 2 copies in progress, shrinking by 3 MiB/s",
  ]);
});

test("one sample gives no trend, and a broker without a report gives no bytes", () => {
  const now = sample(0, 70, 0);
  expect(lines(null, now, 1)).toEqual(["Remaining  80 MiB of 2 copies in progress"]);
  expect(lines(null, { ...now, logDirs: brokers({ 0: 1, 1: 1 }) }, 1)).toEqual([]);
});

/** What a crash may leave on a disk, and which part of its log survives any crash. */

import * as fc from "fast-check";
import { beforeEach, describe, expect, test } from "vitest";
import type { FormatDocument } from "../../../src/controller/call-data/format-document.ts";
import { type Batch, encodeBatch, readBatch } from "../../../src/protocol/record-batch.ts";
import { type ElectionState, NO_ELECTION } from "../../../src/raft/storage/election-store.ts";
import { Disk } from "./disk.ts";
import { entryOf } from "./indexed-log.ts";
import { JournaledState } from "./journaled-state.ts";

let disk: Disk;

beforeEach(() => {
  disk = new Disk();
});

/** `content` distinguishes batches with the same offset and epoch. */
function batch(baseOffset: number, { epoch = 1, size = 1, content = 0 } = {}): Batch {
  const records = Array.from({ length: size }, () => ({ key: null, value: new Uint8Array(1) }));
  const written = { baseOffset, leaderEpoch: epoch, timestampMs: content, control: false, records };
  return readBatch(encodeBatch(written))!;
}

const electionOf = (leaderEpoch: number): ElectionState => ({ ...NO_ELECTION, leaderEpoch });

function formatOf(metadataVersion: number): FormatDocument {
  return {
    clusterId: "a-cluster",
    controllers: [],
    metadataVersion,
    features: {},
    accessToken: null,
  };
}

/**
 * One row that is written at every offset, one at every third offset, and an occasional deletion.
 */
const rowsAt = (offset: number) =>
  ["newest", `third-${offset % 3}`].map((key) => ({
    key,
    value: offset % 5 === 4 ? null : Uint8Array.of(offset),
  }));

/** Appends a batch of one record and writes its rows. */
function append(offset: number, epoch = 1): void {
  disk.append(batch(offset, { epoch }));
  disk.putRows(offset, rowsAt(offset));
}

function truncate(endOffset: number): void {
  disk.truncateLog(endOffset);
  disk.truncateState(endOffset);
}

function transaction(write: () => void, storedEndOffset?: number): void {
  disk.begin();
  write();
  disk.commit(storedEndOffset);
}

const newestRow = () => disk.state.get("newest", 1000)?.value[0] ?? null;

describe("crashes", () => {
  test.each([0, 1, 2, 3])(
    "a crash keeps the first %d of three unsynced transactions, in every store",
    (kept) => {
      for (const n of [0, 1, 2]) {
        transaction(() => {
          append(n);
          disk.saveElection(electionOf(n + 1));
          disk.saveFormat(formatOf(n + 1));
        });
      }
      expect(disk.pendingTransactions).toBe(3);
      disk.crash(kept);
      expect([disk.log.endOffset, disk.log.entries.length, disk.durableEndOffset]).toEqual([
        kept,
        kept,
        kept,
      ]);
      expect([disk.state.lastOffset, newestRow()]).toEqual([
        kept - 1,
        kept === 0 ? null : kept - 1,
      ]);
      expect(disk.election).toEqual(kept === 0 ? null : electionOf(kept));
      expect(disk.format).toEqual(kept === 0 ? null : formatOf(kept));
      expect(disk.pendingTransactions).toBe(0);
    },
  );

  test("a crash undoes the open transaction", () => {
    transaction(() => append(0));
    disk.begin();
    append(1);
    disk.crash(1);
    expect(disk.log.endOffset).toBe(1);
  });
});

describe("transactions", () => {
  test("a rolled back transaction leaves nothing behind", () => {
    transaction(() => append(0));
    disk.begin();
    append(1);
    truncate(0);
    append(0, 3);
    disk.saveElection(NO_ELECTION);
    disk.rollback();
    expect(disk.log.entries.map(({ epoch }) => epoch)).toEqual([1]);
    expect([newestRow(), disk.election, disk.pendingTransactions]).toEqual([0, null, 1]);
    expect(disk.takeChanges()).toEqual([]);
  });

  test("a rolled back transaction keeps durable data", () => {
    transaction(() => append(0));
    disk.sync();
    disk.begin();
    truncate(0);
    disk.rollback();
    expect(disk.durableEndOffset).toBe(1);
  });

  test("a transaction reports its log changes once, in order", () => {
    transaction(() => append(0));
    disk.begin();
    truncate(0);
    append(0, 2);
    expect(disk.takeChanges()).toEqual([
      { kind: "truncated", endOffset: 0 },
      { kind: "appended", batch: batch(0, { epoch: 2 }) },
    ]);
    expect(disk.takeChanges()).toEqual([]);
  });
});

describe("the durable end offset of the log", () => {
  beforeEach(() => {
    transaction(() => {
      for (const offset of [0, 1, 2, 3]) append(offset);
    });
    disk.sync();
  });

  test("the durable end offset advances with each transaction that is synced", () => {
    transaction(() => append(4));
    const ends = [disk.durableEndOffset];
    for (const _ of [1, 2]) {
      disk.sync();
      ends.push(disk.durableEndOffset);
    }
    expect(ends).toEqual([4, 5, 5]);
  });

  test("the durable end offset is at an unsynced truncation, even if the transaction appends beyond it", () => {
    transaction(() => {
      truncate(2);
      append(2, 2);
    });
    expect(disk.durableEndOffset).toBe(2);
    disk.sync();
    expect(disk.durableEndOffset).toBe(3);
  });

  test("the durable end offset does not pass the truncation of a later transaction", () => {
    transaction(() => append(4));
    transaction(() => truncate(3));
    disk.sync();
    expect(disk.durableEndOffset).toBe(3);
  });
});

interface Contents {
  readonly batches: readonly Batch[];
  readonly rowOffsets: readonly number[];
  readonly election: ElectionState | null;
  readonly format: FormatDocument | null;
}

const endOf = (batches: readonly Batch[]): number => (batches.at(-1)?.lastOffset ?? -1) + 1;

/** One random write; returns the contents of the disk if the write survives. */
function write(contents: Contents, draw: number): Contents {
  const { batches, rowOffsets } = contents;
  if (draw % 8 === 0) {
    disk.saveElection(electionOf(draw));
    return { ...contents, election: electionOf(draw) };
  }
  if (draw % 8 === 1) {
    disk.saveFormat(formatOf(draw));
    return { ...contents, format: formatOf(draw) };
  }
  if (draw % 8 < 4) {
    const left = batches.slice(0, Math.max(0, batches.length - ((draw >> 3) % 5)));
    truncate(endOf(left));
    const rowsLeft = rowOffsets.filter((offset) => offset < endOf(left));
    return { ...contents, batches: left, rowOffsets: rowsLeft };
  }
  const epoch = (batches.at(-1)?.leaderEpoch ?? 1) + ((draw >> 3) % 4 === 0 ? 1 : 0);
  const added = batch(endOf(batches), { epoch, size: 1 + ((draw >> 5) % 3), content: draw });
  disk.append(added);
  const grown = { ...contents, batches: [...batches, added] };
  // Some batches write no rows.
  if ((draw >> 7) % 4 === 0) return grown;
  disk.putRows(added.lastOffset, rowsAt(added.lastOffset));
  return { ...grown, rowOffsets: [...rowOffsets, added.lastOffset] };
}

function expectContents({ batches, rowOffsets, election, format }: Contents): void {
  const state = new JournaledState();
  for (const offset of rowOffsets) state.putAll(offset, rowsAt(offset));
  const range = { start: " ", end: "~" };
  expect(disk.log.entries).toEqual(batches.map(entryOf));
  expect(disk.state.digest).toBe(state.digest);
  expect(disk.state.scan(range, 1e6, 99)).toEqual(state.scan(range, 1e6, 99));
  expect([disk.election, disk.format]).toEqual([election, format]);
}

/** The offset at which the logs after different crashes start to differ. */
function commonEnd([first, ...others]: readonly Contents[]): number {
  const isCommon = (each: Batch, i: number) => others.every(({ batches }) => batches[i] === each);
  const firstOther = first?.batches.findIndex((each, i) => !isCommon(each, i)) ?? 0;
  return endOf(first?.batches.slice(0, firstOther < 0 ? undefined : firstOther) ?? []);
}

test("after any writes, syncs, failures and crashes the disk has the contents of the surviving transactions", async () => {
  const writes = fc.array(fc.nat(), { minLength: 1, maxLength: 5 });
  const steps = fc.array(fc.record({ draw: fc.nat(9), kept: fc.nat(5), writes }), {
    maxLength: 60,
  });
  await fc.assert(
    fc.property(steps, (drawn) => {
      disk = new Disk();
      /**
       * The possible contents after a crash: without the unsynced transactions, with the first of
       * them, and so on.
       */
      let possible: Contents[] = [{ batches: [], rowOffsets: [], election: null, format: null }];
      for (const { draw, kept, writes: draws } of drawn) {
        const now = possible.at(-1)!;
        if (draw < 5) {
          transaction(() => possible.push(draws.reduce(write, now)));
        } else if (draw < 8) {
          disk.sync();
          possible = possible.slice(possible.length > 1 ? 1 : 0);
        } else {
          // A failed event undoes its writes before the controller crashes.
          disk.begin();
          if (draw === 9) draws.reduce(write, now);
          const left = Math.min(kept, possible.length - 1);
          disk.crash(left);
          possible = [possible[left]!];
        }
        expectContents(possible.at(-1)!);
        expect(disk.pendingTransactions).toBe(possible.length - 1);
        expect(disk.durableEndOffset).toBe(commonEnd(possible));
      }
    }),
  );
});

describe("a batch that is appended but not written", () => {
  beforeEach(() => {
    transaction(() => append(0));
    disk.sync();
    transaction(() => append(1), 1);
  });

  const ends = () => [disk.log.endOffset, disk.state.lastOffset + 1, disk.durableEndOffset];

  test("needs no flush, and is lost with its rows even if every transaction survives", () => {
    expect([disk.pendingTransactions, ends()]).toEqual([0, [2, 2, 1]]);
    transaction(() => disk.saveElection(electionOf(2)), 1);
    disk.sync();
    expect(ends()).toEqual([2, 2, 1]);
    disk.crash(0);
    expect([disk.election, ends()]).toEqual([electionOf(2), [1, 1, 1]]);
  });

  test.each([0, 1])("shares the fate of the transaction that writes it (%i survive)", (kept) => {
    transaction(() => {});
    disk.crash(kept);
    expect(ends()).toEqual([1 + kept, 1 + kept, 1 + kept]);
  });

  test("outlasts the rollback of another transaction", () => {
    disk.begin();
    append(2);
    disk.rollback();
    expect(ends()).toEqual([2, 2, 1]);
  });
});

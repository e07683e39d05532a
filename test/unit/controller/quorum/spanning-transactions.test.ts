/**
 * Metadata transactions over several batches, as a follower of Apache's controllers applies them.
 */

import { beforeEach, expect, test } from "vitest";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import { ApplyingLog } from "../../../../src/controller/engine/metadata/applying-log.ts";
import { encodeRecord, type NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatch } from "../../../../src/protocol/record-batch.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";

const MARKERS: Readonly<Record<string, NewRecord>> = {
  "(": { type: "beginTransaction", version: 0, data: {} },
  ")": { type: "endTransaction", version: 0, data: {} },
  "!": { type: "abortTransaction", version: 0, data: {} },
};

let inner: MemoryLog;
let store: MemoryVersionedStore;

beforeEach(() => {
  inner = new MemoryLog();
  store = new MemoryVersionedStore();
});

function open(budget?: WorkBudget): ApplyingLog {
  return new ApplyingLog(inner, store, {
    hasSpanningTransactions: true,
    ...(budget && { budget }),
  });
}

/**
 * Appends a batch for each word. A letter is a record that finalizes the feature of that name; the
 * others are `MARKERS`.
 */
function append(log: ApplyingLog, text: string): void {
  for (const word of text.split(" ")) {
    const records = [...word].map((name) => {
      const feature = {
        type: "featureLevel",
        version: 0,
        data: { name, featureLevel: 1 },
      } as const;
      return { key: null, value: encodeRecord(MARKERS[name] ?? feature) };
    });
    const header = { baseOffset: log.endOffset, leaderEpoch: 1, timestampMs: 0, control: false };
    log.append(readBatch(encodeBatch({ ...header, records }))!);
  }
}

function commit(log: ApplyingLog, endOffset = log.endOffset): void {
  log.onCommit(endOffset);
  log.apply();
}

function readable(log: ApplyingLog): string {
  const { reader } = log.view(log.readableEndOffset - 1, null);
  return [...reader.features().keys()].sort().join("");
}

test.each([
  ["a(b c d)e", "abcde"],
  ["a(b c d!e", "ae"],
  ["(a) (b! c", "ac"],
  ["(a b)(c d!(e f) g", "abefg"],
  ["(a b!(c)(d e!", "c"],
])("the batches %s leave the records %s", (text, expected) => {
  const log = open();
  append(log, text);
  commit(log);
  expect([readable(log), log.isApplied]).toEqual([expected, true]);
});

test("a transaction waits without work until its end is committed", () => {
  const log = open();
  append(log, "a (b c )");
  commit(log, log.endOffset - 1);
  expect([readable(log), log.hasWork, log.applyFailure]).toEqual(["a", false, null]);
  commit(log);
  expect(readable(log)).toBe("abc");
});

test("no event shows a part of a transaction, also of one that begins in the last batch of another", () => {
  const budget = new WorkBudget(1);
  const log = open(budget);
  append(log, "a (b c d)(e f ) g");
  const states = new Set<string>();
  for (commit(log); !log.isApplied; states.add(readable(log))) {
    budget.reset();
    commit(log);
  }
  expect([...states].filter(Boolean)).toEqual(["a", "abcdef", "abcdefg"]);
});

test("the abort of a new leader replaces an end that was not committed", () => {
  const log = open();
  append(log, "a (b c )");
  commit(log, log.endOffset - 1);
  log.truncate(log.endOffset - 1);
  append(log, "! d");
  commit(log);
  expect(readable(log)).toBe("ad");
});

test("a truncation of its first batch ends the wait for a transaction", () => {
  const log = open();
  append(log, "a (b c");
  commit(log, 1);
  log.truncate(1);
  append(log, "d");
  expect(readable(log)).toBe("ad");
});

test.each([
  [")", "abcde"],
  ["!", "ae"],
])("a restart inside a transaction that ends with %s continues it", (marker, expected) => {
  const first = open();
  append(first, `a (b c d${marker} e`);
  commit(first);
  // The stored state ends after "(b".
  store.truncate(3);
  Object.assign(store, { replayFrom: 3 });
  expect(readable(open())).toBe(expected);
});

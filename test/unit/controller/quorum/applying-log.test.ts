/** The log together with the state: the application of records may continue in later events. */

import { beforeEach, expect, test } from "vitest";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import { ApplyingLog } from "../../../../src/controller/engine/metadata/applying-log.ts";
import { encodeRecord } from "../../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatch } from "../../../../src/protocol/record-batch.ts";
import { record, TOPIC_A, TOPIC_B } from "../../../sim/invariant/histories.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";

let inner: MemoryLog;
let store: MemoryVersionedStore;

beforeEach(() => {
  inner = new MemoryLog();
  store = new MemoryVersionedStore();
});

/** Appends a batch that creates one topic. */
function append(log: ApplyingLog, name: string, topicId: string): void {
  const records = [{ key: null, value: encodeRecord(record("topic", { name, topicId })) }];
  const header = { baseOffset: log.endOffset, leaderEpoch: 1, timestampMs: 0, control: false };
  const batch = readBatch(encodeBatch({ ...header, records }));
  if (batch !== null) log.append(batch);
}

test("the state trails the log when the budget is spent, and catches up in later events", () => {
  const budget = new WorkBudget(1);
  const log = new ApplyingLog(inner, store, { budget });
  append(log, "a", TOPIC_A);
  append(log, "b", TOPIC_B);
  expect([log.endOffset, log.appliedEndOffset, log.isApplied]).toEqual([2, 0, false]);
  let events = 0;
  for (; !log.isApplied; events++) {
    budget.reset();
    log.apply();
  }
  expect(events).toBeGreaterThan(2);
  expect(log.view(1, null).reader.topicByName("b")?.topicId).toBe(TOPIC_B);
});

test("a truncation during the application of a batch discards it", () => {
  const budget = new WorkBudget(1);
  const log = new ApplyingLog(inner, store, { budget });
  append(log, "a", TOPIC_A);
  log.applyAll();
  append(log, "b", TOPIC_B);
  budget.reset();
  log.apply();
  expect(log.isApplied).toBe(false);
  log.truncate(1);
  expect(log.isApplied).toBe(true);
  append(log, "c", TOPIC_B);
  log.applyAll();
  const { reader } = log.view(1, null);
  expect([reader.topicByName("b"), reader.topicByName("c")?.topicId]).toEqual([null, TOPIC_B]);
});

test("the cluster counts include batches that replace truncated ones from before the start", () => {
  append(new ApplyingLog(inner, store), "a", TOPIC_A);
  const log = new ApplyingLog(inner, store);
  log.truncate(0);
  const view = () => log.view(log.endOffset - 1, null).reader;
  log.counter.onCommit(0);
  expect(log.counter.counts(view, 0)?.topics).toBe(0);
  append(log, "b", TOPIC_B);
  log.counter.onCommit(1);
  expect(log.counter.counts(view, 0)?.topics).toBe(1);
});

test("an event writes one part of a full buffer however much it has spent, and more only if they fit", () => {
  const budget = new WorkBudget(2000);
  let parts = 0;
  const writeDue = () => {
    budget.spend(600);
    return ++parts;
  };
  const full = Object.assign(store, { isFull: true, isWriteDue: true, writeDue });
  const log = new ApplyingLog(inner, full, { budget });
  append(log, "a", TOPIC_A);
  expect([log.isApplied, budget.isSpent]).toEqual([false, true]);
  log.onDeadline(0);
  budget.reserveHalf();
  log.apply();
  expect([parts, budget.spent]).toEqual([2, 1200]);

  budget.reset();
  budget.spend(2000);
  log.onDeadline(0);
  budget.reserveHalf();
  log.apply();
  expect(parts).toBe(3);
});

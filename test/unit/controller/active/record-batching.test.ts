/**
 * Records are split into batches within Kafka's limits, and a stored response stays in the batch of
 * its change.
 */

import { describe, expect, it } from "vitest";
import { complete } from "../../../../src/base/steps.ts";
import { batchChange, batchRecords } from "../../../../src/controller/active/record-batching.ts";
import { decodeRecord, type NewRecord } from "../../../../src/protocol/metadata-record.ts";
import type { RecordGroup } from "../../../../src/state/model/decision.ts";
import { record } from "../../state/records.ts";

function configs(count: number, bytesEach = 0): NewRecord[] {
  return Array.from({ length: count }, (_, i) =>
    record("config", {
      resourceType: 2,
      resourceName: "orders",
      name: `name-${i}`,
      value: "v".repeat(bytesEach),
    }),
  );
}

function storedResponse(bytes: number): NewRecord {
  return record("rememberedAnswer", {
    principal: "User:alice",
    key: "k",
    fingerprint: new Uint8Array(32),
    apiKey: 33,
    apiVersion: 2,
    answer: new Uint8Array(bytes),
    expirationTimestamp: 1000n,
  });
}

const removeExpired = record("forgetAnswers", { throughTimestamp: 1000n, maxAnswers: 10 });

/** For each batch the number of records and the type of the last one. */
function shape(records: readonly NewRecord[], atomic: boolean) {
  return (
    complete(batchRecords(records, atomic))?.map((batch) => [
      batch.length,
      decodeRecord(batch.at(-1)?.value ?? new Uint8Array(0)).type,
    ]) ?? null
  );
}

describe("atomic decisions", () => {
  it("the records of an atomic decision are one batch of at most 10,000", () => {
    expect(shape(configs(10_000), true)).toEqual([[10_000, "config"]]);
    expect(shape(configs(10_001), true)).toBeNull();
  });

  it("a stored response does not count towards the 10,000 records of a batch, only towards its size", () => {
    expect(shape([...configs(10_000), removeExpired, storedResponse(10)], true)).toEqual([
      [10_002, "rememberedAnswer"],
    ]);
    expect(shape([...configs(55, 30_000), storedResponse(140_000)], true)).toEqual([
      [56, "rememberedAnswer"],
    ]);
    expect(shape([...configs(55, 30_000), storedResponse(150_000)], true)).toBeNull();
  });
});

describe("decisions that can be split", () => {
  it("the records of a large decision are split, and the stored response is in the last batch", () => {
    expect(shape([...configs(10_000), storedResponse(10)], false)).toEqual([
      [10_001, "rememberedAnswer"],
    ]);
    expect(shape([...configs(20_001), storedResponse(10)], false)).toEqual([
      [10_000, "config"],
      [10_000, "config"],
      [2, "rememberedAnswer"],
    ]);
  });

  it("the last record moves to a new batch together with a stored response that does not fit", () => {
    expect(shape(configs(30, 30_000), false)).toEqual([[30, "config"]]);
    expect(shape([...configs(30, 30_000), removeExpired, storedResponse(200_000)], false)).toEqual([
      [29, "config"],
      [3, "rememberedAnswer"],
    ]);
  });

  it("a decision is refused when its last record and the stored response do not fit in one batch", () => {
    expect(shape([...configs(1, 30_000), storedResponse(1_800_000)], false)).toBeNull();
  });
});

it("the removal of expired responses without a change is a batch of its own", () => {
  expect(shape([removeExpired], true)).toEqual([[1, "forgetAnswers"]]);
});

describe("decisions with groups", () => {
  const cause = record("noOp", {});
  const long = record("config", {
    resourceType: 2,
    resourceName: "t",
    name: "n",
    value: "v".repeat(32_000),
  });

  function lengths(
    records: readonly NewRecord[],
    groups: readonly RecordGroup[],
    stored: NewRecord[] = [],
  ) {
    return complete(batchChange({ records, atomic: true, groups }, stored))?.map(
      ({ length }) => length,
    );
  }

  it("a change of more than 1.8 MB is divided between its groups, and each batch has the cause", () => {
    const groups = Array(3).fill({ recordCount: 25 });
    expect(lengths([...Array(75).fill(long), cause], groups)).toEqual([51, 26]);
  });

  it("a change is divided by the weight of its groups, and a very heavy group is a batch of its own", () => {
    const groups = [32_000, 32_000, 1, 200_000, 1].map((weight) => ({ recordCount: 1, weight }));
    expect(lengths(configs(5), groups)).toEqual([2, 1, 1, 1]);
  });

  it("a change with more records than a batch may have is divided", () => {
    expect(lengths(configs(10_001), Array(10_001).fill({ recordCount: 1 }))).toEqual([10_000, 1]);
  });

  it("a change with an idempotency key is not divided", () => {
    const groups = Array(2).fill({ recordCount: 1, weight: 64_000 });
    expect(lengths(configs(2), groups, [removeExpired])).toEqual([3]);
  });

  it("a change is refused if one group exceeds 1.8 MB, or all of them 8 MiB", () => {
    expect(
      lengths(Array(58).fill(long), [{ recordCount: 1 }, { recordCount: 57 }]),
    ).toBeUndefined();
    const ofSingles = (count: number) =>
      lengths(Array(count).fill(long), Array(count).fill({ recordCount: 1 }));
    expect([ofSingles(262), ofSingles(263)]).toEqual([[56, 56, 56, 56, 38], undefined]);
  });
});

/**
 * Each build reads the records of all earlier ones. After a failure, see "Change a stored format"
 * in CONTRIBUTING.md.
 */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { toJson } from "../../../src/protocol/json-form.ts";
import { SIZE_BOUNDS } from "../../../src/state/model/topic-policy.ts";
import { STATE_LAYOUT } from "../../../src/state/table/rows/layout.ts";
import { testFolder } from "../../support/command.ts";
import {
  describeFields,
  LAYOUT_FILE,
  RECORDS_FILE,
  type RecordedRecord,
  recordedLayout,
  recordedRecords,
  recordNewRecords,
  STORED_FORMATS,
  unrecordedRecords,
} from "../../support/formats/recorded-records.ts";

describe.each(recordedRecords())(
  "version $version of $type",
  ({ type, version, fields, data, hex }) => {
    const format = () => present(STORED_FORMATS.get(type), "a stored record cannot be removed");

    test("is read from its recorded bytes, and written as the same bytes", () => {
      const { schema, decode, encode } = format();
      const decoded = decode(Buffer.from(hex, "hex"));
      expect(toJson(schema, version, decoded)).toEqual(data);
      expect(Buffer.from(encode(decoded, version)).toString("hex")).toBe(hex);
    });

    test("keeps its recorded fields in their order", () => {
      const current = describeFields(format().schema.fields, version);
      expect(current.filter((field) => fields.includes(field))).toEqual(fields);
    });
  },
);

test("each type, version and tag is recorded by `npm run generate -- records`", () => {
  expect(unrecordedRecords().map(({ type, version }) => `${type} ${version}`)).toEqual([]);
});

test("the current STATE_LAYOUT is frozen by `npm run generate -- records`", () => {
  expect(recordedLayout()).toBe(STATE_LAYOUT);
});

/** A copy of the fixtures as an earlier build has left them. */
function earlierFixtures(layout: number, records: readonly RecordedRecord[]) {
  const folder = testFolder();
  const file = join(folder, RECORDS_FILE);
  mkdirSync(dirname(file));
  writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(""));
  writeFileSync(join(folder, LAYOUT_FILE), `${layout}\n`);
  return { folder, contents: () => [readFileSync(file, "utf8"), recordedLayout(folder)] };
}

describe.each([
  { what: "key", type: "logGap", version: 0, hasSample: false },
  { what: "version", type: "partition", version: 2, hasSample: false },
  { what: "tag", type: "cause", version: 0, hasSample: true },
])("a new $what", ({ type, version, hasSample }) => {
  const earlier = recordedRecords().flatMap((record) => {
    if (record.type !== type || record.version !== version) return [record];
    return hasSample ? [{ ...record, fields: record.fields.slice(0, -1) }] : [];
  });

  test("is refused while STATE_LAYOUT is frozen, although every sample has a lower layout", () => {
    const older = earlier.map((record) => ({ ...record, layout: 1 }));
    const { folder, contents } = earlierFixtures(STATE_LAYOUT, older);
    const before = contents();
    expect(() => recordNewRecords(folder)).toThrow(
      `Cannot record version ${version} of ${type}: increase STATE_LAYOUT to ${STATE_LAYOUT + 1} first.`,
    );
    expect(contents()).toEqual(before);
  });

  test("is appended once STATE_LAYOUT is higher, which is then frozen", () => {
    const { folder } = earlierFixtures(STATE_LAYOUT - 1, earlier);
    recordNewRecords(folder);
    expect([recordedRecords(folder), recordedLayout(folder)]).toEqual([
      [...earlier, expect.objectContaining({ type, version, layout: STATE_LAYOUT })],
      STATE_LAYOUT,
    ]);
  });
});

test.each([
  ["a higher STATE_LAYOUT is frozen", STATE_LAYOUT - 1, STATE_LAYOUT],
  ["the same STATE_LAYOUT is accepted", STATE_LAYOUT, STATE_LAYOUT],
  ["a lower STATE_LAYOUT does not release a frozen one", STATE_LAYOUT + 1, STATE_LAYOUT + 1],
])("without a new record, no sample changes, and %s", (_, frozen, expected) => {
  const { folder, contents } = earlierFixtures(frozen, recordedRecords());
  const [samples] = contents();
  recordNewRecords(folder);
  expect(contents()).toEqual([samples, expected]);
});

test("the record version of a policy tells an older build whether it knows every bound", () => {
  const declared = Object.entries(SIZE_BOUNDS).map(([name, { recordVersion }]) => [
    name,
    recordVersion,
  ]);
  const advice =
    'List a new bound here, with a new version. See "Add a policy bound" in CONTRIBUTING.md';
  expect(Object.fromEntries(declared), advice).toEqual({
    partitions: 0,
    replication_factor: 0,
    max_topics: 0,
    max_partitions: 0,
  });
});

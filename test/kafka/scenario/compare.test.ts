/**
 * The comparison of two runs finds every different line, applies rewrites and reports unused
 * explanations.
 */
import { expect, test } from "vitest";
import { differencesOf, unexplained } from "./compare.ts";
import { dumpedRecords } from "./dump.ts";
import { EXPLAINED } from "./explained.ts";

const step = (title: string, ...lines: string[]) => ({ title, lines });
const ROW = { row: "a row", step: /one/ };

test("equal steps have no differences, and a line in another place is a difference on both sides", () => {
  expect(differencesOf([step("one", "a", "b")], [step("one", "a", "b")])).toEqual([]);
  expect(differencesOf([step("one", "a", "b", "c")], [step("one", "b", "c", "a")])).toEqual([
    { title: "one", apache: ["a"], quorate: ["a"] },
  ]);
});

test("runs with different steps are not compared", () => {
  expect(() => differencesOf([step("one")], [step("two")])).toThrow("different steps");
});

test("a rewrite explains a pair of lines only if it makes them equal", () => {
  const difference = { title: "one", apache: ["level 7"], quorate: ["level 21"] };
  const right = { ...ROW, rewrite: [/7/, "21"] as const };
  const wrong = { ...ROW, rewrite: [/7/, "8"] as const };
  expect(unexplained([difference], [right])).toEqual({ differences: [], stale: [] });
  expect(unexplained([difference], [wrong])).toEqual({ differences: [difference], stale: [wrong] });
});

test("an explanation applies only to its steps and its side", () => {
  const difference = { title: "one", apache: ["gone"], quorate: ["new"] };
  const apache = { ...ROW, apache: /gone/ };
  const elsewhere = { ...ROW, step: /two/, quorate: /new/ };
  const left = unexplained([difference], [apache, elsewhere]);
  expect(left.differences).toEqual([{ title: "one", apache: [], quorate: ["new"] }]);
  expect(left.stale).toEqual([elsewhere]);
});

test("an explanation that depends on timing may be unused", () => {
  expect(unexplained([], [{ ...ROW, apache: /x/, isOptional: true }]).stale).toEqual([]);
});

test("a new Apache leader may write the voters again, but Quorate may not, and the first pair is required", () => {
  const records = ['log kraftVersion v0 {"version":0}', 'log kraftVoters v0 {"version":0}'];
  const ignored = (offset: number) =>
    `err  = [time] ERROR Ignoring control record with type KRAFT_VOTERS at offset ${offset} (SnapshotFileReader)`;
  const failover = "[recorded failover] kill the active controller";
  const shell = "[replicated logs] files> kafka-metadata-shell --snapshot {log of 11} tree /image";
  const allowed = [
    { title: failover, apache: records, quorate: [] },
    { title: shell, apache: [ignored(2117)], quorate: [] },
  ];
  const forbidden = [
    { title: failover, apache: [], quorate: records },
    { title: "[recorded commands] start broker 11", apache: records, quorate: [] },
    { title: shell, apache: [ignored(2)], quorate: [] },
  ];
  expect(unexplained([...allowed, ...forbidden], EXPLAINED).differences).toEqual(forbidden);
});

test("the data records of a dump are parsed with offset, type, version and fields", () => {
  const text = [
    "baseOffset: 3 lastOffset: 3 count: 1",
    '| offset: 3 CreateTime: 1 keySize: -1 valueSize: 4 sequence: -1 headerKeys: [] payload: {"type":"REMOVE_TOPIC_RECORD","version":0,"data":{"topicId":"x"}}',
    '| offset: 4 CreateTime: 1 keySize: 4 valueSize: 5 sequence: -1 headerKeys: [] KRaftVersion {"version":0}',
  ].join("\n");
  expect(dumpedRecords(text)).toEqual([
    { offset: 3, type: "removeTopic", version: 0, data: { topicId: "x" } },
  ]);
});

/** Each variable of the Worker, with each type that the platform can give it. */

import { expect, test } from "vitest";
import type { Env } from "../../../workers/bindings/env.ts";
import {
  readVariable,
  VARIABLE_NAMES,
  type VariableName,
  variableProblems,
} from "../../../workers/bindings/variables.ts";

class Binding {}
const VALUES = {
  number: 7,
  boolean: false,
  null: null,
  object: { hunter2: "hunter2" },
  array: ["hunter2"],
  empty: "",
  text: "hunter2",
  binding: new Binding(),
  service: Object.assign(new Binding(), { head() {}, fetch() {} }),
  bucket: Object.assign(new Binding(), { head() {} }),
};
const ACCEPTED: Record<VariableName, (keyof typeof VALUES)[]> = {
  CONTROLLER_PROPERTIES: ["object"],
  CONTROLLER_COUNT: ["number"],
  CONTROLLER_IDS: ["number"],
  CONTROLLER_LOCATIONS: ["empty"],
  BACKUPS: ["bucket"],
  BACKUP_COUNT: ["number"],
  DELETION_GRACE_SECONDS: ["number"],
  QUORATE_BASE_PATH: ["empty"],
  BOOTSTRAP_TOKEN: [],
  DELEGATION_TOKEN_SECRET_KEY: ["empty", "text"],
};

test.each(VARIABLE_NAMES)("%s is refused by name in any other type, without its value", (name) => {
  const accepted = Object.entries(VALUES).flatMap(([kind, value]) => {
    const problems = variableProblems({ [name]: value });
    if (problems.length === 0) return kind;
    expect(problems).toEqual([expect.stringMatching(`^Invalid ${name}: expected`)]);
    expect(problems[0]).not.toMatch(/hunter2|7\b(?<!\d7)/);
    return [];
  });
  expect(accepted).toEqual(ACCEPTED[name]);
});

test("only an unset variable gets its default", () => {
  expect(variableProblems({})).toEqual([]);
  expect(readVariable({}, "BACKUP_COUNT")).toBe(168);
  expect(() => readVariable({ BACKUP_COUNT: "0" }, "BACKUP_COUNT")).toThrow("expected 1 to 999.");
});

test("lists may be arrays, and properties may be JSON text", () => {
  const lists = { CONTROLLER_IDS: [1, 2], CONTROLLER_LOCATIONS: ["weur", "enam"] };
  expect(variableProblems(lists as unknown as Env)).toEqual([]);
  const env = { CONTROLLER_PROPERTIES: '{ "num.partitions": "6" }' };
  expect(readVariable(env, "CONTROLLER_PROPERTIES")).toEqual({ "num.partitions": "6" });
});

const TABLE = "expected a table of names and values, or a JSON object.";

test.each([
  ['["delete.topic.enable=false"]', TABLE],
  ["null", TABLE],
  ['{ "num.partitions": "hunter2"', TABLE],
  ['{ "num.partitions": 6 }', 'num.partitions: expected "name" = "value", both in quotes.'],
  ['{ "num.partitions": "0" }', "num.partitions: expected an integer of at least 1."],
  ['{ "delete.topic.enable": "A: b" }', "delete.topic.enable: expected true or false."],
  [
    '{ "quorate.voter.principals": "1=User:a;hunter2" }',
    "quorate.voter.principals: expected <voter id>=User:<name>.",
  ],
  [
    '{ "sasl.login.class": "hunter2" }',
    expect.stringContaining("sasl.login.class: Quorate cannot run the Java code that it names. "),
  ],
  [
    '{ "max.connections.per.ip": "0" }',
    "max.connections.per.ip: see docs/reference/properties.md.",
  ],
])("the properties %s are refused without their values", (CONTROLLER_PROPERTIES, reason) => {
  const [problem] = variableProblems({ CONTROLLER_PROPERTIES });
  expect(problem?.split("Invalid CONTROLLER_PROPERTIES: ")).toEqual(["", reason]);
});

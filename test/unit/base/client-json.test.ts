/** JSON of clients: its values, and its duplicate keys. */
import "../../support/property-seed.ts";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { duplicateJsonKey, parseClientJson } from "../../../src/base/client-json.ts";

const TEXT = fc.string({ unit: fc.constantFrom(...'01#t"\\: \n') });

test("any JSON has the value that JSON.parse gives it", async () => {
  const value = fc.oneof(fc.jsonValue(), fc.dictionary(TEXT, fc.oneof(TEXT, fc.array(TEXT))));
  await fc.assert(
    fc.property(value, (given) => {
      const json = JSON.stringify(given, null, 1);
      expect(parseClientJson(json)).toStrictEqual(JSON.parse(json));
    }),
  );
  const odd = '{"__proto__":"1","\\u0031":["\\u0023", "\\u0031"]}';
  expect(JSON.stringify(parseClientJson(odd))).toBe('{"1":["#","1"],"__proto__":"1"}');
});

test("no string of digits reaches JSON.parse as a value", () => {
  const parse = vi.spyOn(JSON, "parse");
  onTestFinished(() => parse.mockRestore());
  const json = '{"1" :["65536","\\u0031","a"]}';
  parseClientJson(json);
  duplicateJsonKey(json);
  expect(parse.mock.calls).toEqual([['{"1" :["#65536","#\\u0031","a"]}'], ['"#1" ']]);
});

test("a syntax error has its position in the client's text", () => {
  expect(() => parseClientJson('["1","2" "3"]')).toThrow(/ at position 9\b/);
});

test.each([
  ['{"a":1,"a":2}', "a"],
  ['{"a":1,"b":{"c":1,"c":1}}', "c"],
  ['[{"a":1},{"b":[{"x":{}, "x" : 1}]}]', "x"],
  ['{"a":1,"\\u0061":2}', "a"],
  ['{"1":1,"1":2}', "1"],
  ['{"":1,"":2}', ""],
  ['{"a\\"":1,"a\\"":2}', 'a"'],
  ['{"b":{"a":1},"b":2}', "b"],
  ['{"__proto__":1,"__proto__":2}', "__proto__"],
  ['{"a":1,"b":{"a":1},"c":[{"a":1},{"a":1}]}', null],
  ['{"a":"a","b":"a:","c":"{\\"a\\":1,\\"a\\":2}"}', null],
  ['{"a":["a","a"],"b":["\\\\"],"c":"\\\\"}', null],
  ['"a"', null],
  ["1", null],
])("%s has the duplicate key %j", (json, name) => {
  expect(duplicateJsonKey(json)).toBe(name);
});

test("duplicate JSON keys are found in any object, and only there", async () => {
  await fc.assert(
    fc.property(fc.dictionary(fc.string(), fc.jsonValue(), { minKeys: 1 }), (given) => {
      const json = JSON.stringify(given);
      expect(duplicateJsonKey(json)).toBe(null);
      const [name = ""] = Object.keys(given);
      expect(duplicateJsonKey(`${json.slice(0, -1)},${JSON.stringify(name)}:0}`)).toBe(name);
    }),
  );
});

test("duplicate JSON keys are found in strings and nesting of a megabyte", () => {
  const long = '\\"'.repeat(500_000);
  expect(duplicateJsonKey(`{"${long}":1,"${long}":2}`)).toBe(JSON.parse(`"${long}"`));
  expect(duplicateJsonKey(`{"a":"${"x".repeat(1_000_000)}","a":1}`)).toBe("a");
  expect(duplicateJsonKey(`${'{"a":'.repeat(200_000)}1${"}".repeat(200_000)}`)).toBe(null);
});

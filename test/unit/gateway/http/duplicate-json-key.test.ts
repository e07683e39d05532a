/** Detection of duplicate keys in JSON bodies. */
import "../../../support/property-seed.ts";
import fc from "fast-check";
import { expect, test } from "vitest";
import { duplicateJsonKey } from "../../../../workers/gateway/http/duplicate-json-key.ts";

test.each([
  ['{"a":1,"a":2}', "a"],
  ['{"a":1,"b":{"c":1,"c":1}}', "c"],
  ['[{"a":1},{"b":[{"x":{}, "x" : 1}]}]', "x"],
  ['{"a":1,"\\u0061":2}', "a"],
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

test("duplicate JSON keys are found in any object, and only there", () => {
  fc.assert(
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

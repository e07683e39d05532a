import { expect, test } from "vitest";
import { parseProperties, propertiesText } from "../../../../src/state/java/java-properties.ts";

test.each([
  ["a=1\r\nb : 2\rc 3\n\td\f=\t4 \ne", { a: "1", b: "2", c: "3", d: "4 ", e: "" }],
  ["a==1\nb = : 2\nc=x=y#z", { a: "=1", b: ": 2", c: "x=y#z" }],
  ["# a=1\\\nb=2\n  ! c=3\n\n", { b: "2" }],
  ["a=x \\\n   y\\\n#z\nb=2", { a: "x y#z", b: "2" }],
  ["a=x\\\\\nb=y\\\\\\\n z", { a: "x\\", b: "y\\z" }],
  ["a=x\\\n\nb=y\\", { a: "x", b: "y" }],
  ["a\\ \\=\\:b=\\ \\t\\n\\u00e4\\q\\\\u", { "a =:b": " \t\näq\\u" }],
  ["a=1\na=2", { a: "2" }],
])("%j is read as Java reads it", (text, expected) => {
  expect(Object.fromEntries(parseProperties(text))).toEqual(expected);
});

test("a malformed Unicode escape is refused without showing the value", () => {
  expect(() => parseProperties("a=secret\\u12")).toThrow(
    new RangeError("Malformed \\uxxxx encoding in the property a"),
  );
});

test("written properties have Java's escapes and are read back", () => {
  const properties = new Map([["#a b", " x y=\\\nä😀"]]);
  const text = propertiesText(properties);
  expect(text).toBe("\\#a\\ b=\\ x y\\=\\\\\\n\\u00E4\\uD83D\\uDE00\n");
  expect(parseProperties(text)).toEqual(properties);
});

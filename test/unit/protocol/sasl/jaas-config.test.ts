/** The syntax of sasl.jaas.config. */

import { expect, test } from "vitest";
import { parseJaasConfig } from "../../../../src/protocol/sasl/jaas-config.ts";

test("options can be bare or quoted, with Java's escapes and comments", () => {
  const text = `a.Module REQUIRED /* x="y"; */ user_a = b-1 // c=d\n "user_b c"='x;"/=' e="\\"\\\\\\t\\101\\q" f="";`;
  const { loginModule, options } = parseJaasConfig(text, "p");
  expect([loginModule, Object.fromEntries(options)]).toEqual([
    "a.Module",
    { user_a: "b-1", "user_b c": 'x;"/=', e: '"\\\tAq', f: "" },
  ]);
});

test.each([
  ["", "the class of a login module"],
  ["M secret;", "one of required, requisite, sufficient, optional after the login module"],
  ['M required a="secret"', '";" after the options'],
  ["M required a=se/cret;", '";" after the options'],
  ['M required a="b" secret;', '<name>="<value>" as option 2'],
  ["M required; M required;", 'one login module, and nothing after its ";"'],
])("the error for %j repeats no part of it", (text, expected) => {
  expect(() => parseJaasConfig(text, "p")).toThrow(
    new RangeError(`Invalid p: expected ${expected}`),
  );
});

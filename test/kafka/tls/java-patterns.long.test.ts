/** The patterns of mapping rules match the same text as in Java. */

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { javaPattern } from "../../../host/network/tls/java-pattern.ts";
import { jdkProgram } from "../../harness/kafka/jvm.ts";
import { testFolder } from "../../support/command.ts";

const PROPERTIES = `Lower Upper Alpha Digit Alnum XDigit Punct Graph Print Blank Space Cntrl ASCII
  L Lu IsLl Nd IsLatin IsGreek IsAlphabetic IsLetter IsDigit`.split(/\s+/);
const SYNTAX =
  String.raw`. (?s). \w+ \W \d \D \s \S \h \H \v \pL \A. .\z .\Z .$ ^. k s é \Q()*\E \Q[\]
  \= \- \, ] } \x41 \x{1F600} \u00e9 \0101 \t \e [a-f] [^a-f] [Z-b] []a] [^]a] [a-] [-a] [\w-.] [\w.-]+ [a&b]
  [a-c[x-z]] [^a-c[x-z]] [a-z&&[^b]] [^a-z&&[^b]] [a-z&&d-f&&[^e]] [\Qa-c\E] [^\W\d] [\p{Alnum}_]{2,3}? [.$^|(]
  a(?i)B (?i:a)b ((?i)a)b a(?-i)b (?<=[a-c])\w (?<!a)b (?<name>a)|b(?=c)`.split(/\s+/);
const PATTERNS = [
  ...PROPERTIES.flatMap((name) => [`\\p{${name}}`, `\\P{${name}}`]),
  ...SYNTAX,
].flatMap((pattern) => [pattern, `(?i)${pattern}`]);
const ASCII = String.fromCharCode(...Array.from({ length: 127 }, (_, index) => index + 1));
const TEXT = `${ASCII}aB Ab éÉλ٣\u212a\u017f\u0085\u00a0\u2028\ufeff😀x\n`;
const MARK_MATCHES = `class Matches {
  public static void main(String[] arguments) throws Exception {
    String[] parts = new String(System.in.readAllBytes(), "UTF-8").split("\\0");
    for (int index = 1; index < parts.length; index++)
      System.out.writeBytes((parts[0].replaceAll(parts[index], "<$0>") + "\\0").getBytes("UTF-8"));
  }
}`;

test("translated patterns have the matches that Java finds", () => {
  const source = join(testFolder(), "Matches.java");
  writeFileSync(source, MARK_MATCHES);
  const input = [TEXT, ...PATTERNS].join("\0");
  const marked = String(
    execFileSync(jdkProgram("java"), ["-XX:TieredStopAtLevel=1", source], { input }),
  ).split("\0");
  const differing = PATTERNS.filter(
    (one, index) => TEXT.replace(javaPattern(one), "<$&>") !== marked[index],
  );
  expect(differing).toEqual([]);
});

/** The subject of a certificate in Java's form, and its mapping to a user name. */

import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { principalMapping } from "../../../host/network/tls/principal-mapping.ts";
import { subjectName } from "../../../host/network/tls/subject-name.ts";
import { Authority } from "../../harness/certificates.ts";
import { SUBJECTS } from "../../support/certificate-subjects.ts";
import { testFolder } from "../../support/command.ts";

const mapping = (value: string) => principalMapping({ name: "rules", value });

test("subjects are printed as Java prints them", () => {
  const authority = new Authority(testFolder());
  for (const [subject, expected] of SUBJECTS) {
    const { chainPath } = authority.issue("client", { subject });
    expect(subjectName(new X509Certificate(readFileSync(chainPath)).raw)).toBe(expected);
  }
});

test("a subject with a tag of two bytes is refused instead of being misread", () => {
  const { chainPath } = new Authority(testFolder()).issue("client", { subject: "/CN=broker" });
  const raw = new X509Certificate(readFileSync(chainPath)).raw.toString("hex");
  // The same number of bytes, with the name "broke".
  const changed = raw.replace(
    "310f300d06035504030c0662726f6b6572",
    "3f110e300c06035504030c0562726f6b65",
  );
  const certificate = new X509Certificate(Buffer.from(changed, "hex"));
  expect(certificate.subject).toBe("CN=broke");
  expect(() => subjectName(certificate.raw)).toThrow("it is not encoded in DER");
});

const RULES = `RULE:^CN=(.*?),OU=Services.*$/$1/L, RULE:^CN=(.*?),OU=(.*?),O=(.*?)$/$1@$2/,
  RULE:^.*[Cc][Nn]=([a-z.]*).*$/$1/U, DEFAULT`;

test.each([
  [RULES, "CN=Broker,OU=Services,O=Example", "broker"],
  [RULES, "CN=ada,OU=Staff,O=Example", "ada@Staff"],
  [RULES, "O=Example,cn=a.b", "A.B"],
  [RULES, "O=Example", "O=Example"],
  ["RULE:CN=(a)/$1/", "CN=a,O=Example", null],
  ["RULE:CN=a|CN=b/x/", "CN=a,O=Example", null],
  ["", "CN=a", null],
  ["RULE:^CN=(.*)\\/(.*)$/$2\\/$1/", "CN=a/b", "b/a"],
  ["RULE:^CN=(.*)$/$1@$4\\$1$12/", "CN=a", "a@$4$1a2"],
  ["RULE:^CN=(?<user>.*)$/$\u007buser}-$0/", "CN=a", "a-CN=a"],
  ["RULE:^CN=(\\p{Alnum}+),.*$/$1/", "CN=a1,O=Example", "a1"],
  ["RULE:(?i)^cn=kafka$/kafka/", "CN=\u212aafka", null],
  ["RULE:(?i)^cn=(.*)$/$1/", "CN=a", "a"],
])("rule set %# maps a subject as Kafka does", (rules, subject, expected) => {
  expect(mapping(rules)(subject)).toBe(expected);
});

test.each(["default", "RULE:a/b", "RULE:a/b/X", "DEFAULT DEFAULT"])(
  "the rule %s is refused",
  (rule) => {
    expect(() => mapping(`DEFAULT, ${rule}`)).toThrow(
      `rules: expected DEFAULT or RULE:pattern/replacement/[LU], not ${rule}.`,
    );
  },
);

test.each(["(", "[a", "a{", "\\y", "\\p{InGreek}", "(?x)a", "(?>a)", "a++", "(?i)(a)\\1"])(
  "the pattern %s is refused instead of being misread",
  (pattern) => {
    expect(() => mapping(`RULE:${pattern}/x/`)).toThrow(
      `rules: ${pattern} is invalid, or uses syntax that only Java has.`,
    );
  },
);

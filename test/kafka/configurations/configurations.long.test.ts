/**
 * Apache's controller and Quorate start from the same configurations. Each difference needs a row
 * in the documentation.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { SessionProcess } from "../../harness/kafka/session-process.ts";
import { ROOT } from "../../support/command.ts";
import { LISTENER_ROWS } from "./listener-rows.ts";
import { OPTION_ROWS } from "./option-rows.ts";
import { PROPERTY_ROWS } from "./property-rows.ts";
import { runRow } from "./run-row.ts";
import { SASL_ROWS } from "./sasl-rows.ts";
import { TLS_ROWS } from "./tls-rows.ts";
import { sweepValues, VALUE_DIFFERENCES } from "./value-sweep.ts";

const ROWS = [...LISTENER_ROWS, ...TLS_ROWS, ...SASL_ROWS, ...PROPERTY_ROWS, ...OPTION_ROWS];
const DOCUMENTED = readFileSync(join(ROOT, "docs/reference/kafka-differences.md"), "utf8")
  .split("\n")
  .map((line) => line.split("|")[1]?.trim());

let java: SessionProcess;

beforeAll(async () => {
  java = await SessionProcess.start("Configurations.java", [], 300_000);
});

afterAll(() => java.close());

for (const row of ROWS) {
  const { title, difference } = row;
  const verdict = difference ? "differs from Apache as documented" : "behaves like Apache";
  test(`Quorate ${verdict} with ${title}`, async () => {
    const { apache, quorate } = await runRow(java, row);
    expect(apache.outcome, `Apache: ${apache.refusal}`).toEqual(
      row.apache ?? apache.views.map(() => "served"),
    );
    expect(quorate.outcome, `Quorate: ${quorate.refusal}`).toEqual(
      difference?.quorate ?? apache.outcome,
    );
    if (difference === undefined) {
      expect(quorate.views).toEqual(apache.views);
    } else {
      expect(quorate.views).not.toEqual(apache.views);
      expect(DOCUMENTED).toContain(difference.subject);
    }
  });
}

test("each property accepts the same unusual values as in Apache, apart from the documented ones", async () => {
  const found = await sweepValues(java);
  expect(found.filter((one) => !VALUE_DIFFERENCES.some(([pattern]) => pattern.test(one)))).toEqual(
    [],
  );
  for (const [pattern, subject] of VALUE_DIFFERENCES) {
    expect(found).toContainEqual(expect.stringMatching(pattern));
    expect(DOCUMENTED).toContain(subject);
  }
});

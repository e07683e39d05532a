/** Runs a comparison of the elections, and checks its report. */

import { expect } from "vitest";
import { TRIGGERS } from "./changes.ts";
import { compareElections, type Report, type Scope } from "./compare.ts";
import { EXPLAINED } from "./explained.ts";

/**
 * Prints the number of cases, and fails unless each one keeps the promises and has only explained
 * differences. Every trigger and every explained difference must occur. `version` is the release of
 * Kafka.
 */
export async function expectExplained(version: string, scopes: readonly Scope[]): Promise<void> {
  const report = await compareElections(version, scopes);
  process.stdout.write(reportText(report));
  expect(Object.fromEntries(report.failures)).toEqual({});
  expect(TRIGGERS.filter((trigger) => !report.cases.get(trigger))).toEqual([]);
  expect(EXPLAINED.map(({ name }) => name).filter((name) => !report.explained.has(name))).toEqual(
    [],
  );
}

function reportText({ cases, explained }: Report): string {
  const total = [...cases.values()].reduce((sum, each) => sum + each, 0);
  const lines = [...cases, ...explained].map(
    ([name, each]) => `${String(each).padStart(10)} ${name}\n`,
  );
  return `${total} cases were compared with Apache:\n${lines.join("")}`;
}

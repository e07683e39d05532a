/** Apache Kafka's own integration tests pass with `quorate format` and `quorate controller` in place of Apache's controller. */

import { beforeAll, expect, onTestFinished, test } from "vitest";
import {
  prepareApacheTests,
  runApacheClass,
  type TestCase,
} from "../../../harness/kafka/apache-tests/run-class.ts";
import { makeTestFolder } from "../../../harness/kafka/test-folder.ts";
import { CLASSES, EXPLAINED_FAILURES, OMITTED_METHODS, SELECTED_METHODS } from "./classes.ts";

/** The largest class has more than 120 cases, each with its own cluster. */
const TIMEOUT_MS = 2 * 3_600_000;

let classpath: string;

beforeAll(async () => {
  classpath = await prepareApacheTests();
});

function methodsOf(className: string): string {
  const omitted = Object.keys(OMITTED_METHODS[className] ?? {}).map((name) => `(?!${name}$)`);
  return `${omitted.join("")}(${SELECTED_METHODS[className]?.join("|") ?? ".*"})`;
}

/** Why a case does not pass; null if that is not known. */
function reasonOf(className: string, { method, inapplicable, isLevelRaised }: TestCase) {
  const oldLevel = isLevelRaised ? "expects a metadata.version below 3.9-IV0" : null;
  return inapplicable ?? EXPLAINED_FAILURES[className]?.[method] ?? oldLevel;
}

test.for(CLASSES)(
  "%s passes, apart from the cases with a known reason",
  { timeout: TIMEOUT_MS },
  async (className) => {
    const folder = makeTestFolder("apache");
    onTestFinished(folder.remove);
    const methods = process.env.QUORATE_METHODS ?? methodsOf(className);
    const run = { className, methods, folder: folder.path, timeoutMs: TIMEOUT_MS };
    const results = await runApacheClass(classpath, run);
    const cases = results.filter(({ hasCluster, error }) => hasCluster || error !== null);
    const remaining = cases.filter(({ error, inapplicable }) => (error ?? inapplicable) !== null);
    const reasons = remaining.map((one) => `\n  ${one.method}: ${reasonOf(className, one)}`);
    const passed = cases.length - remaining.length;
    process.stdout.write(
      `${className}: ${passed} of ${cases.length} cases passed${reasons.join("")}\n`,
    );
    expect(remaining.filter((one) => reasonOf(className, one) === null)).toEqual([]);
    expect(cases).not.toEqual([]);
  },
);

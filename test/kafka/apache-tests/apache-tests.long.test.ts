/**
 * Apache Kafka's own integration tests pass with `quorate format` and `quorate controller` in place
 * of Apache's controller.
 */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, test, vi } from "vitest";
import { prepareApacheTests } from "../../harness/kafka/apache-tests/prepare.ts";
import { ApacheTestRunner } from "../../harness/kafka/apache-tests/test-runner.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";
import { packagedCommand } from "../../support/tarball.ts";
import { CLASSES, methodsOf } from "./classes.ts";
import { KNOWN_FAILURES } from "./known-failures.ts";

/** The largest class has more than 120 cases, each with its own cluster. */
const TIMEOUT_MS = 3_600_000;
/** A case waits for two thirds of its time. */
const JVM_COUNT = 3;

vi.setConfig({ maxConcurrency: JVM_COUNT });
let folder: ReturnType<typeof makeTestFolder>;
const idleRunners: ApacheTestRunner[] = [];
/** The README quotes these numbers. They leave out the unit tests that some classes contain. */
const totals = { cases: 0, failures: 0 };

beforeAll(async () => {
  folder = makeTestFolder("apache");
  // A controller of the package starts with a quarter of the CPU time that one of the sources
  // needs.
  const command = await packagedCommand(folder.path);
  const classpath = await prepareApacheTests();
  for (let index = 0; index < JVM_COUNT; index++) {
    const own = join(folder.path, `jvm-${index}`);
    mkdirSync(own);
    idleRunners.push(new ApacheTestRunner({ classpath, command, folder: own }));
  }
});

afterAll(async () => {
  process.stderr.write(
    `${totals.cases} of Apache's cases have run, and ${totals.failures} of them have failed.\n`,
  );
  await Promise.all(idleRunners.map((runner) => runner.close()));
  folder.remove();
});

test.concurrent.for(CLASSES)(
  "%s passes, apart from its known failures",
  { timeout: TIMEOUT_MS },
  async (className, { expect, onTestFinished }) => {
    const runner = idleRunners.pop()!;
    onTestFinished(() => void idleRunners.push(runner));
    const known = KNOWN_FAILURES[className] ?? {};
    const cases = runner.run(className, process.env.QUORATE_METHODS ?? methodsOf(className));
    const unexpected: string[] = [];
    let clusterCount = 0;
    for await (const { method, variant, error, output, hasCluster } of cases) {
      if (hasCluster) clusterCount += 1;
      if (hasCluster || error !== null) totals.cases += 1;
      if (error !== null) totals.failures += 1;
      const reason = known[method];
      if (error === null ? reason === undefined : reason?.error.test(error)) continue;
      unexpected.push(`${method} ${variant}: ${error ?? "passes, but is a known failure"}`);
      process.stderr.write(output);
    }
    expect(unexpected).toEqual([]);
    expect(clusterCount).toBeGreaterThan(0);
  },
);

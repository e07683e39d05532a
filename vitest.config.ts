// One project for each folder of test/. The tests of bench/ are beside their code.

import { defineConfig } from "vitest/config";

/** Files named `*.long.test.ts` run only if QUORATE_LONG_TESTS is set, as `npm run test:all` does. */
const long = process.env.QUORATE_LONG_TESTS ? [] : ["**/*.long.test.ts"];

function project(name: string, options: object, include: string[] = [], exclude: string[] = []) {
  return {
    test: {
      name,
      include: [`test/${name}/**/*.test.ts`, ...include],
      exclude: [...long, ...exclude],
      setupFiles: ["test/support/property-seed.ts"],
      // These timeouts only end a test that hangs.
      testTimeout: 600_000,
      hookTimeout: 600_000,
      expect: { poll: { timeout: 60_000 } },
      ...options,
    },
  };
}

const BENCH_WITH_KAFKA = "bench/**/*.kafka.test.ts";
/** Test files share their worker's modules: loading them again for each file takes most of the time. */
const sharedModules = { isolate: false };
const withKafka = { globalSetup: ["harness/kafka/prepare.ts"] };

export default defineConfig({
  test: {
    teardownTimeout: 60_000,
    projects: [
      project("unit", sharedModules, ["bench/**/*.test.ts"], [BENCH_WITH_KAFKA]),
      project("sim", sharedModules),
      project("process", {}),
      project("kafka", withKafka, [BENCH_WITH_KAFKA]),
      project("browser", {}),
      project("docs", withKafka),
    ],
  },
});

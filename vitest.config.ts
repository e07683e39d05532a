// The tests that need no Apache broker. `npm test` runs the projects core and sample, `npm run test:all` core, large and sim.

import { defineConfig } from "vitest/config";

/** Tests that take long: they kill real processes under load, or need clusters, requests or histories of the largest size. */
const LARGE = [
  "test/bench/exit-cleanup.test.ts",
  "test/bench/turns.test.ts",
  "test/cli/lost-storage.test.ts",
  "test/client/failover.test.ts",
  "test/controller/kafka/request-size.test.ts",
  "test/controller/large-operations.test.ts",
  "test/controller/work-budget.test.ts",
  "test/failover/failover.test.ts",
  "test/hosts/feeds.test.ts",
  "test/cli/killed-start.test.ts",
  "test/hosts/read-batching.test.ts",
  "test/kill/linearizable.test.ts",
  "test/linear/large-history.test.ts",
  "test/security/epochs.test.ts",
  "test/security/listening-sockets.test.ts",
  "test/security/peer-authentication.test.ts",
  "test/security/secrets-at-rest.test.ts",
  "test/security/slow-clients.test.ts",
  "test/sim/runs/determinism.test.ts",
  "test/sim/runs/slow-disks.test.ts",
  "test/upgrade/upgrade.test.ts",
];

const common = {
  environment: "node",
  setupFiles: ["test/support/property-seed.ts"],
  // Waits in tests have their own timeouts; these only end a test that hangs.
  testTimeout: 30_000,
  hookTimeout: 60_000,
};

export default defineConfig({
  test: {
    projects: [
      {
        test: {
          ...common,
          name: "core",
          include: ["test/**/*.test.ts"],
          exclude: [
            "test/console/**",
            "test/kafka/**",
            "test/harness/**",
            "test/guides/**",
            "test/migration/**",
            "test/sim/runs/**",
            ...LARGE,
          ],
          // Test files share their worker's modules: loading them again for each file takes most of the time.
          isolate: false,
        },
      },
      { test: { ...common, name: "large", include: LARGE } },
      { test: { ...common, name: "sample", include: ["test/sim/runs/sample.test.ts"] } },
      {
        test: {
          ...common,
          name: "sim",
          include: ["test/sim/runs/**/*.test.ts"],
          // The sample is a part of the other files.
          exclude: ["test/sim/runs/sample.test.ts", ...LARGE],
          // CI runs this project at the lowest priority.
          testTimeout: 600_000,
          hookTimeout: 600_000,
          // Each file uses all cores.
          fileParallelism: false,
        },
      },
    ],
  },
});

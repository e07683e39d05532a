// The tests that `npm run mutate` can use: the short unit tests. Stryker switches mutants on inside
// Vitest's worker, so tests that start other processes would not see them.

import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    include: ["test/unit/**/*.test.ts"],
    exclude: ["**/*.long.test.ts"],
    setupFiles: ["test/support/property-seed.ts"],
    isolate: false,
    testTimeout: 600_000,
  },
});

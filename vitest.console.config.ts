// The tests of the web console in Chromium. The tests of one file share a cluster and run in order.

import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    include: ["test/console/*.test.ts"],
    // Much of the time is spent waiting for session timeouts.
    maxWorkers: 2,
    expect: { poll: { timeout: 30_000 } },
    testTimeout: 240_000,
    hookTimeout: 300_000,
  },
});

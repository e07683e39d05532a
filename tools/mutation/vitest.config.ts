// How Vitest runs the tests that stryker.config.mjs has chosen.

import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/**
 * A mutant's run stops at the first failure, so the short scenarios go first. Vitest would start
 * with the slowest files, whose clusters can take minutes to give up on a broken Raft.
 */
class RulesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => (moduleId.includes("/raft/rules/") ? 0 : 1);
    return files.toSorted((a, b) => rank(a) - rank(b) || a.moduleId.localeCompare(b.moduleId));
  }
}

export default defineConfig({
  test: {
    include: (process.env.QUORATE_MUTATION_TESTS ?? "").split(" "),
    exclude: [
      "**/*.long.test.ts",
      // These tests read the project's files as text, and fail on the code that Stryker inserts.
      "test/unit/*.test.ts",
      // These random runs are slow and reach most lines, so every survivor would wait for them.
      "test/unit/raft/chaos.test.ts",
      "test/unit/regress/found-by-simulation.test.ts",
    ],
    sequence: { sequencer: RulesFirst },
    setupFiles: ["test/support/property-seed.ts"],
    isolate: false,
    testTimeout: 600_000,
  },
});

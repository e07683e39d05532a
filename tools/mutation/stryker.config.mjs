// Settings of `npm run mutate`. Stryker works on a copy of the project in .stryker-tmp, so even a
// run that is killed leaves the sources unchanged. Paths are relative to the root of the project.

const RAFT_TESTS = [
  "test/unit/raft/**/*.test.ts",
  "test/unit/regress/{elections,failover,identity,membership,observers,replication}.test.ts",
];

/** The fast unit tests of src/ and client/. */
const FAST_TESTS = [
  "test/unit/{base,protocol,raft,regress,state}/**/*.test.ts",
  "test/unit/client/replicas.test.ts",
];

const mutatedFiles = process.argv[process.argv.indexOf("--mutate") + 1]?.split(",") ?? [];
const isRaft = mutatedFiles.every((file) => file.includes("src/raft/"));

// vitest.config.ts reads these globs. Stryker switches mutants on inside Vitest's worker, so tests
// that start other processes would not see them.
process.env.QUORATE_MUTATION_TESTS ||= (isRaft ? RAFT_TESTS : FAST_TESTS).join(" ");

export default {
  testRunner: "vitest",
  vitest: { configFile: "tools/mutation/vitest.config.ts", related: false },
  // Stryker would rewrite a tsconfig file with an API that TypeScript 7 no longer has.
  tsconfigFile: "none",
  disableTypeChecks: false,
  ignorePatterns: ["/.kafka", "/.containers", "/.quorate*", "/.wrangler", "/kafka-data-*"],
  cleanTempDir: "always",
  // A timeout counts as a detection, so it must not be caused by a busy machine.
  timeoutMS: 20_000,
  timeoutFactor: 5,
  dryRunTimeoutMinutes: 30,
  reporters: ["progress", "clear-text", "html"],
  clearTextReporter: { reportTests: false, logTests: false },
  htmlReporter: { fileName: ".stryker-reports/index.html" },
  incrementalFile: ".stryker-reports/incremental.json",
};

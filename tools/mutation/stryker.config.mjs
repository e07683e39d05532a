// Settings of `npm run mutate`. Stryker works on a copy of the project in .stryker-tmp, so even a
// run that is killed leaves the sources unchanged. Paths are relative to the root of the project.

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
  reporters: ["progress", "clear-text", "html"],
  clearTextReporter: { reportTests: false, logTests: false },
  htmlReporter: { fileName: ".stryker-reports/index.html" },
  incrementalFile: ".stryker-reports/incremental.json",
};

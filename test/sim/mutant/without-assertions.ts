/**
 * Switches off the assertions with which Raft checks its log and its commits. They would stop many
 * planted bugs before the simulator's invariant can, and that invariant would remain untested.
 */

import type { Patch } from "../tool/build.ts";

const FILES = [
  "core.ts",
  "fetching.ts",
  "leading.ts",
  "progress/leader-progress.ts",
  "progress/read-barrier-ids.ts",
  "snapshot-download.ts",
];

export const WITHOUT_ASSERTIONS: readonly Patch[] = FILES.map((file) => ({
  file: `src/raft/${file}`,
  find: "import { assert } from ",
  replace: "function assert() {} import ",
}));

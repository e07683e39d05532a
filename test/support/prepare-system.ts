/**
 * Global setup of the layer `system`: fails before the first test if the machine lacks a
 * requirement.
 */

import { findProgram } from "../harness/programs.ts";
import { isLongRun } from "../layers.ts";

const PROGRAMS = ["cc", "git", "openssl", "unshare"];
const PROGRAMS_OF_LONG_TESTS = ["bash", "flock", "ip", "nft", "nsenter", "script", "tar", "zsh"];

export function setup(): void {
  const programs = isLongRun() ? [...PROGRAMS, ...PROGRAMS_OF_LONG_TESTS] : PROGRAMS;
  const missing = programs.filter((name) => findProgram(name) === undefined);
  if (process.platform !== "linux") missing.unshift("Linux");
  if (missing.length === 0) return;
  throw new Error(
    `The tests in test/system need ${missing.join(", ")}. On Debian, \`.ci/run system\` installs the programs.`,
  );
}

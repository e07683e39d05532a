/** `npm test -- [layers] [paths] [--long] [--resume] [options of Vitest]`: runs the selected tests. */

import { realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { selectTests } from "./layers.ts";

const { vitestArgs, isLong, isResumed } = selectTests(process.argv.splice(2));
if (isLong) process.env.QUORATE_LONG_TESTS = "1";
process.env.QUORATE_RESUME_TESTS = isResumed ? "1" : "0";
// Tests compare paths with those that a host has resolved. On macOS, the temporary folder is behind a symbolic link.
process.env.TMPDIR = realpathSync(tmpdir());
process.argv.push("run", ...vitestArgs);
await import(new URL("../node_modules/vitest/vitest.mjs", import.meta.url).href);

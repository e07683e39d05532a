/** `npm test -- [layers] [paths] [--long] [options of Vitest]`: runs the selected tests. */

import { selectTests } from "./layers.ts";

const { vitestArgs, isLong } = selectTests(process.argv.splice(2));
if (isLong) process.env.QUORATE_LONG_TESTS = "1";
process.argv.push("run", ...vitestArgs);
await import(new URL("../node_modules/vitest/vitest.mjs", import.meta.url).href);

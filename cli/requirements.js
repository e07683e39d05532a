// Exits with advice unless this installation can run the command or the build. This file is plain
// JavaScript, so that an old Node loads it.

import "./node-version.js";
import { existsSync } from "node:fs";

const exists = (path) => existsSync(new URL(path, import.meta.url));

/** False in the npm package, which has no sources. */
export const isClone = exists("main.ts");

function fail(message) {
  console.error(message);
  process.exit(1);
}

if (!isClone && !exists("../dist/main.js"))
  fail(
    "This copy of Quorate has not been built. An install from a git URL must be allowed to run its `prepare` script. Install it again without --ignore-scripts, or install the tarball from `npm pack`.",
  );
if (isClone && !exists("../node_modules/esbuild"))
  fail(
    // npm passes --global on to the install that should fetch the dependencies of a git URL.
    process.env.npm_config_global === "true"
      ? "npm cannot build Quorate during a global install. Run `npm ci && npm pack` in a clone, and install that tarball with --global."
      : "The dependencies of this clone are missing. Run `npm ci`, without --omit=dev.",
  );

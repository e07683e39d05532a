// `npm run build` builds the npm package into dist/. With the argument `console`, it writes only
// the module `#console-files`, which Wrangler needs.

import { writeConsoleModule } from "./console.ts";
import { buildPackage } from "./package.ts";

await (process.argv[2] === "console" ? writeConsoleModule() : buildPackage());

/**
 * `npm run bench -- [benchmark] [options]`: runs the named benchmark, by default the comparison
 * with Apache's controllers.
 */

import { setup as prepareCommand } from "../harness/prepare-command.ts";

/** Each is a folder with a main.ts that reads its options from the command line. */
const BENCHMARKS = [
  "start",
  "http",
  "etcd",
  "cost",
  "clusters",
  "operations",
  "rows",
  "watch",
  "regions",
  "document",
];

// The modules of the benchmarks read the path of the command when they load.
await prepareCommand();

if (BENCHMARKS.includes(process.argv[2] ?? "")) {
  const [name] = process.argv.splice(2, 1);
  await import(`./${name}/main.ts`);
} else {
  if (process.argv.includes("--help")) {
    console.log(`npm run bench -- ${BENCHMARKS.join("|")} [options]\n`);
  }
  await import("./against-apache.ts");
}

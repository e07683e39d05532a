/** `npm run bench -- [benchmark] [options]`: runs the named benchmark, by default the comparison with Apache's controllers. */

/** Each is a folder with a main.ts that reads its options from the command line. */
const BENCHMARKS = [
  "network",
  "compare",
  "turns",
  "storage",
  "http",
  "console",
  "cost",
  "clusters",
  "document",
];

if (BENCHMARKS.includes(process.argv[2] ?? "")) {
  const [name] = process.argv.splice(2, 1);
  await import(`./${name}/main.ts`);
} else {
  if (process.argv.includes("--help")) {
    console.log(`npm run bench -- ${BENCHMARKS.join("|")} [options]\n`);
  }
  await import("./against-apache.ts");
}

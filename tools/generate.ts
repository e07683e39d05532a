/**
 * `npm run generate` writes the generated sources and pages. With the argument `pictures` it writes
 * the pictures of the console instead, with `interface` the names that later releases must keep,
 * with `records` the bytes of new records and the state's layout, with `cluster <revision>` a
 * backup and a database of that build, with `folders <revision> <checkout>` its data folders, and
 * with `kafka <release>` the fixtures of that release of Apache Kafka.
 */

import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

if (process.argv[2] === "pictures") {
  // By URL, because that file is checked with the types of the browser.
  await import(new URL("pictures.ts", import.meta.url).href);
} else if (process.argv[2] === "interface") {
  const { RECORDED_INTERFACE, stableInterface } = await import("./reference/stable-interface.ts");
  writeFileSync(RECORDED_INTERFACE, stableInterface());
} else if (process.argv[2] === "records") {
  const { recordNewRecords } = await import("../test/support/formats/recorded-records.ts");
  recordNewRecords();
} else if (process.argv[2] === "cluster") {
  const revision = process.argv[3];
  if (revision === undefined)
    throw new Error("Name a commit: npm run generate -- cluster <revision>");
  const { recordCluster } = await import("../test/support/formats/recorded-cluster.ts");
  await recordCluster(revision);
} else if (process.argv[2] === "folders") {
  const [revision, checkout] = process.argv.slice(3);
  if (revision === undefined || checkout === undefined)
    throw new Error("Usage: npm run generate -- folders <revision> <its checkout, after npm ci>");
  const { recordFolders } = await import("../test/support/formats/recorded-folders.ts");
  await recordFolders(revision, resolve(checkout));
} else if (process.argv[2] === "kafka") {
  const { recordRelease } = await import("../test/kafka/recording/record-release.ts");
  await recordRelease(process.argv[3] ?? "");
} else {
  // Each step reads the result of the previous one, so its module is loaded only then.
  const examples = pathOf("../workers/gateway/docs/examples.json");
  const recorder = [...process.execArgv, pathOf("reference/record-examples.ts")];
  const { status, stdout, error } = spawnSync(process.execPath, recorder, {
    stdio: ["ignore", "pipe", "inherit"],
  });
  if (error !== undefined) throw error;
  // The recorder has printed the reason.
  if (status !== 0) process.exit(1);
  writeFileSync(examples, stdout);
  const { clientSource } = await import("./client-source.ts");
  for (const [name, source] of Object.entries(clientSource())) {
    writeFileSync(pathOf(`../client/${name}`), source);
  }
  const { referencePages } = await import("./reference/reference-pages.ts");
  for (const [name, page] of Object.entries(referencePages())) {
    writeFileSync(pathOf(`../docs/${name}`), page);
  }
  const { COMMAND_REFERENCE, commandReference } = await import("./command-reference.ts");
  writeFileSync(COMMAND_REFERENCE, await commandReference());
}

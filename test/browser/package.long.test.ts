/** The npm package, installed into an empty folder. */

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, lstatSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";
import { ON_NODE_25, ROOT } from "../support/command.ts";
import { freeTriple } from "../support/free-triple.ts";
import { USER_ENV as env, packTarball } from "../support/tarball.ts";
import { checkedBrowser } from "./checks.ts";

const MAX_INSTALLED_BYTES = 200_000_000;

const PROGRAM = `
import { type KafkaTopic, QuorateClient, QuorateError } from "quorate/client";

const client = new QuorateClient({ url: "<url>" });
const topic: KafkaTopic = (await client.topics.get("orders")).value;
// @ts-expect-error The types are not \`any\`.
topic.no_such_field;
const error: unknown = await client.topics.get("absent").catch((cause) => cause);
console.log(topic.topic_name, error instanceof QuorateError && error.status);
`;

const TEST_PROGRAM = `
import { QuorateError } from "quorate/client";
import { startQuorum } from "quorate/testing";

const { client, brokerIds, stop } = await startQuorum({ brokers: 2 });
// @ts-expect-error The types are not \`any\`.
client.no_such_field;
await client.topics.create({ topic_name: "orders", replication_factor: 2 });
const error: unknown = await client.topics.get("absent").catch((cause) => cause);
console.log(brokerIds.join(), error instanceof QuorateError && error.status);
await stop();
`;

const browser = checkedBrowser();
const folder = makeTestFolder("package");
const cwd = join(folder.path, "project");
const installed = join(cwd, "node_modules");

function run(command: string, args: readonly string[], variables: NodeJS.ProcessEnv = {}) {
  return promisify(execFile)(command, args, { cwd, env: { ...env, ...variables } });
}

/** Writes and type-checks a TypeScript module, which becomes the file `<name>.mjs`. */
async function compile(name: string, source: string): Promise<void> {
  writeFileSync(join(cwd, `${name}.mts`), source);
  const options = ["--strict", "--skipLibCheck", "false", "--module", "nodenext"];
  const tsc = join(ROOT, "node_modules/typescript/bin/tsc");
  await run(process.execPath, [tsc, ...options, "--target", "es2022", `${name}.mts`]);
}

/** Every file and folder below node_modules. A write changes `ctimeMs`. */
function installedEntries() {
  return globSync("**/{*,.*}", { cwd: installed })
    .sort()
    .map((path) => {
      const { ino, size, ctimeMs } = lstatSync(join(installed, path));
      return { path, ino, size, ctimeMs };
    });
}

/** Runs `npx quorate start --demo` until `stop`, which acts like Ctrl-C. */
async function startDemo(options: readonly string[]) {
  const args = ["quorate", "start", "--demo", `--http-port=${await freeTriple()}`, ...options];
  const child = spawn("npx", args, { cwd, env, detached: true });
  let isRunning = true;
  const closed = once(child, "close").then(() => (isRunning = false));
  const stop = async (): Promise<void> => {
    if (isRunning) process.kill(-Number(child.pid), "SIGINT");
    await closed;
  };
  onTestFinished(stop);
  let output = "";
  await new Promise<void>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (bytes) => {
        output += bytes;
        if (output.includes("Press Ctrl-C")) resolve();
      });
    }
    void closed.then(() => reject(new Error(`The command exited: ${output}`)));
  });
  const printed = (name: string): string => RegExp(`^${name} +(\\S+)$`, "m").exec(output)![1]!;
  return { url: printed("Console"), clusterId: printed("Cluster id"), stop };
}

beforeAll(async () => {
  const tarball = await packTarball(folder.path);
  mkdirSync(cwd);
  await run("npm", ["install", "--prefix", cwd, "--prefer-offline", "--no-audit", tarball]);
});

afterAll(folder.remove);

test("the install has at most 200 MB, no other package than workerd, and no sources or tests", () => {
  const entries = installedEntries();
  // The install script of workerd makes a hard link to its binary.
  const sizes = new Map(entries.map(({ ino, size }) => [ino, size]));
  expect([...sizes.values()].reduce((sum, size) => sum + size)).toBeLessThan(MAX_INSTALLED_BYTES);
  expect(globSync("{*,@*/*}/package.json", { cwd: installed }).sort()).toEqual([
    expect.stringMatching(/^@cloudflare\/workerd-/),
    "quorate/package.json",
    "workerd/package.json",
  ]);
  const own = entries.map(({ path }) => path).filter((path) => path.startsWith("quorate/"));
  expect(own.filter((path) => /(?<!\.d)\.tsx?$|\.test\.|node_modules/.test(path))).toEqual([]);
});

test("the demo serves the console and a typed program, also runs with --processes, and changes no installed file", async () => {
  const before = installedEntries();
  const single = await startDemo([`--kafka-port=${await freeTriple()}`]);
  const page = await browser.open(single.url);
  await page.getByText("Partitions in 5 topics").waitFor();
  await page.close();
  await single.stop();

  const processes = await startDemo([
    "--processes",
    "--data=launched",
    `--kafka-port=${await freeTriple()}`,
  ]);
  await compile("program", PROGRAM.replace("<url>", processes.url));
  expect((await run("node", ["program.mjs"])).stdout).toBe("orders 404\n");
  await processes.stop();
  expect(installedEntries()).toEqual(before);
});

test("a typed program with quorate/testing ends by itself after stop, and leaves no data", async () => {
  await compile("testing", TEST_PROGRAM);
  const temporary = join(folder.path, "temporary");
  mkdirSync(temporary);
  const output = await run("node", ["testing.mjs"], { TMPDIR: temporary });
  expect(output).toEqual({ stdout: "11,12 404\n", stderr: "" });
  expect(readdirSync(temporary)).toEqual([]);
});

test.each(["cli/bin.js", "dist/quorate-bridge.cjs"])(
  "on an older Node, %s names the version that it needs",
  async (program) => {
    const args = [...ON_NODE_25, join(installed, "quorate", program), "--help"];
    await expect(run("node", args)).rejects.toMatchObject({
      code: 1,
      stdout: "",
      stderr: "Quorate needs Node 26 or newer; this is Node 25.9.0.\n",
    });
  },
);

test.each([
  ["dev", "This command needs Wrangler, and a wrangler.toml"],
  ["deploy check", "Found no Wrangler configuration for Quorate"],
])("quorate %s says that it needs a project", async (command, message) => {
  await expect(run(join(installed, ".bin/quorate"), command.split(" "))).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining(message),
  });
});

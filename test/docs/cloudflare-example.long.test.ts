/** The project in examples/cloudflare, installed with the tarball of the current files. */

import { execFile } from "node:child_process";
import { cpSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { ROOT, runUntil, testFolder } from "../support/command.ts";
import { freeTriple } from "../support/free-triple.ts";
import { packTarball } from "../support/tarball.ts";

const BIN = "../node_modules/quorate/cli/bin.js";

test("the example builds, serves the console and a cluster with a bridge, and refuses an invalid variable", async () => {
  // As a package of a workspace, the example has no node_modules of its own.
  const root = testFolder();
  const cwd = join(root, "app");
  const env = { ...process.env, WRANGLER_SEND_METRICS: "false" };
  const run = async (file: string, ...args: string[]) =>
    (await promisify(execFile)(file, args, { cwd, env })).stdout.trim();
  const quorate = (...args: string[]) => run(process.execPath, BIN, ...args);
  cpSync(join(ROOT, "examples/cloudflare"), cwd, { recursive: true });
  renameSync(await packTarball(testFolder()), join(cwd, "quorate.tgz"));
  writeFileSync(join(root, "package.json"), JSON.stringify({ workspaces: ["app"] }));
  await run("npm", "install", "--prefix", root, "--prefer-offline", "--no-audit");
  expect(await run("npx", "wrangler", "deploy", "--dry-run")).toContain(
    "env.CONTROLLER (ControllerObject)",
  );

  const port = await freeTriple();
  const url = `http://127.0.0.1:${port}`;
  const ports = [`--http-port=${port}`, `--kafka-port=${await freeTriple()}`];
  const dev = await runUntil([BIN, "dev", "--demo", ...ports], "Press Ctrl-C", { cwd, env });
  expect((await quorate("voter", "list", "--json")).split("\n")).toHaveLength(1);
  expect(await quorate("broker", "list")).toMatch(/^11 +active/m);
  expect(
    (await fetch(url, { headers: { Accept: "text/html" } })).headers.get("Content-Type"),
  ).toContain("text/html");
  await dev.stop();

  const config = join(cwd, "wrangler.toml");
  writeFileSync(config, readFileSync(config, "utf8").replace('COUNT = "1"', 'COUNT = "many"'));
  await expect(run("npm", "run", "deploy", "--", "--dry-run")).rejects.toThrow("CONTROLLER_COUNT");
});

/** A clone or a package that cannot run says what is missing. */

import { spawnSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ON_NODE_25, ROOT, testFolder } from "../../support/command.ts";

test.each(["start", "test", "pack"])("npm %s without dependencies asks for npm ci", (command) => {
  const cwd = testFolder();
  for (const name of ["cli", "tools", "test/main.ts", "package.json"])
    cpSync(join(ROOT, name), join(cwd, name), { recursive: true });
  expect(spawnSync("npm", [command, "-s"], { cwd, encoding: "utf8" })).toMatchObject({
    status: 1,
    stderr: "The dependencies of this clone are missing. Run `npm ci`, without --omit=dev.\n",
  });
});

test("a global install from a git URL names the install that works", () => {
  const cwd = testFolder();
  for (const name of ["cli/main.ts", "cli/requirements.js", "cli/node-version.js", "package.json"])
    cpSync(join(ROOT, name), join(cwd, name));
  const options = { cwd, env: { npm_config_global: "true" }, encoding: "utf8" } as const;
  expect(spawnSync(process.execPath, ["cli/requirements.js"], options)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^npm cannot build Quorate during a global install\. .*\n$/),
  });
});

// wrangler.toml runs cli/main.ts.
test.each(["cli/bin.js", "cli/main.ts"])("on an older Node, %s names the one it needs", (path) => {
  const args = [...ON_NODE_25, join(ROOT, path), "--version"];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
    status: 1,
    stderr: "Quorate needs Node 26 or newer; this is Node 25.9.0.\n",
  });
});

test("a package that was installed without its build says so", () => {
  const cwd = testFolder();
  for (const name of ["cli/bin.js", "cli/requirements.js", "cli/node-version.js", "package.json"])
    cpSync(join(ROOT, name), join(cwd, name));
  expect(spawnSync(process.execPath, ["cli/bin.js"], { cwd, encoding: "utf8" })).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^This copy of Quorate has not been built\. .*\n$/),
  });
});

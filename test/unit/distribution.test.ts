/** The chart and the examples repeat settings of the project, and release files have notices. */

import { spawnSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { consoleJson } from "../../tools/build/console.ts";
import { buildBridge } from "../../tools/build/package.ts";
import { ON_NODE_25, ROOT, testFolder } from "../support/command.ts";

const textOf = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const { version, devDependencies, files } = JSON.parse(textOf("package.json"));

test("the chart has the version of the package", () => {
  expect(textOf("ops/chart/Chart.yaml")).toContain(
    `\nversion: ${version}\nappVersion: ${version}\n`,
  );
});

test("the example for Cloudflare has the Wrangler, the flags, the bindings and the migrations of the project", () => {
  const settings = (path: string) =>
    textOf(path).match(/^(?!#|main |command |watch_dir |CONTROLLER_|\[vars).+/gm);
  expect(settings("examples/cloudflare/wrangler.toml")).toEqual(settings("wrangler.toml"));
  expect(JSON.parse(textOf("examples/cloudflare/package.json")).devDependencies).toEqual({
    wrangler: devDependencies.wrangler,
  });
});

test("package.json allows or denies every install script of its dependencies", () => {
  const { packages } = JSON.parse(textOf("package-lock.json"));
  const withScripts = Object.keys(packages)
    .filter((path) => packages[path].hasInstallScript)
    .map((path) => path.split("node_modules/").at(-1));
  expect(Object.keys(JSON.parse(textOf("package.json")).allowScripts)).toEqual(withScripts);
});

// Wrangler pins its own workerd and Miniflare, and each copy of workerd takes 150 MB.
test("the project installs one workerd", () => {
  const paths = Object.keys(JSON.parse(textOf("package-lock.json")).packages);
  expect(paths.filter((path) => path.endsWith("/workerd"))).toEqual(["node_modules/workerd"]);
});

test.each([".", "examples/cloudflare"])(
  "the Deploy button of %s has a description of each secret and variable",
  (folder) => {
    const settings = textOf(`${folder}/.dev.vars.example`) + textOf(`${folder}/wrangler.toml`);
    const { bindings } = JSON.parse(textOf(`${folder}/package.json`)).cloudflare;
    expect(Object.keys(bindings)).toEqual(settings.match(/^[A-Z_]+(?= ?=)/gm));
  },
);

/** The names of the notices in the comments of a script. */
const noticesIn = (script: string) => script.match(/(?<=^\/\/ ===== )\S+/gm);

test("the standalone bridge contains our notices, and those of its libraries", async () => {
  const path = join(testFolder(), "bridge.cjs");
  await buildBridge(path);
  const script = readFileSync(path, "utf8");
  expect(noticesIn(script)).toEqual([
    "NOTICE",
    "LICENSE",
    "commander",
    "eventsource-parser",
    "valibot",
    "ws",
  ]);
  expect(script).toMatch(/^\/\/ Copyright .* TJ Holowaychuk/m);
  expect(script).toMatch(/^\/\/ Copyright .* The Apache Software Foundation/m);
});

test("on an older Node, the standalone bridge names the version that it needs", async () => {
  const path = join(testFolder(), "bridge.cjs");
  await buildBridge(path);
  const args = [...ON_NODE_25, path, "--help"];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
    status: 1,
    stdout: "",
    stderr: "Quorate needs Node 26 or newer; this is Node 25.9.0.\n",
  });
});

test("the console's script contains the notices of its libraries", async () => {
  const served = Object.values<string>(JSON.parse(await consoleJson())).join("\n");
  expect(noticesIn(served)).toEqual(["@preact/signals", "@preact/signals-core", "preact"]);
});

test("the package contains NOTICE, and the top-level pages to which its guides link", () => {
  const linked = globSync("docs/**/*.md", { cwd: ROOT })
    .flatMap((page) =>
      (textOf(page).match(/(?<=\]\()[\w./-]+\.md/g) ?? []).map((link) => join(dirname(page), link)),
    )
    .filter((path) => dirname(path) === "." && path !== "README.md");
  expect(files).toEqual(expect.arrayContaining(["NOTICE", ...new Set(linked)]));
});

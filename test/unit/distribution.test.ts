/** The chart and the examples repeat settings of the project. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const textOf = (path: string): string =>
  readFileSync(join(import.meta.dirname, "../..", path), "utf8");
const { version, devDependencies } = JSON.parse(textOf("package.json"));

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

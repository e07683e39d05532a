/**
 * The documents match the sources: the files and sections that they name exist, and the groups of
 * folders are complete.
 */

import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { expect, test } from "vitest";
import { FAULT_NAMES } from "../../src/controller/call-data/faults.ts";
import { anchorOf } from "../../tools/site/links.ts";

const ROOT = join(import.meta.dirname, "../..");
const DOCUMENTS = globSync(["*.md", "docs/**/*.md"], { cwd: ROOT });
const SOURCES = globSync("{src,client,workers,host,cli,console,test,tools}/**", {
  cwd: ROOT,
  exclude: ["tools/*/{node_modules,dist}"],
})
  .concat("biome.json", "vitest.config.ts")
  .map((path) => `/${path}`);

const CODE_MAP = "docs/internals/code-map.md";
/** Folders whose groups the code map describes, lowest first. */
const GROUPED = [
  "src/state",
  "src/controller",
  "src/controller/requests",
  "workers/controller",
  "workers/gateway",
];

const textOf = (path: string): string => readFileSync(join(ROOT, path), "utf8");

function importsOf(file: string): string[] {
  const paths = [...textOf(file).matchAll(/ from "(\.[^"]+)"/g)];
  return paths.map(([, path = ""]) => join(dirname(file), path));
}

function anchorsOf(document: string): string[] {
  const headings = [...textOf(document).matchAll(/^#+ (.*)$/gm)];
  return headings.map(([, heading = ""]) => anchorOf(heading));
}

test.each(DOCUMENTS)("every source file named in %s exists", (document) => {
  const named = [
    ...textOf(document).matchAll(/`([\w./<>-]+\.ts|(?:src|workers|test)\/[\w./-]+)`/g),
  ];
  const missing = named.filter(([, path = ""]) => {
    // `<group>` stands for any name.
    const pattern = path.replace(/\/$/, "").replaceAll(".", "\\.").replaceAll(/<\w+>/g, "[^/]+");
    const ending = new RegExp(`/${pattern}$`);
    return !SOURCES.some((source) => ending.test(source));
  });
  expect(missing.map(([, path]) => path)).toEqual([]);
});

test.each(DOCUMENTS)("every link between documents in %s leads to a section", (document) => {
  const links = [...textOf(document).matchAll(/\]\(([\w./-]+\.md)?(?:#([\w-]+))?\)/g)];
  const broken = links.filter(([, path, anchor]) => {
    const target = path === undefined ? document : join(dirname(document), path);
    if (!existsSync(join(ROOT, target))) return true;
    return anchor !== undefined && !anchorsOf(target).includes(anchor);
  });
  expect(broken.map(([link]) => link)).toEqual([]);
});

test.each(DOCUMENTS)("every npm script named in %s exists", (document) => {
  const { scripts } = JSON.parse(textOf("package.json")) as { scripts: object };
  const named = [...textOf(document).matchAll(/npm run (?:-s )?([\w:]+)/g)];
  expect(named.map(([, name = ""]) => name).filter((name) => !(name in scripts))).toEqual([]);
});

test.each([
  ["docs", "{getting-started,operating,reference}/*.md"],
  ["docs/internals", "!(README).md"],
])("the index in %s links to each of its pages", (folder, pattern) => {
  const index = textOf(`${folder}/README.md`);
  const pages = globSync(pattern, { cwd: join(ROOT, folder) });
  expect(pages).not.toEqual([]);
  expect(pages.filter((page) => !index.includes(`](${page})`))).toEqual([]);
});

test('the code in "Write a broker" is that of the Python example', () => {
  const page = textOf("docs/getting-started/write-a-broker.md");
  const excerpts = page.match(/(?<=^```python\n).*?(?=^```)/gms) ?? [];
  expect(excerpts).toHaveLength(3);
  for (const excerpt of excerpts) expect(textOf("examples/python/broker.py")).toContain(excerpt);
});

test("the page about faults has a section for each fault, and the alerts link to it", () => {
  const [, ...sections] = textOf("docs/operating/faults.md").split("\n### ");
  expect(sections.map((section) => section.split("\n")[0])).toEqual(FAULT_NAMES);
  expect(textOf("ops/alerts.yml").match(/(?<=faults\.md#)[\w-]+/g)).toEqual(FAULT_NAMES);
});

test("every alert links to a section that exists", () => {
  const summaries = textOf("ops/alerts.yml").match(/(?<=summary: ).*/g) ?? [];
  const broken = summaries.filter((summary) => {
    const [, page, anchor = ""] = /(docs\/[\w/-]+\.md)#([\w-]+)/.exec(summary) ?? [];
    return page === undefined || !anchorsOf(page).includes(anchor);
  });
  expect(broken).toEqual([]);
});

test("every page and section that a message or a file for operators names exists", () => {
  const files = globSync(
    ["{src,client,workers,host,cli,console}/**/*.{ts,tsx}", "ops/**/*.{yml,yaml,conf,service,txt}"],
    { cwd: ROOT },
  );
  const named = files.flatMap((file) => textOf(file).match(/docs\/[\w/-]+\.md(#[\w-]+)?/g) ?? []);
  expect(named).not.toEqual([]);
  const broken = [...new Set(named)].filter((link) => {
    const [page = "", anchor] = link.split("#");
    if (!existsSync(join(ROOT, page))) return true;
    return anchor !== undefined && !anchorsOf(page).includes(anchor);
  });
  expect(broken).toEqual([]);
});

test("no page and no message runs the command through npx, which could download another package", () => {
  const patterns = [
    "{src,client,workers,host,cli,console}/**/*.{ts,tsx}",
    "{examples,ops}/**/*.md",
  ];
  const files = [...DOCUMENTS, ...globSync(patterns, { cwd: ROOT })];
  expect(files.filter((file) => /npx (-\S* )*quorate\b/.test(textOf(file)))).toEqual([]);
});

test("no page for operators links to the internals", () => {
  const pages = DOCUMENTS.filter((page) => page.startsWith("docs/operating/"));
  expect(pages.filter((page) => textOf(page).includes("../internals/"))).toEqual([]);
});

test.each(GROUPED)("the code map lists every group of %s below the groups it imports", (folder) => {
  const [, table = ""] = textOf(CODE_MAP).split(new RegExp(`\n\`${folder}\`.*:\n`));
  const [rows = ""] = table.trimStart().split("\n\n");
  const cells = rows.split("\n").map((row) => row.split("|")[1] ?? "");
  const groups = cells.flatMap((cell) =>
    [...cell.matchAll(/`([\w-]+)`/g)].map(([, name = ""]) => name),
  );
  // By their files: git leaves empty folders behind when files move.
  const files = globSync(`${folder}/*/**/*.ts`, { cwd: ROOT });
  const groupOf = (path: string) => relative(folder, path).split("/")[0] ?? "";
  expect(groups.toSorted()).toEqual([...new Set(files.map(groupOf))].toSorted());
  for (const [index, group] of groups.entries()) {
    const imported = files
      .filter((file) => groupOf(file) === group)
      .flatMap(importsOf)
      .filter((path) => files.includes(path))
      .map(groupOf);
    expect(groups.slice(0, index + 1)).toEqual(expect.arrayContaining([...new Set(imported)]));
  }
});

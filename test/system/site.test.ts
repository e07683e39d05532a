/** The conversion of the documents into the site, its navigation, and the check of its links. */

import { execFileSync } from "node:child_process";
import { globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { apiPages } from "../../tools/reference/api-pages.ts";
import { brokenLinks } from "../../tools/site/links.ts";
import { navigation, pagesOf } from "../../tools/site/navigation.ts";
import { type DiagramRenderer, siteFiles } from "../../tools/site/pages.ts";
import { makeTestFolder } from "../harness/kafka/test-folder.ts";

const ROOT = join(import.meta.dirname, "../..");
const render: DiagramRenderer = async (source, scheme) => `${scheme}: ${source}`;

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = makeTestFolder("site");
  onTestFinished(() => folder.remove());
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder.path, path)), { recursive: true });
    writeFileSync(join(folder.path, path), text);
  }
  return folder.path;
}

test("every file that a document links to exists", async () => {
  expect([...(await siteFiles(ROOT, render)).keys()]).toContain("ops/alerts.yml.source.md");
});

test("the site has the pages of the HTTP API, which link to each other", async () => {
  const files = await siteFiles(ROOT, render, apiPages());
  expect(files.get("docs/reference/http-operations.md")).toContain(
    "](./http-schemas.md#kafkatopic)",
  );
  expect(files.get("docs/reference/http-schemas.md")).toContain("](./http-operations.md)");
});

test("the navigation has every page of docs/", () => {
  const links = navigation(ROOT)
    .flatMap(pagesOf)
    .map(({ link }) => link);
  const pages = globSync("docs/*/!(README).md", { cwd: ROOT });
  expect(pages.filter((page) => !links.includes(`/${page}`))).toEqual([]);
});

test("the navigation has the first column of a table, and shows titles in place of file names", () => {
  const root = folderWith({
    "docs/README.md":
      "# All\n\n## Use\n\n| [`a` one](a.md) | like [b](b.md) |\n\nSee [C.md](../C.md).",
    "C.md": "# Title of C\n",
  });
  const items = [
    { text: "a one", link: "/docs/a.md" },
    { text: "Title of C", link: "/C.md" },
  ];
  expect(navigation(root)).toEqual([{ text: "Use", items }]);
});

test("a heading inside a section becomes a group of its pages", () => {
  const root = folderWith({
    "docs/README.md": "# All\n\n## Use\n\n[A](a.md)\n\n### Deploy\n\n| [B](b.md) | text |\n",
  });
  const items = [
    { text: "A", link: "/docs/a.md" },
    { text: "Deploy", items: [{ text: "B", link: "/docs/b.md" }] },
  ];
  expect(navigation(root)).toEqual([{ text: "Use", items }]);
});

test("linked files and folders become pages, and links in code stay as they are", async () => {
  const root = folderWith({
    "README.md": "",
    "docs/a.md":
      "[a](../README.md#x) [b](../.ci/run#L1) [c](../chart) [d](../ops/) `[e](f)` [g](#h)",
    ".ci/run": "true\n",
    "chart/README.md": "# Chart",
    "ops/a.yml": "a: 1\n",
  });
  execFileSync("sh", ["-c", "git init -q && git add ops"], {
    cwd: root,
    env: { PATH: process.env.PATH },
  });
  const hidden = "---\nsearch: false\n---\n\n";
  expect(Object.fromEntries(await siteFiles(root, render))).toEqual({
    "index.md": "",
    "docs/a.md":
      "[a](./../index.md#x) [b](./../_ci/run.source.md) [c](./../chart/index.md) [d](./../ops/index.md) `[e](f)` [g](#h)",
    "_ci/run.source.md": `${hidden}# \`.ci/run\`\n\n\`\`\`\`text\ntrue\n\`\`\`\`\n`,
    "chart/index.md": "# Chart",
    "ops/index.md": `${hidden}# \`ops/\`\n\n- [\`a.yml\`](./a.yml.source.md)\n`,
    "ops/a.yml.source.md": `${hidden}# \`ops/a.yml\`\n\n\`\`\`\`yml\na: 1\n\`\`\`\`\n`,
  });
});

test("a link to a missing file is refused", async () => {
  await expect(siteFiles(folderWith({ "A.md": "[a](b.ts)" }), render)).rejects.toThrow(
    "A.md links to b.ts, which does not exist.",
  );
});

test("missing pages, anchors and pictures, and paths outside the site are broken links", () => {
  const links = [
    "#top",
    "b/",
    "/site/b/#b",
    "https://example.com/",
    "#b",
    "c.html",
    "b/#top",
    "/b/",
  ];
  const folder = folderWith({
    "a.html": `<h1 id="top"><img src="a.svg">${links.map((link) => `<a href="${link}">`).join("")}`,
    "b/index.html": '<h1 id="b"><a href="../a.html#top">',
  });
  expect(brokenLinks(folder, "/site/")).toEqual(
    ["a.svg", "#b", "c.html", "b/#top", "/b/"].map((link) => `a.html: ${link}`),
  );
});

test.each([
  ["tools/site", "vitepress"],
  ["tools/mutation", "@stryker-mutator"],
])("the lock file of %s names no registry, and that of the root lacks %s", (folder, tool) => {
  expect(readFileSync(join(ROOT, folder, "package-lock.json"), "utf8")).not.toContain('"resolved"');
  expect(readFileSync(join(ROOT, "package-lock.json"), "utf8")).not.toContain(tool);
});

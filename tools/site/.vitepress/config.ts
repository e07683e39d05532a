/**
 * Writes the pages to dist/pages, from which VitePress builds dist/site. Only this folder imports
 * the packages of the site.
 */

import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import mermaid from "mermaid";
import { defineConfig } from "vitepress";
import { apiPages } from "../../reference/api-pages.ts";
import { anchorOf, brokenLinks } from "../links.ts";
import { generatedSection, navigation, pagesOf } from "../navigation.ts";
import { type DiagramRenderer, siteFiles } from "../pages.ts";
import { labelCells, renderCode } from "./markdown.ts";

const ROOT = join(import.meta.dirname, "../../..");
const PAGES = join(import.meta.dirname, "../dist/pages");
/** The path at which the site is served, with a slash at both ends. */
const base = process.env.QUORATE_SITE_BASE ?? "/";

const renderDiagram: DiagramRenderer = async (source, scheme) => {
  mermaid.initialize({ theme: scheme === "dark" ? "dark" : "default" });
  const { svg, width, height } = await mermaid.render("diagram", source);
  // An image needs a size of its own.
  return svg.replace('width="100%"', `width="${width}" height="${height}"`);
};

const generated = apiPages();
const files = await siteFiles(ROOT, renderDiagram, generated);
files.set("public/icon.svg", readFileSync(join(ROOT, "console/icon.svg")));
rmSync(PAGES, { recursive: true, force: true });
for (const [path, content] of files) {
  mkdirSync(dirname(join(PAGES, path)), { recursive: true });
  writeFileSync(join(PAGES, path), content);
}
const sections = [...navigation(ROOT), generatedSection("API", generated)];

export default defineConfig({
  title: "Quorate",
  description: JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).description,
  base,
  srcDir: "dist/pages",
  outDir: "dist/site",
  cacheDir: "dist/cache",
  head: [["link", { rel: "icon", href: `${base}icon.svg` }]],
  // The pictures follow the colour scheme of the system, so the pages do too.
  appearance: "force-auto",
  // `buildEnd` checks the anchors too.
  ignoreDeadLinks: true,
  markdown: {
    anchor: { slugify: anchorOf },
    attrs: false,
    emoji: false,
    theme: { light: "github-light-high-contrast", dark: "github-dark-high-contrast" },
    config: (markdown) => void markdown.use(renderCode).use(labelCells),
  },
  // The index of the search is one chunk, which loads when the search opens.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  themeConfig: {
    logo: { src: "/icon.svg", alt: "" },
    nav: sections.map((section) => {
      const links = pagesOf(section).map(({ link }) => link);
      const activeMatch = links.map((link) => `^${link.replace(/\.md$/, "")}$`).join("|");
      return { text: section.text, link: links[0], activeMatch };
    }),
    sidebar: [
      {
        items: [
          { text: "Overview", link: "/" },
          { text: "All pages", link: "/docs/" },
        ],
      },
      ...sections.map((section, index) => ({ ...section, collapsed: index > 0 })),
    ],
    search: { provider: "local", options: { detailedView: true } },
  },
  buildEnd({ outDir }) {
    const broken = brokenLinks(outDir, base);
    if (broken.length > 0) throw new Error(`Broken links:\n${broken.join("\n")}`);
  },
});

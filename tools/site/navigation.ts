/** Derives the navigation of the site from docs/README.md, and the indexes that it links to. */

import { readFileSync } from "node:fs";
import { join } from "node:path/posix";
import { sitePath } from "./pages.ts";

interface Page {
  readonly text: string;
  readonly link: string;
}

interface Group {
  readonly text: string;
  readonly items: Page[];
}

export interface Section {
  readonly text: string;
  readonly items: (Page | Group)[];
}

const PAGE_LINK = /\[([^\]]+)\]\(([\w./-]+\.md)\)/g;

/** One section for each `##` heading, and in it one group for each `###` heading. */
export function navigation(root: string): Section[] {
  return sectionsOf(root, "docs").map((section) => {
    const [first = "", ...groups] = section.split(/^### /m);
    const { text, items } = groupOf(root, "docs", first);
    const own = groups.map((group) => groupOf(root, "docs", group));
    return { text, items: [...items, ...own, ...items.flatMap((page) => groupsIn(root, page))] };
  });
}

/** The text under each `##` heading of a folder's index. */
function sectionsOf(root: string, folder: string): string[] {
  return readFileSync(join(root, folder, "README.md"), "utf8")
    .split(/^## /m)
    .slice(1);
}

/** If the page is the index of a subfolder, one group for each of its headings. */
function groupsIn(root: string, { link }: Page): Group[] {
  const [, folder] = /^\/(docs\/[\w-]+)\/index\.md$/.exec(link) ?? [];
  if (folder === undefined) return [];
  return sectionsOf(root, folder).map((section) => groupOf(root, folder, section));
}

/** A section for pages that are not in the repository. `pages` has the Markdown of each path. */
export function generatedSection(text: string, pages: Readonly<Record<string, string>>): Section {
  const items = Object.entries(pages).map(([path, markdown]) => ({
    text: titleOf(markdown) ?? path,
    link: `/${sitePath(path)}`,
  }));
  return { text, items };
}

function titleOf(markdown: string): string | undefined {
  return /^# (.*)$/m.exec(markdown)?.[1];
}

/** The pages of a section, including those in its groups. */
export function pagesOf({ items }: Section): Page[] {
  return items.flatMap((item) => ("items" in item ? item.items : item));
}

/**
 * A heading, with the pages that the paragraphs below it and the first column of its table link to.
 * A page whose link shows the name of its file gets its own title.
 */
function groupOf(root: string, folder: string, markdown: string): Group {
  const [heading = "", ...lines] = markdown.split("\n");
  const listed = lines.map((line) => (line.startsWith("|") ? line.split("|")[1] : line));
  const items = [...listed.join(" ").matchAll(PAGE_LINK)].map(([, label = "", link = ""]) => {
    const path = join(folder, link);
    const title = label.endsWith(".md")
      ? titleOf(readFileSync(join(root, path), "utf8"))
      : undefined;
    return { text: (title ?? label).replaceAll("`", ""), link: `/${sitePath(path)}` };
  });
  return { text: heading, items };
}

/** Derives the navigation of the site from docs/README.md. */

import { readFileSync } from "node:fs";
import { join } from "node:path/posix";
import { sitePath } from "./pages.ts";

export interface Section {
  readonly text: string;
  readonly items: { readonly text: string; readonly link: string }[];
}

const PAGE_LINK = /\[([^\]]+)\]\(([\w./-]+\.md)\)/g;

/**
 * One section for each heading, with the pages that its paragraphs and the first column of its table link to. A page whose
 * link shows the name of its file gets its own title.
 */
export function navigation(root: string): Section[] {
  const textOf = (path: string): string => readFileSync(join(root, path), "utf8");
  const [, ...sections] = textOf("docs/README.md").split(/^## /m);
  return sections.map((section) => {
    const [heading = "", ...lines] = section.split("\n");
    const listed = lines.map((line) => (line.startsWith("|") ? line.split("|")[1] : line));
    const items = [...listed.join(" ").matchAll(PAGE_LINK)].map(([, label = "", link = ""]) => {
      const path = join("docs", link);
      const title = label.endsWith(".md") ? /^# (.*)$/m.exec(textOf(path))?.[1] : undefined;
      return { text: (title ?? label).replaceAll("`", ""), link: `/${sitePath(path)}` };
    });
    return { text: heading, items };
  });
}

/** The anchors of headings, and the check of all links in the built site. */

import { existsSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";

const ORIGIN = "http://site.invalid";

/** In GitHub's notation: "One event, one transaction" is `one-event-one-transaction`. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\w\- ]/g, "")
    .replaceAll(" ", "-");
}

/**
 * The links and pictures in the HTML files of `folder` whose file or anchor does not exist, as
 * "<page>: <link>". `base` is the path at which the folder is served. Links to other hosts are not
 * requested.
 */
export function brokenLinks(folder: string, base: string): string[] {
  const pages = new Map(
    globSync("**/*.html", { cwd: folder }).map((page) => [
      page,
      readFileSync(join(folder, page), "utf8"),
    ]),
  );
  const isBroken = (page: string, link: string): boolean => {
    const { origin, pathname, hash } = new URL(link, ORIGIN + base + page);
    if (origin !== ORIGIN) return false;
    if (!pathname.startsWith(base)) return true;
    const file = decodeURI(pathname.replace(/\/$/, "/index.html").slice(base.length));
    if (hash === "") return !existsSync(join(folder, file));
    return pages.get(file)?.includes(` id="${hash.slice(1)}"`) !== true;
  };
  return [...pages].flatMap(([page, html]) =>
    [...html.matchAll(/<\w[^<>]* (?:href|src|srcset)="([^"]*)"/g)]
      .filter(([, link = ""]) => isBroken(page, link))
      .map(([, link]) => `${page}: ${link}`),
  );
}

/**
 * Converts the Markdown files of the repository, which are written for GitHub, into the pages of
 * the site. The site has the folders of the repository, and a page for each file and folder that
 * another page links to.
 */

import { execFileSync } from "node:child_process";
import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, extname, join, relative } from "node:path/posix";

/** Returns the SVG of a Mermaid diagram. */
export type DiagramRenderer = (source: string, scheme: "light" | "dark") => Promise<string>;

/** Code comes first, so that a link inside it does not match. */
const CODE_OR_LINK = /^```.*?^```|`[^`\n]*`|(?<=\]\(| src="| srcset=")([^\s)"]+)(?=[)"])/gms;
const DIAGRAM = /^```mermaid\n(.*?)^```$/gms;
const PICTURE = /\.(svg|png)$/;
/** The site serves this file as it is. */
const DOWNLOAD = "docs/reference/openapi.json";
const LANGUAGES = new Set(["ts", "js", "json", "yml", "yaml", "toml", "sh", "properties"]);

/**
 * The content of all pages and pictures, by their path in the site. Throws for a link to a file
 * that does not exist, and for a diagram that cannot be rendered. `generated` has the Markdown of
 * further pages, by their paths.
 */
export async function siteFiles(
  root: string,
  render: DiagramRenderer,
  generated: Readonly<Record<string, string>> = {},
): Promise<Map<string, string | Uint8Array>> {
  const files = new Map<string, string | Uint8Array>();
  const written = globSync(["*.md", "docs/**/*.md"], { cwd: root });
  // The loop also visits the paths that it adds.
  const paths = new Set([...written, ...Object.keys(generated)]);
  for (const path of paths) {
    const target = sitePath(path);
    if (PICTURE.test(path) || path === DOWNLOAD) {
      files.set(path === DOWNLOAD ? `public/${path}` : target, readFileSync(join(root, path)));
      continue;
    }
    const markdown = generated[path] ?? markdownOf(root, path);
    const text = markdown.replaceAll(CODE_OR_LINK, (match, link?: string) => {
      if (link === undefined || /^(#|\w+:)/.test(link)) return match;
      const [file = "", anchor] = link.split("#");
      const sibling = join(dirname(path), file);
      const linked = sibling in generated ? sibling : linkedPath(root, path, file);
      paths.add(linked);
      const hash = anchor !== undefined && linked.endsWith(".md") ? `#${anchor}` : "";
      return `./${relative(dirname(target), sitePath(linked))}${hash}`;
    });
    files.set(target, await withDiagrams(text, target, render, files));
  }
  return files;
}

/** The path in the site of a path in the repository. That of a folder ends with a slash. */
export function sitePath(path: string): string {
  if (PICTURE.test(path) || path === DOWNLOAD) return path;
  if (path.endsWith(".md")) return path.replace(/(?<=^|\/)README\.md$/, "index.md");
  // The generator skips names that begin with a dot.
  const visible = path.replaceAll(/(?<=^|\/)\./g, "_");
  return path.endsWith("/") ? `${visible}index.md` : `${visible}.source.md`;
}

/** As on GitHub, a link to a folder shows its README.md. */
function linkedPath(root: string, document: string, link: string): string {
  const path = join(document.endsWith("/") ? document : dirname(document), link);
  if (path.startsWith("..") || !existsSync(join(root, path)))
    throw new Error(`${document} links to ${link}, which does not exist.`);
  if (statSync(join(root, path)).isFile()) return path;
  const readme = join(path, "README.md");
  return existsSync(join(root, readme)) ? readme : join(path, "/");
}

function markdownOf(root: string, path: string): string {
  if (path.endsWith(".md")) return readFileSync(join(root, path), "utf8");
  const heading = `---\nsearch: false\n---\n\n# \`${path}\`\n\n`;
  if (path.endsWith("/")) {
    const names = execFileSync("git", ["ls-files"], { cwd: join(root, path), encoding: "utf8" });
    return heading + names.replaceAll(/^.+$/gm, "- [`$&`]($&)");
  }
  const extension = extname(path).slice(1);
  const source = readFileSync(join(root, path), "utf8").trimEnd();
  const fence = "`".repeat(4);
  return `${heading}${fence}${LANGUAGES.has(extension) ? extension : "text"}\n${source}\n${fence}\n`;
}

/** Replaces each diagram with a picture in both colour schemes, which it adds to `files`. */
async function withDiagrams(
  text: string,
  page: string,
  render: DiagramRenderer,
  files: Map<string, string | Uint8Array>,
): Promise<string> {
  let result = text;
  for (const { 0: block, 1: source = "", index } of text.matchAll(DIAGRAM)) {
    const name = `${basename(page, ".md")}-${index}`;
    for (const scheme of ["light", "dark"] as const)
      files.set(join(dirname(page), `${name}-${scheme}.svg`), await render(source, scheme));
    const title = /^\s*accTitle: ([^"\n]*)$/m.exec(source)?.[1] ?? "Diagram";
    const dark = `<source media="(prefers-color-scheme: dark)" srcset="./${name}-dark.svg">`;
    const picture = `<picture>${dark}<img src="./${name}-light.svg" alt="${title}"></picture>`;
    result = result.replace(block, () => `<div class="diagram" tabindex="0">${picture}</div>`);
  }
  return result;
}

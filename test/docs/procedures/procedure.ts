/**
 * Runs procedures that are written as prose or as numbered lists. The test takes the manual steps
 * itself, such as stopping a broker, but reads the commands and messages from the page.
 */

import { expect } from "vitest";
import { type GuideShell, textOf } from "../guide-shell.ts";

export const PATIENCE = { timeout: 180_000, interval: 2000 };

/** An indented line, or inline code. */
const CODE = /^ {4,}(\S.*)$|`([^`\n]+)`/gm;

/**
 * Opens a section of a page in docs/operating, including its subsections. `replacements` maps the
 * page's ports and paths to those of the test.
 */
export function procedureOf(
  shell: GuideShell,
  page: string,
  heading: string,
  replacements?: Readonly<Record<string, string | number>>,
) {
  const text = textOf(`docs/operating/${page}.md`, replacements)
    .replaceAll(/^```.*?^```$/gms, "")
    .replaceAll(/\\\n +/g, "");
  const [, level, rest] = text.split(new RegExp(`^(#+) ${heading}\n`, "m"));
  if (level === undefined) throw new Error(`${page}.md has no section "${heading}".`);
  const [section = ""] = rest!.split(new RegExp(`^#{1,${level.length}} `, "m"));
  const pieces = [...section.matchAll(CODE)].map(([, line, inline]) => (line ?? inline)!);

  /** The first code that contains `words`, with `values` in place of `<id>` and the like. */
  const code = (words: string, ...values: (string | number)[]): string => {
    const found = pieces.find((piece) => piece.includes(words));
    if (found === undefined) throw new Error(`"${heading}" has no code with "${words}".`);
    return found.replaceAll(/<[\w ]+>/g, () => String(values.shift()));
  };
  type Selection = Parameters<typeof code>;
  return {
    code,
    /** Runs that code, which must succeed. */
    run: (...selection: Selection) => shell.run(code(...selection)),
    /** Runs a command that asks for confirmation. */
    confirm: (...selection: Selection) => shell.run(`${code(...selection)} --yes`),
    /** Repeats a command until its output passes an assertion, whatever its exit status. */
    poll: (...selection: Selection) =>
      expect.poll(() => shell.run(`${code(...selection)} || true`), PATIENCE),
    /** All `name=value` lines of the section. */
    properties: (): Record<string, string> =>
      Object.fromEntries(
        pieces.filter((piece) => /^[a-z.]+=\S+$/.test(piece)).map((piece) => piece.split("=")),
      ),
  };
}

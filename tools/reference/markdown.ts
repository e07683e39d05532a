/** Parts of generated Markdown pages. */

/** Escapes plain text, apart from its code in backticks. */
export function prose(text = ""): string {
  return text.replaceAll(/`[^`]*`|([<*[|]|\b_)/g, (match, special) =>
    special ? `\\${match}` : match,
  );
}

/** Empty without rows. */
export function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return "";
  const line = (cells: readonly string[]) => `| ${cells.join(" | ")} |`;
  return [line(headings), `|${"---|".repeat(headings.length)}`, ...rows.map(line)].join("\n");
}

/** Replaces the paragraph that follows the paragraph `marker`, if the page has that marker. */
export function withParagraphAfter(page: string, marker: string, text: string): string {
  const paragraphs = page.split("\n\n");
  const index = paragraphs.indexOf(marker);
  return index === -1 ? page : paragraphs.with(index + 1, text).join("\n\n");
}

/** Changes to the way in which VitePress renders Markdown. */

import type { MarkdownRenderer } from "vitepress";

/** Places inside a long name at which a line may end. */
const BREAKS = /(?<=\w[._/,=])(?=\w)/g;
const LONG_NAME_LENGTH = 18;

/** Gives indented code the look of fenced code, and lets long names wrap. */
export function renderCode(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("indented-code", ({ tokens }) => {
    for (const token of tokens) if (token.type === "code_block") token.type = "fence";
  });
  markdown.renderer.rules.code_inline = (tokens, index) => {
    const text = markdown.utils.escapeHtml(tokens[index].content);
    const html = text.length < LONG_NAME_LENGTH ? text : text.replaceAll(BREAKS, "<wbr>");
    // Without `v-pre`, Vue would evaluate `{{ }}`.
    return `<code v-pre>${html}</code>`;
  };
}

/** Gives each cell the heading of its column, which a phone shows in place of the first row. */
export function labelCells(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("cell-labels", ({ tokens }) => {
    let headings: string[] = [];
    let column = 0;
    for (const [index, token] of tokens.entries()) {
      if (token.type === "table_open") headings = [];
      if (token.type === "tr_open") column = 0;
      if (token.type === "th_open")
        headings.push((tokens[index + 1].children ?? []).map(({ content }) => content).join(""));
      if (token.type === "td_open") token.attrSet("data-label", headings[column++]);
    }
  });
}

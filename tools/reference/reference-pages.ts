/** The pages of the documentation that are generated, as a whole or in part. */

import { readFileSync } from "node:fs";
import { limitsPage } from "./limits-page.ts";
import { metricsReferencePage } from "./metrics-page.ts";
import { propertiesPage } from "./properties-page.ts";

const WITH_FIGURES = ["getting-started/comparison.md", "../README.md"];
/** A row of the table with a network on the page about performance: its name, and Quorate's and Apache's value in the first column. */
const MEASUREMENT = /^\| ([^|]+) \| \*\*([\d,.]+)\*\* \/ ([\d,.]+) \//gm;
const FIGURES = /(?<=^\| \| Quorate \| Apache \|\n\|---\|---\|---\|\n)(\|.*\n)*/m;

function textOf(page: string): string {
  return readFileSync(new URL(`../../docs/${page}`, import.meta.url), "utf8");
}

function withFigures(path: string): string {
  const rows = [...textOf("reference/performance.md").matchAll(MEASUREMENT)].map(
    ([, ...cells]) => `| ${cells.join(" | ")} |\n`,
  );
  const page = textOf(path);
  if (rows.length === 0 || !FIGURES.test(page))
    throw new Error(`Cannot copy the figures into docs/${path}: a table has another form.`);
  return page.replace(FIGURES, rows.join(""));
}

/** The content of each page, by its path below docs/. */
export function referencePages(): Readonly<Record<string, string>> {
  return {
    "reference/properties.md": propertiesPage(),
    "reference/limits.md": limitsPage(),
    "reference/metrics.md": metricsReferencePage(),
    ...Object.fromEntries(WITH_FIGURES.map((path) => [path, withFigures(path)])),
  };
}

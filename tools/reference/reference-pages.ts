/** The pages of the documentation that are generated, as a whole or in part. */

import { readFileSync } from "node:fs";
import { documentFile, operationsPage, schemasPage } from "./api-pages.ts";
import { clientMethodsPage } from "./client-methods-page.ts";
import { limitsPage } from "./limits-page.ts";
import { withMeasuredResults } from "./measured-results.ts";
import { metricsReferencePage } from "./metrics-page.ts";
import { propertiesPage } from "./properties-page.ts";

const WITH_FIGURES = ["getting-started/comparison.md", "../README.md"];

function textOf(page: string): string {
  return readFileSync(new URL(`../../docs/${page}`, import.meta.url), "utf8");
}

function withFigures(path: string): string {
  return withMeasuredResults(textOf(path), textOf("reference/performance.md"));
}

/** The content of each page, by its path below docs/. */
export function referencePages(): Readonly<Record<string, string>> {
  return {
    "reference/properties.md": propertiesPage(),
    "reference/limits.md": limitsPage(),
    "reference/metrics.md": metricsReferencePage(),
    "reference/http-operations.md": operationsPage(),
    "reference/http-schemas.md": schemasPage(),
    "reference/openapi.json": documentFile(),
    "reference/client-methods.md": clientMethodsPage(),
    ...Object.fromEntries(WITH_FIGURES.map((path) => [path, withFigures(path)])),
  };
}

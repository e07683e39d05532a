/** The pages of the documentation that are generated, as a whole or in part. */

import { readFileSync } from "node:fs";
import { documentFile } from "./api-pages.ts";
import { limitsPage } from "./limits-page.ts";
import { withMeasuredResults } from "./measured-results.ts";
import { metricsReferencePage } from "./metrics-page.ts";
import { propertiesPage } from "./properties-page.ts";

function textOf(page: string): string {
  return readFileSync(new URL(`../../docs/${page}`, import.meta.url), "utf8");
}

/** The content of each page, by its path below docs/. */
export function referencePages(): Readonly<Record<string, string>> {
  return {
    "reference/properties.md": propertiesPage(),
    "reference/limits.md": limitsPage(),
    "reference/metrics.md": metricsReferencePage(),
    "reference/openapi.json": documentFile(),
    "../README.md": withMeasuredResults(textOf("../README.md"), textOf("reference/performance.md")),
  };
}

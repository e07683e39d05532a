/**
 * The names that docs/reference/compatibility.md promises to keep. `npm run generate -- interface`
 * records them for a release.
 */

import { apiDocument } from "../openapi-types.ts";
import { exampleMetrics } from "./example-scrape.ts";
import { PROPERTY_NAMES } from "./properties-page.ts";

export const RECORDED_INTERFACE = new URL(
  "../../test/fixtures/stable-interface.txt",
  import.meta.url,
);

/**
 * One line for each operation, schema, property and metric: its name, a colon, and its parts
 * separated by spaces.
 */
export function stableInterface(): string {
  const { paths, components } = apiDocument();
  const lines = [
    ...Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, { parameters }]) =>
        line(
          `${method.toUpperCase()} ${path}`,
          parameters.map(({ name }) => name),
        ),
      ),
    ),
    ...Object.entries(components.schemas).map(([name, { properties = {} }]) =>
      line(`schema ${name}`, Object.keys(properties)),
    ),
    ...PROPERTY_NAMES.map((name) => line(`property ${name}`, [])),
    ...exampleMetrics().map(({ name, type, labels }) => line(`${type} ${name}`, labels)),
  ];
  return lines.sort().join("");
}

function line(name: string, parts: readonly string[]): string {
  return `${[`${name}:`, ...parts].join(" ")}\n`;
}

/** The reference tables of docs/reference/http-api.md. `test/docs` runs its examples. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ROUTES } from "../../../../workers/gateway/route-table.ts";

const PAGE = readFileSync(
  new URL("../../../../docs/reference/http-api.md", import.meta.url),
  "utf8",
);

test("docs/reference/http-api.md lists every error status of the routes", () => {
  const statuses = ROUTES.flatMap(({ errors = [] }) => [...errors]);
  for (const status of new Set(statuses))
    expect(PAGE).toMatch(new RegExp(`^\\| ${status} \\|`, "m"));
});

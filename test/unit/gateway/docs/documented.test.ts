/** The reference tables of docs/reference/http-api.md. `test/docs` runs its examples. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { errorsOf, statusOf } from "../../../../workers/gateway/docs/errors.ts";
import { DEPLOYMENT_ROUTES } from "../../../../workers/gateway/registry/deployment-routes.ts";

const PAGE = readFileSync(
  new URL("../../../../docs/reference/http-api.md", import.meta.url),
  "utf8",
);

test("docs/reference/http-api.md lists every error code of the routes with its status", () => {
  const codes = new Set(DEPLOYMENT_ROUTES.flatMap((route) => Object.keys(errorsOf(route))));
  const rows = [...codes].map((code) => `\n| ${statusOf(Number(code))} | ${code} |`);
  expect(rows.filter((row) => !PAGE.includes(row))).toEqual([]);
});

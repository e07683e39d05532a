/** The local hosts run the Worker with the settings of a deployment. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { COMPATIBILITY } from "../../../host/workerd/process-config.ts";

test("the local hosts use the compatibility date and flags of wrangler.toml", () => {
  const toml = readFileSync(new URL("../../../wrangler.toml", import.meta.url), "utf8");
  const setting = (name: string): unknown =>
    JSON.parse(new RegExp(`^${name} = (.*)$`, "m").exec(toml)?.[1] ?? "null");
  expect(COMPATIBILITY).toEqual({
    compatibilityDate: setting("compatibility_date"),
    compatibilityFlags: setting("compatibility_flags"),
  });
});

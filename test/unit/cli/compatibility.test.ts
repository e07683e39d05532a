/** The settings of wrangler.toml on which the local hosts and the guides rely. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { experimental_readRawConfig as readConfig } from "wrangler";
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

test("a deployment replaces the code of running objects at once", () => {
  const { rawConfig } = readConfig({ config: join(import.meta.dirname, "../../../wrangler.toml") });
  expect(rawConfig).toMatchObject({
    durable_objects: { code_update_strategy: { mode: "immediate" } },
  });
});

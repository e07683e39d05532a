// Finds Wrangler and reads wrangler.toml for `quorate dev`. Wrangler may be missing, because it is
// only a development dependency and self-hosted controllers do not need it.

import { accessSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { DeploymentVars } from "../../workers/bindings/placement.ts";
import { requireValidConfig } from "./config-mistakes.ts";
import { readConfigFile } from "./wrangler-config.ts";

const NEEDS_WRANGLER =
  "This command needs Wrangler, and a wrangler.toml in the current folder. Run it in a project like examples/cloudflare, or in the top folder of a clone of Quorate. Run a project with wrangler.json or wrangler.jsonc with `npx wrangler dev`.";

/** The path of Wrangler's script. Throws without Wrangler, or without a wrangler.toml here. */
export function wranglerPath(): string {
  try {
    accessSync("wrangler.toml");
    return fileURLToPath(import.meta.resolve("wrangler"));
  } catch {
    throw new Error(NEEDS_WRANGLER);
  }
}

/**
 * Returns the variables of wrangler.toml in the current folder, for the environment that
 * CLOUDFLARE_ENV selects. Throws like `wranglerPath`, and if the file contains a mistake.
 */
export function readDeploymentVars(): DeploymentVars {
  wranglerPath();
  const config = readConfigFile("wrangler.toml");
  requireValidConfig("wrangler.toml", config);
  return (config.env?.[process.env.CLOUDFLARE_ENV ?? ""] ?? config).vars ?? {};
}

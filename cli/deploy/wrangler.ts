// Runs Wrangler, which is a development dependency: a quorum on this machine does not need it.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { accessSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { isJson } from "../command/output.ts";

const NEEDS_WRANGLER =
  "This command needs Wrangler, and a wrangler.toml in the current folder. Run it in a project like examples/cloudflare, or in the top folder of a clone of Quorate with `npm run quorate --`.";

/** The path of Wrangler's script. Throws if it is not installed or cannot run, or if the current folder has no wrangler.toml. */
export function wranglerPath(): string {
  const { path, engines } = findWrangler();
  // Only Wrangler's launcher checks this. Its script and its module crash on an older Node.
  const oldest = /[\d.]+/.exec(engines.node)?.[0] ?? "";
  const { node } = process.versions;
  if (node.localeCompare(oldest, "en", { numeric: true }) >= 0) return path;
  throw new Error(`Wrangler needs Node ${oldest} or newer; this is Node ${node}.`);
}

function findWrangler(): { readonly path: string; readonly engines: { readonly node: string } } {
  try {
    accessSync("wrangler.toml");
    const { engines } = createRequire(import.meta.url)("wrangler/package.json");
    return { path: fileURLToPath(import.meta.resolve("wrangler")), engines };
  } catch {
    throw new Error(NEEDS_WRANGLER);
  }
}

/** Runs Wrangler on this terminal. Throws if it fails. */
export async function runWrangler(args: readonly string[]): Promise<void> {
  const [status] = await once(
    spawn(process.execPath, [wranglerPath(), ...args], {
      stdio: ["inherit", isJson() ? process.stderr : "inherit", "inherit"],
    }),
    "exit",
  );
  if (status !== 0)
    throw new Error(`wrangler ${args.join(" ")} failed. No further Worker was deployed.`);
}

/** Whether the account has the Worker of a configuration file. Throws if Wrangler cannot tell. */
export async function isDeployed(configPath: string): Promise<boolean> {
  const args = [wranglerPath(), "deployments", "list", "--config", configPath];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
  const [chunks, [status]] = await Promise.all([child.stderr.toArray(), once(child, "exit")]);
  const errors = Buffer.concat(chunks).toString();
  // The code of Cloudflare's API for an unknown Worker.
  if (status === 0 || errors.includes("10007")) return status === 0;
  process.stderr.write(errors);
  throw new Error(
    "Cannot list the Workers of the account. Run `npx wrangler login`, or try with --dry-run.",
  );
}

// Finds Wrangler and reads its configuration. It is a development dependency: a quorum on this
// machine does not need it.

import { accessSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { parse } from "smol-toml";
import { type DeploymentVars, deploymentProblem } from "../../workers/bindings/placement.ts";

/** The top level of wrangler.toml, or a named environment, which inherits neither of these keys. */
interface Environment {
  readonly vars?: DeploymentVars;
  readonly durable_objects?: {
    readonly bindings?: readonly { readonly name: string }[];
    readonly code_update_strategy?: object;
  };
}

interface WranglerConfig extends Environment {
  readonly env?: Readonly<Record<string, Environment>>;
}

/** Returns what is wrong with the variables of one environment, or null. */
type VarsCheck = (vars: DeploymentVars) => string | null;

const NEEDS_WRANGLER =
  "This command needs Wrangler, and a wrangler.toml in the current folder. Run it in a project like examples/cloudflare, or in the top folder of a clone of Quorate with `npm run quorate --`. Run a project with wrangler.json or wrangler.jsonc with `npx wrangler dev`.";

/**
 * The path of Wrangler's script. Throws if it is not installed or cannot run, or if the current
 * folder has no wrangler.toml.
 */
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

/**
 * Returns the variables of wrangler.toml in the current folder, for the environment that
 * CLOUDFLARE_ENV selects. Throws like `wranglerPath`, and if any environment has an invalid
 * variable, fails `check`, or lacks the binding REGISTRY. All of them are checked, because Wrangler
 * does not pass `--env` on to its build command.
 */
export function readDeploymentVars(check: VarsCheck = () => null): DeploymentVars {
  wranglerPath();
  // Wrangler has a reader too, but its module takes seconds to load.
  const config = parse(readFileSync("wrangler.toml", "utf8")) as WranglerConfig;
  const named = Object.entries(config.env ?? {});
  for (const [name, environment] of [[null, config] as const, ...named]) {
    const problem = varsProblem(environment, check) ?? objectsProblem(environment, config);
    if (problem !== null)
      throw new Error(`wrangler.toml${name === null ? "" : `, [env.${name}]`}: ${problem}`);
  }
  return (config.env?.[process.env.CLOUDFLARE_ENV ?? ""] ?? config).vars ?? {};
}

function varsProblem({ vars = {} }: Environment, check: VarsCheck): string | null {
  return deploymentProblem(vars) ?? check(vars);
}

function objectsProblem({ durable_objects: own }: Environment, top: Environment): string | null {
  if (!own?.bindings?.some(({ name }) => name === "REGISTRY"))
    return "the Durable Object binding REGISTRY is missing";
  // Wrangler warns of other keys that an environment does not inherit, but not of this one.
  if (own.code_update_strategy === undefined && top.durable_objects?.code_update_strategy)
    return 'environments do not inherit code_update_strategy, so running controllers would keep their old code and properties for five minutes after a deployment. Add `code_update_strategy = { mode = "immediate" }` to its durable_objects.';
  return null;
}

// Recognizes a deployment by its bindings. The platform passes the same `env` object with every
// request, but a Worker that embeds Quorate may pass a new copy or proxy each time, and may add
// values of its own.

import type { Env } from "./env.ts";
import { isTable, VARIABLE_NAMES } from "./variables.ts";

/** The bindings that the gateway reads on Cloudflare. */
const NAMES = [...VARIABLE_NAMES, "CONTROLLER", "REGISTRY"] as const;

/**
 * Copies Quorate's own bindings. The copy contains only what `isSameDeployment` compares, so a
 * request that is served with it can never see a value that its own `env` does not have.
 */
export function deploymentEnv(env: Env): Env {
  const entries = NAMES.map((name) => [name, env[name]]);
  const copy: Env = Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  if (isTable(copy.CONTROLLER_PROPERTIES))
    copy.CONTROLLER_PROPERTIES = { ...copy.CONTROLLER_PROPERTIES };
  return copy;
}

/** Whether both have the same secrets and settings, and the very same binding objects. */
export function isSameDeployment(a: Env, b: Env): boolean {
  return NAMES.every((name) =>
    name === "CONTROLLER_PROPERTIES"
      ? JSON.stringify(a[name]) === JSON.stringify(b[name])
      : a[name] === b[name],
  );
}

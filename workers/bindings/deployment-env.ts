// Recognizes a deployment by its bindings. The platform passes the same `env` object with every
// request, but a Worker that embeds Quorate may pass a new copy or proxy each time, and may add
// values of its own.

import type { Env } from "./env.ts";

/** The bindings that the gateway reads on Cloudflare. The compiler keeps this list complete. */
const NAMES = Object.keys({
  BACKUP_COUNT: true,
  BACKUPS: true,
  BOOTSTRAP_TOKEN: true,
  CONTROLLER: true,
  CONTROLLER_COUNT: true,
  CONTROLLER_IDS: true,
  CONTROLLER_LOCATIONS: true,
  CONTROLLER_PROPERTIES: true,
  DELEGATION_TOKEN_SECRET_KEY: true,
  DELETION_GRACE_SECONDS: true,
  IS_QUORATE_DEV: true,
  QUORATE_BASE_PATH: true,
  REGISTRY: true,
  SECRET_PROPERTIES: true,
} satisfies Record<Exclude<keyof Env, "CLUSTER"> | "IS_QUORATE_DEV", true>) as (keyof Env)[];

/**
 * Copies Quorate's own bindings. The copy contains only what `isSameDeployment` compares, so a
 * request that is served with it can never see a value that its own `env` does not have.
 */
export function deploymentEnv(env: Env): Env {
  const entries = NAMES.map((name) => [name, env[name]]);
  const copy: Env = Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  if (typeof copy.CONTROLLER_PROPERTIES === "object")
    copy.CONTROLLER_PROPERTIES &&= { ...copy.CONTROLLER_PROPERTIES };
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

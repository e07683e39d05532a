// Names the mistakes in the configuration of a Worker that runs Quorate on Cloudflare or under
// Miniflare.

import type { Env } from "./env.ts";

// Without it, a later module fails while it loads.
if (typeof WeakRef === "undefined")
  throw new Error("Quorate needs a compatibility_date of 2025-05-05 or later.");

const CLASSES = { CONTROLLER: "ControllerObject", REGISTRY: "RegistryObject" } as const;
/** Each link of a response repeats it. */
const BASE_PATH = /^(?:\/[\w-]{1,63}){0,8}$/;

type ObjectBinding = keyof typeof CLASSES;

/** The first mistake that shows without a call to a Durable Object; null if there is none. */
export function bindingProblem(env: Env): string | null {
  if (!isNamespace(env.REGISTRY)) return missing("REGISTRY");
  if (!isNamespace(env.CONTROLLER)) return missing("CONTROLLER");
  if (BASE_PATH.test(env.QUORATE_BASE_PATH ?? "")) return null;
  return `Invalid QUORATE_BASE_PATH=${env.QUORATE_BASE_PATH}: expected a path such as /quorate, without a slash at its end.`;
}

/**
 * The mistake that the error of a call reveals; null for any other error. The runtime's errors have
 * no codes.
 */
export function classProblem(binding: ObjectBinding, errorText: string): string | null {
  const name = CLASSES[binding];
  if (errorText.includes("new_sqlite_classes"))
    return `The Durable Objects of the binding ${binding} have no SQLite storage. Set storage = "sqlite" in [exports.${name}], list ${name} in new_sqlite_classes of a migration, or set useSQLite in Miniflare.`;
  if (/does not implement the method|does not support RPC/.test(errorText))
    return `The binding ${binding} has the wrong class. Bind it to ${name} of quorate/worker.`;
  return null;
}

function isNamespace(binding: Env[ObjectBinding]): boolean {
  return typeof binding?.getByName === "function";
}

function missing(binding: ObjectBinding): string {
  return `The Durable Object binding ${binding} is missing. Bind the class ${CLASSES[binding]} under exactly this name.`;
}

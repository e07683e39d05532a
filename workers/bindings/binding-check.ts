// Detects mistakes in the Worker's configuration on Cloudflare or under Miniflare, such as a
// missing binding, and describes how to fix them.

import type { Env } from "./env.ts";
import { variableProblems } from "./variables.ts";

// An old compatibility date has no WeakRef. `workers/index.ts` imports this file first, so that the
// user sees this message instead of a ReferenceError from a later module.
if (typeof WeakRef === "undefined")
  throw new Error("Quorate needs a compatibility_date of 2025-05-05 or later.");

const CLASSES = { CONTROLLER: "ControllerObject", REGISTRY: "RegistryObject" } as const;

type ObjectBinding = keyof typeof CLASSES;

/**
 * Describes the first mistake that can be found without calling a Durable Object, or returns null.
 */
export function bindingProblem(env: Env): string | null {
  if (!isNamespace(env.REGISTRY)) return missing("REGISTRY");
  if (!isNamespace(env.CONTROLLER)) return missing("CONTROLLER");
  // Every request depends on these two, because the properties say how it is authenticated.
  return variableProblems(env, ["QUORATE_BASE_PATH", "CONTROLLER_PROPERTIES"])[0] ?? null;
}

/**
 * If a call to a Durable Object failed because its class is configured wrongly, describes the fix.
 * Returns null for any other error. We match on the text because the runtime's errors have no
 * codes.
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

// Combines a cluster's properties from the deployment's variables and the registry's record.

import { DEFAULT_CLUSTER, SCOPE } from "./cluster-record.ts";
import type { Env } from "./env.ts";
import { hostOf, isCloudflare, isDev } from "./host.ts";
import { ownProperties } from "./kept-values.ts";
import { parseVariable, readVariable } from "./variables.ts";

const SECRET_KEY = "delegation.token.secret.key";
/**
 * Brokers reach Cloudflare over the internet. If they all go quiet at once, the network is the
 * likely cause, so we wait 15 minutes before fencing them. This does not apply to `quorate dev`,
 * which runs locally.
 */
const CLOUDFLARE_DEFAULTS = { "quorate.broker.silence.hold.ms": "900000" };

/**
 * The properties that the operator has set for the deployment and for the cluster of `env`.
 * Throws a `VariableError` if CONTROLLER_PROPERTIES is invalid.
 */
export function configuredProperties(env: Env): Record<string, string> {
  // A local host has checked its properties before it started.
  if (!isCloudflare(env)) return { ...(env.CONTROLLER_PROPERTIES as object) };
  const record = env[SCOPE]?.record ?? { properties: {} };
  return { ...readVariable(env, "CONTROLLER_PROPERTIES"), ...ownProperties(record) };
}

/** The Kafka properties of a controller, including secrets. Throws like `configuredProperties`. */
export function controllerProperties(env: Env): Record<string, string> {
  const secret = delegationSecret(env);
  const host = hostOf(env);
  return {
    ...(host.kind === "cloudflare" && !isDev() && CLOUDFLARE_DEFAULTS),
    ...configuredProperties(env),
    ...(host.kind === "machine" && host.properties),
    ...(secret !== undefined && { [SECRET_KEY]: secret }),
  };
}

/** An empty secret turns delegation tokens off. Undefined leaves the choice to the properties. */
function delegationSecret(env: Env): string | undefined {
  // A cluster's brokers know its secret, so only the default cluster gets that of the deployment.
  if ((env[SCOPE]?.record?.name ?? DEFAULT_CLUSTER) !== DEFAULT_CLUSTER) return "";
  const { value, problem } = parseVariable(env, "DELEGATION_TOKEN_SECRET_KEY");
  return problem === null ? value : "";
}

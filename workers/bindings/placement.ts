// The number of controllers of a deployment, and where Cloudflare creates their Durable Objects. An object stays where it was
// created; without a hint that is near its first caller.

import { controllerConfig } from "../../src/controller/quorum/controller-config.ts";
import { type Env, isControllerId, MAX_CONTROLLER_ID } from "./env.ts";

/** The variables in wrangler.toml. */
export type DeploymentVars = Pick<
  Env,
  "CONTROLLER_COUNT" | "CONTROLLER_LOCATIONS" | "CONTROLLER_PROPERTIES"
>;

const DEFAULT_COUNT = 3;
const HINTS: readonly DurableObjectLocationHint[] = [
  "wnam",
  "enam",
  "sam",
  "weur",
  "eeur",
  "apac",
  "apac-ne",
  "apac-se",
  "oc",
  "afr",
  "me",
];

export function controllerCount({ CONTROLLER_COUNT }: DeploymentVars): number {
  const count = Number(CONTROLLER_COUNT);
  return isControllerId(count) ? count : DEFAULT_COUNT;
}

/** Ignores an invalid hint: no cluster is created with one, and an existing cluster must not fail because of it. */
export function placementOf(
  vars: DeploymentVars,
  controllerId: number,
): { locationHint: DurableObjectLocationHint } | undefined {
  const name = locationsOf(vars)[controllerId - 1];
  const locationHint = HINTS.find((hint) => hint === name);
  return locationHint && { locationHint };
}

/** The error message for variables with which no cluster must be created; null for valid ones. */
export function deploymentProblem(vars: DeploymentVars): string | null {
  if (!isControllerId(Number(vars.CONTROLLER_COUNT ?? DEFAULT_COUNT))) {
    return `Invalid CONTROLLER_COUNT=${vars.CONTROLLER_COUNT}: expected 1 to ${MAX_CONTROLLER_ID}, usually 1, 3 or 5`;
  }
  const placements = Array.from({ length: controllerCount(vars) }, (_, index) =>
    placementOf(vars, index + 1),
  );
  if (locationsOf(vars).length > 0 && placements.includes(undefined)) {
    return `Invalid CONTROLLER_LOCATIONS=${vars.CONTROLLER_LOCATIONS}: expected ${placements.length} of ${HINTS.join(", ")}, separated by commas`;
  }
  return propertiesProblem(vars.CONTROLLER_PROPERTIES ?? {});
}

function locationsOf({ CONTROLLER_LOCATIONS: text }: DeploymentVars): readonly string[] {
  return text
    ? String(text)
        .split(",")
        .map((name) => name.trim())
    : [];
}

function propertiesProblem(properties: Readonly<Record<string, string>>): string | null {
  // Without quotes, TOML turns a name with dots into nested tables.
  const unquoted = Object.keys(properties).find((name) => typeof properties[name] !== "string");
  if (unquoted !== undefined)
    return `Invalid property ${unquoted}: expected "name" = "value", both in quotes`;
  try {
    controllerConfig(properties);
    return null;
  } catch (error) {
    if (error instanceof RangeError) return error.message;
    throw error;
  }
}

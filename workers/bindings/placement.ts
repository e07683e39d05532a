// The ids of the first voters of a deployment, and where Cloudflare creates the Durable Objects. An
// object stays where it was created; without a hint that is near its first caller.

import { controllerConfig } from "../../src/controller/config/controller-config.ts";
import { type Env, isControllerId } from "./env.ts";

/** The variables in wrangler.toml. */
export type DeploymentVars = Pick<
  Env,
  "CONTROLLER_COUNT" | "CONTROLLER_IDS" | "CONTROLLER_LOCATIONS" | "CONTROLLER_PROPERTIES"
>;

export const MAX_CONTROLLERS = 9;
/** What `parseControllerIds` accepts, for error messages. */
export const ID_LIST = `1 to ${MAX_CONTROLLERS} distinct integers from 0 to 2147483647, separated by commas`;
const DEFAULT_COUNT = 3;
/**
 * Brokers are usually numbered from 0 or 1, and a Kafka broker exits when a controller with its own
 * ID becomes the leader. Kafka's own tests number their controllers from here too.
 */
export const FIRST_CONTROLLER_ID = 3000;
export const HINTS: readonly DurableObjectLocationHint[] = [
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

/** The node IDs of the controllers of a new cluster, unless its creator chooses others. */
export function defaultControllerIds(count = DEFAULT_COUNT): number[] {
  return Array.from({ length: count }, (_, index) => FIRST_CONTROLLER_ID + index);
}

/** The ids in the order of the text; null unless it is an `ID_LIST`. */
export function parseControllerIds(text: string): number[] | null {
  const ids = text.split(",").map((item) => (/^\s*\d+\s*$/.test(item) ? Number(item) : Number.NaN));
  const isDistinct = new Set(ids).size === ids.length;
  return isDistinct && ids.length <= MAX_CONTROLLERS && ids.every(isControllerId) ? ids : null;
}

/** The ids of the first voters of a deployment, ascending. None if CONTROLLER_IDS is invalid. */
export function controllerIds(vars: DeploymentVars): number[] {
  return listedIds(vars).sort((a, b) => a - b);
}

/** In the order of CONTROLLER_LOCATIONS. */
export function listedIds({ CONTROLLER_IDS, CONTROLLER_COUNT }: DeploymentVars): number[] {
  if (CONTROLLER_IDS !== undefined) return parseControllerIds(String(CONTROLLER_IDS)) ?? [];
  const count = Number(CONTROLLER_COUNT);
  return defaultControllerIds(isCount(count) ? count : DEFAULT_COUNT);
}

function isCount(count: number): boolean {
  return Number.isInteger(count) && count >= 1 && count <= MAX_CONTROLLERS;
}

/**
 * The first voter whose default region a controller has. Later ids take the regions in turn: with
 * 3000, 3001 and 3002, controller 3003 has that of 3000.
 */
function homeOf(vars: DeploymentVars, controllerId: number): number {
  const ids = controllerIds(vars);
  if (ids.includes(controllerId)) return controllerId;
  return ids.at((controllerId - (ids[0] ?? 0)) % ids.length) ?? controllerId;
}

/**
 * Ignores an invalid hint: no cluster is created with one, and an existing cluster must not fail
 * because of it.
 */
export function placementOf(
  vars: DeploymentVars,
  controllerId: number,
  region?: string,
): { locationHint: DurableObjectLocationHint } | undefined {
  const name = region ?? locationsOf(vars)[listedIds(vars).indexOf(homeOf(vars, controllerId))];
  const locationHint = HINTS.find((hint) => hint === name);
  return locationHint && { locationHint };
}

/**
 * The options of every stub. Any call can create an object, so each has a placement. Callers retry
 * themselves, or turn to another object: the platform's five attempts would multiply their calls,
 * and hide a failure.
 */
export function stubOptions(vars: DeploymentVars, controllerId: number, region?: string) {
  return { ...placementOf(vars, controllerId, region), retry: { maxRetries: 0 } };
}

/** The error message for variables with which no cluster must be created; null for valid ones. */
export function deploymentProblem(vars: DeploymentVars): string | null {
  if (!isCount(Number(vars.CONTROLLER_COUNT ?? DEFAULT_COUNT))) {
    return `Invalid CONTROLLER_COUNT=${vars.CONTROLLER_COUNT}: expected 1 to ${MAX_CONTROLLERS}, usually 1, 3 or 5`;
  }
  const placements = listedIds(vars).map((id) => placementOf(vars, id));
  if (placements.length === 0)
    return `Invalid CONTROLLER_IDS=${vars.CONTROLLER_IDS}: expected ${ID_LIST}`;
  if (locationsOf(vars).length > 0 && placements.includes(undefined)) {
    return `Invalid CONTROLLER_LOCATIONS=${vars.CONTROLLER_LOCATIONS}: expected ${placements.length} of ${HINTS.join(", ")}, separated by commas`;
  }
  return propertiesProblem(vars.CONTROLLER_PROPERTIES ?? {});
}

export function locationsOf({ CONTROLLER_LOCATIONS: text }: DeploymentVars): readonly string[] {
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

// Reads the IDs and regions of a deployment's initial voters from the variables in wrangler.toml.
// The regions become location hints, which tell Cloudflare where to create each Durable Object.
// Without a hint, an object is created near its first caller. Either way, it then stays there.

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

/** Parses a list such as "1,2,3", keeping its order. Returns null unless it matches `ID_LIST`. */
export function parseControllerIds(text: string): number[] | null {
  const ids = text.split(",").map((item) => (/^\s*\d+\s*$/.test(item) ? Number(item) : Number.NaN));
  const isDistinct = new Set(ids).size === ids.length;
  return isDistinct && ids.length <= MAX_CONTROLLERS && ids.every(isControllerId) ? ids : null;
}

/** The IDs of the initial voters, in ascending order. Empty if their variable is invalid. */
export function controllerIds(vars: DeploymentVars): number[] {
  return listedIds(vars).sort((a, b) => a - b);
}

/** The IDs of the initial voters in their configured order, which matches CONTROLLER_LOCATIONS. */
export function listedIds({ CONTROLLER_IDS, CONTROLLER_COUNT }: DeploymentVars): number[] {
  if (CONTROLLER_IDS !== undefined) return parseControllerIds(String(CONTROLLER_IDS)) ?? [];
  const count = Number(CONTROLLER_COUNT ?? DEFAULT_COUNT);
  return isCount(count) ? defaultControllerIds(count) : [];
}

function isCount(count: number): boolean {
  return Number.isInteger(count) && count >= 1 && count <= MAX_CONTROLLERS;
}

/**
 * Returns the initial voter whose region a controller gets by default. Added controllers take the
 * regions in turn: with the initial voters 3000, 3001 and 3002, controller 3003 is placed like
 * 3000.
 */
function homeOf(vars: DeploymentVars, controllerId: number): number {
  const ids = controllerIds(vars);
  if (ids.includes(controllerId)) return controllerId;
  return ids.at((controllerId - (ids[0] ?? 0)) % ids.length) ?? controllerId;
}

/**
 * Returns a controller's location hint: `region` if given, and otherwise its default. An invalid
 * hint is ignored here, so that it cannot break an existing cluster. Creating a cluster rejects it.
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
 * The options for every stub. They always include the location hint, because any call can create
 * the object. The platform's retries are turned off, because our callers retry or move on to
 * another controller themselves. Its five attempts would multiply their calls and hide failures.
 */
export function stubOptions(vars: DeploymentVars, controllerId: number, region?: string) {
  return { ...placementOf(vars, controllerId, region), retry: { maxRetries: 0 } };
}

export function locationsOf({ CONTROLLER_LOCATIONS = "" }: DeploymentVars): readonly string[] {
  const text = String(CONTROLLER_LOCATIONS);
  return text === "" ? [] : text.split(",").map((name) => name.trim());
}

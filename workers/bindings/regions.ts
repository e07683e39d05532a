// Chooses the regions of controllers for which the user has named none. Without a location hint,
// Cloudflare creates an object near its first caller. That is the registry for all controllers, so
// they would probably fail together. Unless the deployment names regions, a cluster begins in its
// origin, which is the region nearest to the request that creates it, and spreads from there.

import type { ClusterRecord } from "./cluster-record.ts";
import { type DeploymentVars, locationsOf } from "./placement.ts";

type Jurisdiction = ClusterRecord["jurisdiction"];

/** The fewest regions with which a quorum survives the outage of any one. */
const ENOUGH_REGIONS = 3;
/** Takes the place of an origin that is unknown. */
const DEFAULT_ORIGIN = "weur";
const REGIONS_IN: Readonly<Record<NonNullable<Jurisdiction>, readonly string[]>> = {
  eu: ["weur", "eeur"],
  us: ["enam", "wnam"],
  fedramp: ["enam", "wnam"],
};
/**
 * Two other regions for a cluster that began in this one. Cloudflare serves `sam`, `afr` and `me`
 * from a nearby region, so their entries avoid the regions that it may have chosen.
 */
const NEIGHBOURS: Readonly<Record<string, readonly string[]>> = {
  wnam: ["enam", "weur"],
  enam: ["wnam", "weur"],
  sam: ["wnam", "weur"],
  weur: ["eeur", "enam"],
  eeur: ["weur", "enam"],
  apac: ["oc", "wnam"],
  "apac-ne": ["apac-se", "oc"],
  "apac-se": ["apac-ne", "oc"],
  oc: ["apac-se", "apac-ne"],
  afr: ["enam", "wnam"],
  me: ["enam", "wnam"],
} satisfies Record<DurableObjectLocationHint, readonly DurableObjectLocationHint[]>;

/** The regions of a new cluster's `size` controllers, or an empty list if they get no hints. */
export function initialRegions(
  vars: DeploymentVars,
  { jurisdiction, origin }: Pick<ClusterRecord, "jurisdiction" | "origin">,
  size: number,
): string[] {
  // Without a hint, a sole controller is near the registry, which is a better guess than ours.
  const isUnplaced = jurisdiction === null && (vars.CONTROLLER_LOCATIONS ?? origin) === undefined;
  if (size === 1 && isUnplaced) return [];
  const regions = defaultRegions(vars, jurisdiction, origin).slice(0, size);
  while (regions.length < size) {
    const next = spareRegion(vars, { jurisdiction, regions }, regions);
    if (next === undefined) break;
    regions.push(next);
  }
  return regions;
}

/**
 * The region for another voter: the one with the fewest voters. `taken` has the region of each
 * voter, or null for a voter without a hint. Undefined if the deployment has turned hints off.
 */
export function spareRegion(
  vars: DeploymentVars,
  { jurisdiction, regions: own }: Pick<ClusterRecord, "jurisdiction" | "regions">,
  taken: readonly (string | null)[],
): string | undefined {
  const defaults = defaultRegions(vars, jurisdiction, own[0]);
  const home = own[0] ?? defaults[0];
  if (home === undefined) return undefined;
  // The defaults may be far from a cluster that was created with other regions.
  const nearby = [...(defaults.includes(home) ? defaults : []), ...(NEIGHBOURS[home] ?? [])];
  const candidates = new Set(own);
  for (const region of jurisdiction === null ? nearby : defaults)
    if (candidates.size < ENOUGH_REGIONS) candidates.add(region);
  // A voter without a hint is near the registry, which is in the first of the default regions.
  const countOf = (region: string): number =>
    taken.filter((one) => (one ?? home) === region).length;
  return [...candidates].sort((a, b) => countOf(a) - countOf(b))[0];
}

/**
 * The region of the registry's copy, if this cluster is the first to be copied. Undefined if the
 * deployment names regions. Otherwise the registry was created without a hint, near the first
 * request to the deployment, and that normally comes from the same place as the first creation.
 */
export function copyRegion(
  vars: DeploymentVars,
  { origin }: Pick<ClusterRecord, "origin">,
): string | undefined {
  return vars.CONTROLLER_LOCATIONS === undefined ? regionsAround(origin)[1] : undefined;
}

function defaultRegions(
  vars: DeploymentVars,
  jurisdiction: Jurisdiction,
  origin: string | undefined,
): readonly string[] {
  const isNamed = vars.CONTROLLER_LOCATIONS !== undefined;
  if (jurisdiction === null) return isNamed ? locationsOf(vars) : regionsAround(origin);
  const allowed = REGIONS_IN[jurisdiction];
  if (isNamed || origin === undefined || !allowed.includes(origin)) return allowed;
  return [origin, ...allowed.filter((region) => region !== origin)];
}

function regionsAround(origin: string = DEFAULT_ORIGIN): readonly string[] {
  return [origin, ...(NEIGHBOURS[origin] ?? [])];
}

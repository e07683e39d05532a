// Estimates how far each controller of a cluster is from a caller, so that the gateway can choose
// the nearest. We use geography instead of measured round trips: an isolate often serves only a few
// requests, and measuring would cost it more calls than it saves.

import type { ClusterRecord } from "./cluster-record.ts";

type Position = readonly [latitude: number, longitude: number];

/** A hub of each region. For `sam`, `afr` and `me`, that of a region which can run objects. */
const POSITIONS: Readonly<Record<string, Position>> = {
  wnam: [37, -122],
  enam: [39, -77],
  sam: [39, -77],
  weur: [52, 5],
  eeur: [52, 21],
  apac: [22, 114],
  "apac-ne": [36, 140],
  "apac-se": [1, 104],
  oc: [-34, 151],
  afr: [52, 5],
  me: [52, 21],
} satisfies Record<DurableObjectLocationHint, Position>;

/** More than any distance on earth, so that a controller without a known region comes last. */
const UNKNOWN_KM = 30_000;
const EARTH_RADIUS_KM = 6371;

/**
 * The distance of a controller from a region. By default, that is the cluster's first region, where
 * its brokers are.
 */
export function distanceKm(
  cluster: Pick<ClusterRecord, "controllerIds" | "regions" | "addedRegions">,
  controllerId: number,
  region: string | undefined = cluster.regions[0],
): number {
  const { controllerIds, regions, addedRegions } = cluster;
  const own = regions[controllerIds.indexOf(controllerId)] ?? addedRegions?.[controllerId];
  const [from, to] = [POSITIONS[region ?? ""], POSITIONS[own ?? ""]];
  return from === undefined || to === undefined ? UNKNOWN_KM : greatCircleKm(from, to);
}

/** The haversine formula. */
function greatCircleKm([northA, eastA]: Position, [northB, eastB]: Position): number {
  const radians = (degrees: number): number => (degrees * Math.PI) / 180;
  const haversine = (degrees: number): number => Math.sin(radians(degrees) / 2) ** 2;
  const shrinking = Math.cos(radians(northA)) * Math.cos(radians(northB));
  const sum = haversine(northB - northA) + shrinking * haversine(eastB - eastA);
  return 2 * EARTH_RADIUS_KM * Math.asin(Math.sqrt(sum));
}

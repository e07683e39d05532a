// The order of a cluster's regions is the order in which its voters are preferred as the leader.

import type { RegionRanks } from "../../src/controller/quorum/leader-ranks.ts";
import { SCOPE } from "../bindings/cluster-record.ts";
import type { Env } from "../bindings/env.ts";
import { isDev } from "../bindings/host.ts";

/**
 * The ranks of the initial voters and of this controller. A region that the cluster was not created
 * with comes last. Undefined for a cluster without regions, and under `quorate dev`, where all
 * controllers are equally near. `ownRegion` reads the storage, so only an added voter calls it.
 */
export function regionRanks(
  env: Env,
  controllerId: number,
  ownRegion: () => string,
): RegionRanks | undefined {
  const { regions = [], controllerIds = [] } = env[SCOPE]?.record ?? {};
  if (regions.length === 0 || isDev()) return undefined;
  const rankOf = (region = ""): number =>
    regions.includes(region) ? regions.indexOf(region) : regions.length;
  const ranks = new Map(controllerIds.map((id, index) => [id, rankOf(regions[index])]));
  return ranks.has(controllerId) ? ranks : ranks.set(controllerId, rankOf(ownRegion()));
}

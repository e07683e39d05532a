/** Chooses the controllers to ask for a read that names an offset, which any of them may serve. */

import type { SearchContext } from "./search-context.ts";

type Context = Pick<SearchContext, "transport" | "cache" | "timers">;

/**
 * How long we avoid a controller that could not serve a read. Finding that out can take more than a
 * second, which would otherwise delay every read for as long as the nearest region is down.
 */
const AVOID_MS = 10_000;

/**
 * The controllers, beginning with the nearest to `region`. Among those that are equally far, the
 * followers take turns, and the leader comes after them, because it has enough other work.
 */
export function readOrder(context: Context, region: string | undefined): number[] {
  const { transport, cache, timers } = context;
  const nowMs = timers.nowMs();
  // The gateway's own controller need not be a voter.
  const ids = [...new Set([...transport.ids(), transport.nearestId ?? []].flat())];
  const followers = ids.filter((id) => id !== cache.leaderId);
  const leaders = ids.filter((id) => id === cache.leaderId);
  const isAvoided = (id: number): number => {
    const failedMs = cache.failedReadsMs?.get(id);
    return Number(failedMs !== undefined && Math.abs(nowMs - failedMs) < AVOID_MS);
  };
  const distanceOf = (id: number): number =>
    id === transport.nearestId ? -1 : (transport.distanceKm?.(id, region) ?? 0);
  const compare = (a: number, b: number): number =>
    isAvoided(a) - isAvoided(b) || distanceOf(a) - distanceOf(b);
  // The sort is stable, so this order decides among equals.
  const first = Math.floor(nowMs) % Math.max(followers.length, 1);
  return [...followers.slice(first), ...followers.slice(0, first), ...leaders].sort(compare);
}

/** Moves a controller to the end of the order for a while. */
export function avoidForReads({ cache, timers }: Context, id: number): void {
  cache.failedReadsMs ??= new Map();
  cache.failedReadsMs.set(id, timers.nowMs());
}

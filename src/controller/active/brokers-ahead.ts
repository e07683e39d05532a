/** The brokers that learn of no change, because they have metadata that a restore has lost. */

import { isLostOffset } from "../../protocol/log-gap.ts";
import type { ObserverGuard } from "../../raft/progress/observer-guard.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import type { Leadership } from "./leadership.ts";

/**
 * The brokers that have been refused metadata, or whose heartbeats report a lost offset. A stop
 * check waits only for heartbeats, which can reach a new leader before the first fetch does.
 */
export function idsOfBrokersAhead(
  { guard, leadership }: { readonly guard: ObserverGuard; readonly leadership: Leadership },
  view: MetadataView,
  nowMs: number,
): number[] {
  if (leadership.active === null) return [];
  const { sessions } = leadership.active.scope;
  const gaps = view.logGaps();
  const reporting = view
    .brokers()
    .filter((one) => isLostOffset(gaps, sessions.metadataOffset(one)));
  return [...guard.brokersAhead(nowMs), ...reporting].map(({ brokerId }) => brokerId);
}

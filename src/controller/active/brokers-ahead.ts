/**
 * Finds the brokers that are ahead of the quorum: they have metadata that a restore has lost, so we
 * send them no changes.
 */

import { isLostOffset } from "../../protocol/log-gap.ts";
import type { ObserverGuard } from "../../raft/progress/observer-guard.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import type { Leadership } from "./leadership.ts";

/**
 * Returns the brokers whose fetches we refuse, plus those whose heartbeats report a lost offset. We
 * need both, because the check before a broker is stopped waits only for heartbeats, and these can
 * reach a new leader before the first fetch. An ID can appear twice.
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

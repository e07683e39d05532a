/** How current the copy of `quorate follow` is, in words. */

import type { KafkaQuorumMemberList } from "../generated/types.ts";
import { duration } from "./words.ts";

export type FollowerState = NonNullable<KafkaQuorumMemberList["follower"]>;

/** Continues "The copy". */
export function copyText({
  staleness_ms: stalenessMs,
  is_current: isCurrent,
}: FollowerState): string {
  if (stalenessMs === null) return "is not complete yet";
  return isCurrent
    ? `is at most ${duration(stalenessMs)} old`
    : `has not been updated for ${duration(stalenessMs)}`;
}

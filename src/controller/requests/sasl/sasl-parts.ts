/** The parts of a formatted controller with which it verifies credentials. */

import type { Replica } from "../../../raft/replica.ts";
import type { Settings } from "../../config/settings.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";
import type { QuorumClock } from "../../quorum/peers/quorum-clock.ts";
import type { ApiAuthentication } from "../authorization/api-authentication.ts";
import { isUsable } from "../authorization/voter-rights.ts";

export interface SaslParts {
  readonly settings: Settings;
  readonly metadata: LocalMetadata;
  readonly replica: Pick<Replica, "isRefetching">;
  readonly leadership: { readonly isActive: boolean };
  readonly clock: QuorumClock;
  readonly scheduler: Scheduler;
  readonly authentication: ApiAuthentication;
}

/**
 * Whether our state is recent enough to check credentials, give or take the last moment's commits.
 */
export function isCurrent(parts: SaslParts | null, nowMs: number): boolean {
  if (!isUsable(parts)) return false;
  const { leadership, metadata } = parts;
  const isRecent = leadership.isActive ? metadata.log.isApplied : metadata.isCaughtUp(nowMs);
  return isRecent && metadata.view().features().size > 0;
}

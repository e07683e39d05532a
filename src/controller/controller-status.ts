/** What a controller reports about itself, also before it is formatted. */

import type { Replica } from "../raft/replica.ts";
import type { ControllerStatus } from "./api/api.ts";
import { RECOVERING } from "./api/controller-facts.ts";
import type { Recovery } from "./health/recovery.ts";
import type { LocalMetadata } from "./quorum/local-metadata.ts";
import type { Settings } from "./quorum/settings.ts";

export function statusOf(
  controllerId: number,
  parts: {
    readonly replica: Replica;
    readonly metadata: LocalMetadata;
    readonly settings: Settings;
  } | null,
  recovery: Recovery | null,
): ControllerStatus {
  // Gateways ask for the status when the active controller does not respond.
  parts?.replica.checkLeader();
  return {
    controllerId,
    document: parts?.settings.document ?? recovery?.document ?? null,
    role: parts?.replica.role ?? (recovery === null ? "unformatted" : RECOVERING),
    leaderId: parts?.replica.leaderId ?? -1,
    epoch: parts?.replica.epoch ?? 0,
    highWatermark: parts?.replica.highWatermark ?? -1,
    logEndOffset: parts?.metadata.log.endOffset ?? 0,
  };
}

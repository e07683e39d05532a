/** What a controller reports about itself, also before it is formatted. */

import type { Replica } from "../raft/replica.ts";
import type { ControllerStatus } from "./api/api.ts";
import type { NodeStores } from "./node-stores.ts";
import type { LocalMetadata } from "./quorum/local-metadata.ts";

export function statusOf(
  controllerId: number,
  { formats }: Pick<NodeStores, "formats">,
  parts: { readonly replica: Replica; readonly metadata: LocalMetadata } | null,
): ControllerStatus {
  // Gateways ask for the status when the active controller does not respond.
  parts?.replica.checkLeader();
  return {
    controllerId,
    document: formats.load(),
    role: parts?.replica.role ?? "unformatted",
    leaderId: parts?.replica.leaderId ?? -1,
    epoch: parts?.replica.epoch ?? 0,
    highWatermark: parts?.replica.highWatermark ?? -1,
    logEndOffset: parts?.metadata.log.endOffset ?? 0,
  };
}

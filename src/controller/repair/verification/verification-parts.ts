/** What the scrub and the comparison of states work on. */

import type { Uuid } from "../../../base/uuid.ts";
import type { WorkBudget } from "../../../base/work-budget.ts";
import type { Replica } from "../../../raft/replica.ts";
import type { ElectionStore } from "../../../raft/storage/election-store.ts";
import type { StoredLog } from "../../../raft/storage/raft-log.ts";
import type { Snapshots } from "../../../raft/storage/snapshots.ts";
import type { VersionedStore } from "../../../state/table/versioned-store.ts";
import type { Fault } from "../../call-data/faults.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import type { ControllerMetrics } from "../../engine/reporting/controller-metrics.ts";
import type { EventLog } from "../../engine/reporting/event-log.ts";
import type { Faults } from "../../engine/reporting/faults.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";
import type { PeerMessages } from "../../quorum/peers/peer-messages.ts";
import type { ScrubPositionStore } from "./scrub-position.ts";

export interface VerificationParts {
  readonly controllerId: number;
  readonly settings: { readonly membership: { readonly directoryId: Uuid } };
  /**
   * The time between two periodic verifications; Infinity switches them off, and the one after a
   * start.
   */
  readonly intervalMs: number;
  readonly stores: {
    readonly formats: { load(): unknown };
    readonly elections: ElectionStore;
    readonly log: StoredLog;
    readonly scrubPositions?: ScrubPositionStore;
  };
  /** Counts its accesses against the work budget. */
  readonly state: VersionedStore;
  readonly snapshots: Snapshots;
  readonly metadata: LocalMetadata;
  readonly replica: Pick<
    Replica,
    "isLeader" | "leaderId" | "epoch" | "epochStartOffset" | "voters"
  >;
  readonly scheduler: Pick<Scheduler, "nowMs">;
  readonly metrics: Pick<ControllerMetrics, "startedMs">;
  readonly budget: WorkBudget;
  readonly events: EventLog;
  readonly faults: Faults;
  readonly peerMessages: PeerMessages;
}

/** The faults with which a controller is created for a repair, the most thorough repair first. */
export const REPAIRED_FAULTS = [
  "storage-lost",
  "storage-copied",
  "log-damaged",
  "state-damaged",
] as const;

/**
 * Damage that is known and not repaired yet; null without any. To find it again would only restart
 * the repair.
 */
export function knownDamage(faults: Faults): Fault | null {
  const name = REPAIRED_FAULTS.find((fault) => faults.has(fault));
  return name === undefined ? null : (faults.current.find((fault) => fault.name === name) ?? null);
}

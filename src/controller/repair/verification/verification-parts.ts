/** The parts of the controller that the scrub and the state comparison use. */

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
   * The time between periodic verifications. Infinity also disables the verification after a start.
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

/** The faults that a controller restarts to repair, starting with the most thorough repair. */
export const REPAIRED_FAULTS = [
  "storage-lost",
  "storage-copied",
  "log-damaged",
  "state-damaged",
] as const;

/**
 * Returns the damage that is being repaired, or null. Verification pauses meanwhile, because
 * finding the same damage again would only restart the repair.
 */
export function knownDamage(faults: Faults): Fault | null {
  const name = REPAIRED_FAULTS.find((fault) => faults.has(fault));
  return name === undefined ? null : (faults.current.find((fault) => fault.name === name) ?? null);
}

/** What the snapshot generator and the cleaner work on. */

import type { ObserverGuard } from "../../raft/observer-guard.ts";
import type { StoredLog } from "../../raft/storage/raft-log.ts";
import type { Snapshots } from "../../raft/storage/snapshots.ts";
import type { VersionedStore } from "../../state/table/versioned-store.ts";
import type { QuorumController } from "../quorum/quorum-controller.ts";

export interface StorageParts {
  readonly quorum: QuorumController;
  readonly log: StoredLog;
  /** Counts its accesses against the work budget. */
  readonly state: VersionedStore;
  readonly snapshots: Snapshots;
  readonly guard: ObserverGuard;
}

/** Connects Raft to the storage and the settings of a controller. */

import { ObserverGuard } from "../../raft/progress/observer-guard.ts";
import { Replica } from "../../raft/replica.ts";
import type { Snapshots } from "../../raft/storage/snapshots.ts";
import { KRAFT_VERSION } from "../../state/features/features.ts";
import type { Settings } from "../config/settings.ts";
import type { ApplyingLog } from "../engine/metadata/applying-log.ts";
import { isHosted } from "../quorum/hosted-quorum.ts";
import type { QuorumClock } from "../quorum/peers/quorum-clock.ts";
import type { NodeStores } from "../storage/node-stores.ts";
import type { NodeContext } from "./node-context.ts";

export interface ReplicaStart {
  /** False for a controller that was just formatted. */
  readonly isRestart: boolean;
  /** See `NodeOptions`. Passed only when the node starts, not when it reopens after a recovery. */
  readonly isStorageComplete?: boolean | undefined;
  readonly nowMs: number;
}

interface ReplicaParts {
  readonly settings: Settings;
  readonly stores: NodeStores;
  readonly log: ApplyingLog;
  readonly snapshots: Snapshots;
  readonly clock: QuorumClock;
}

/**
 * Creates the Raft replica, and the guard that checks brokers' fetches. Can throw a DamageError.
 */
export function createReplica(
  parts: ReplicaParts,
  context: NodeContext,
  start: ReplicaStart,
): { readonly replica: Replica; readonly guard: ObserverGuard } {
  const { controllerId, document, membership, config } = parts.settings;
  const guard = createGuard(parts, context);
  const startWaitMs = startWaitMsOf(parts.settings, start);
  // The longest pause between the requests of a voter that looks for a leader.
  const silenceMs = 2.5 * config.timing.electionBackoffMaxMs;
  const replica = new Replica({
    ...membership,
    clusterId: document.clusterId,
    nodeId: controllerId,
    isReadReplica: document.isFollower === true,
    advertised: isHosted(document) ? [] : membership.endpoints,
    timing: config.timing,
    kraftVersionRange: { min: 0, max: KRAFT_VERSION },
    log: parts.log,
    snapshots: parts.snapshots,
    elections: parts.stores.elections,
    clock: parts.clock,
    guard,
    prng: context.prng,
    nowMs: start.nowMs,
    startWaitMs,
    soleStartWaitMs: Math.min(startWaitMs, silenceMs),
    isApache: (id) => context.peerMessages.apachePeers.has(id),
    hasMoved: () => context.clones.hasMoved,
    isReplaced: (nowMs) => context.peerMonitor.isReplaced(nowMs),
    observerChunkBytes: context.observerChunkBytes,
  });
  return { replica, guard };
}

function createGuard({ settings, stores, log }: ReplicaParts, context: NodeContext): ObserverGuard {
  return new ObserverGuard({
    allowsTruncation: settings.config.brokerTruncationEnable,
    assignmentEndOffset: () => log.assignmentEndOffset,
    logGaps: () =>
      log.appliedEndOffset < log.startOffset
        ? null
        : log.view(log.readableEndOffset - 1, null).reader.logGaps(),
    get restore() {
      return context.origin.of(settings.document);
    },
    hadApacheLeader: () => context.peerMessages.apachePeers.wasMixed,
    logBytes: () => stores.log.positionOf(log.endOffset),
  });
}

function startWaitMsOf({ document, config }: Settings, start: ReplicaStart): number {
  // After a restart, the last writes may be missing. And a controller that was just formatted on
  // its own may be replacing a voter that has lost its disk.
  const mayHaveLost = start.isRestart || document.node !== undefined;
  return mayHaveLost && !start.isStorageComplete ? config.startWaitMs : 0;
}

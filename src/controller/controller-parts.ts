/** Creates the parts of a formatted controller and connects them. Each part declares which of the others it uses. */

import { present } from "../base/assert.ts";
import type { Damage } from "../base/damage-error.ts";
import type { Prng } from "../base/prng.ts";
import type { WorkBudget } from "../base/work-budget.ts";
import { ObserverGuard } from "../raft/observer-guard.ts";
import { Replica } from "../raft/replica.ts";
import { Snapshots } from "../raft/storage/snapshots.ts";
import { DEFAULT_TIMING } from "../raft/timeouts/timing.ts";
import { TokenHmacs } from "../state/credentials/token-hmacs.ts";
import { KRAFT_VERSION } from "../state/features/features.ts";
import type { NodeConfig } from "../state/model/metadata-view.ts";
import { CountedStore } from "../state/table/counted-store.ts";
import { ActiveController } from "./active/active-controller.ts";
import { Leadership } from "./active/leadership.ts";
import type { FormatDocument } from "./api/api.ts";
import { ApiAuthentication } from "./authorization/api-authentication.ts";
import { Callers } from "./authorization/callers.ts";
import type { Faults } from "./health/faults.ts";
import type { PeerMessages } from "./health/peer-messages.ts";
import { QuorumClock } from "./health/quorum-clock.ts";
import { RecordWatch } from "./health/record-watch.ts";
import { StorageWatch } from "./health/storage-watch.ts";
import { ApiCalls } from "./http/api-calls.ts";
import type { NodeStores } from "./node-stores.ts";
import { ApplyingLog } from "./quorum/applying-log.ts";
import { AuditLog } from "./quorum/audit-log.ts";
import type { ControllerConfig } from "./quorum/controller-config.ts";
import type { ControllerMetrics } from "./quorum/controller-metrics.ts";
import { DenialLog } from "./quorum/denial-log.ts";
import { ElectionHistory } from "./quorum/election-history.ts";
import type { EventLog } from "./quorum/event-log.ts";
import { LISTENER_NAME } from "./quorum/listener-name.ts";
import { LocalMetadata } from "./quorum/local-metadata.ts";
import { Scheduler } from "./quorum/scheduler.ts";
import type { Settings } from "./quorum/settings.ts";
import { RequestDispatcher } from "./requests/request-dispatcher.ts";
import { Maintenance } from "./storage/maintenance.ts";
import { Verification } from "./verification/verification.ts";

export interface BuildOptions {
  readonly controllerId: number;
  readonly prng: Prng;
  readonly config: ControllerConfig;
  readonly metrics: ControllerMetrics;
  readonly budget: WorkBudget;
  readonly events: EventLog;
  readonly faults: Faults;
  readonly peerMessages: PeerMessages;
  /** Damage that is not repaired yet. */
  readonly damage: Damage | null;
  /** False for a controller that was just formatted: it cannot have lost anything. */
  readonly isRestart: boolean;
  readonly nowMs: number;
}

/** Only the node and tests depend on all parts. */
export type ControllerParts = ReturnType<typeof createParts>;

export function createParts(stores: NodeStores, document: FormatDocument, options: BuildOptions) {
  const { controllerId, prng, config, metrics, budget, events, nowMs } = options;
  const secretKey = config.delegationTokenSecretKey;
  const tokenHmacs = secretKey === null ? null : new TokenHmacs(secretKey);
  const settings: Settings = { controllerId, document, config, tokenHmacs };
  const state = new CountedStore(stores.state, budget);
  const snapshots = new Snapshots(stores.snapshots);
  const node: NodeConfig = {
    nodeId: controllerId,
    properties: config.properties,
    departures: () => leadership.active?.scope.sessions.departures,
  };
  const log = new ApplyingLog(stores.log, state, { snapshots, node, budget });
  const guard = new ObserverGuard({
    allowsTruncation: config.brokerTruncationEnable,
    assignmentEndOffset: () => log.assignmentEndOffset,
    restore: document.restore,
    logBytes: () => stores.log.positionOf(log.endOffset),
    onAhead: (broker) => events.add("broker-ahead", { ...broker }),
  });
  const peers = document.controllers.map(({ id }) => id).filter((id) => id !== controllerId);
  const clock = new QuorumClock({ ...options, peers }, nowMs);
  const storage = { log, snapshots, guard, clock, elections: stores.elections };
  const start = { prng, nowMs, startWaitMs: options.isRestart ? config.startWaitMs : 0 };
  const replica = new Replica({ ...replicaSettings(settings), ...storage, ...start });
  const metadata = new LocalMetadata(log, replica);
  const leadership: Leadership = new Leadership(
    { replica, log, events },
    (electedMs) => new ActiveController(core, electedMs),
  );
  const scheduler = new Scheduler({ budget, log, leadership }, nowMs);
  const { faults, peerMessages } = options;
  const logs = { events, faults, denials: new DenialLog(), audit: new AuditLog() };
  const quorum = { replica, metadata, leadership, scheduler, peerMessages };
  const core = { settings, clock, budget, prng, metrics, ...quorum, ...logs };
  const callers = new Callers(core);
  const authentication = new ApiAuthentication({ ...core, callers });
  const dispatcher = new RequestDispatcher({ ...core, authentication });
  const verification = new Verification(
    { ...core, controllerId, intervalMs: config.verifyIntervalMs, stores, state, snapshots },
    nowMs,
  );
  const maintenance = new Maintenance(
    { ...core, config: config.snapshots, log: stores.log, state, snapshots, guard, verification },
    nowMs,
  );
  const elections = new ElectionHistory();
  const parts = {
    ...core,
    log,
    state,
    callers,
    authentication,
    dispatcher,
    maintenance,
    elections,
    verification,
  };
  const storageWatch = new StorageWatch(parts, options.damage, nowMs);
  return {
    ...parts,
    calls: new ApiCalls(parts),
    storageWatch,
    recordWatch: new RecordWatch(parts),
  };
}

function replicaSettings({ controllerId, document, config }: Settings) {
  const self = document.controllers.find(({ id }) => id === controllerId);
  return {
    clusterId: document.clusterId,
    nodeId: controllerId,
    directoryId: present(self, "Cannot open: this controller is not a voter").directoryId,
    listenerName: LISTENER_NAME,
    bootstrapVoters: document.controllers.map(({ id, directoryId, host, port }) => ({
      id,
      directoryId,
      endpoints: [{ name: LISTENER_NAME, host, port }],
    })),
    timing: { ...DEFAULT_TIMING, fetchSnapshotMaxBytes: config.fetchSnapshotMaxBytes },
    kraftVersionRange: { min: 0, max: KRAFT_VERSION },
  };
}

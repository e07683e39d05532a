/** Creates the parts of a formatted controller and connects them. Each part declares which of the others it uses. */

import type { Damage } from "../base/damage-error.ts";
import type { Prng } from "../base/prng.ts";
import type { WorkBudget } from "../base/work-budget.ts";
import type { MemoryBudget } from "../limits/memory-budget.ts";
import { ObserverGuard } from "../raft/progress/observer-guard.ts";
import { Replica } from "../raft/replica.ts";
import { Snapshots } from "../raft/storage/snapshots.ts";
import { ListenerChecks } from "../state/brokers/listener-checks.ts";
import { TokenHmacs } from "../state/credentials/token-hmacs.ts";
import { KRAFT_VERSION } from "../state/features/features.ts";
import type { NodeConfig } from "../state/model/metadata-view.ts";
import { CountedStore } from "../state/table/counted-store.ts";
import { ActiveController } from "./active/active-controller.ts";
import { Leadership } from "./active/leadership.ts";
import type { FormatDocument } from "./api/format-document.ts";
import { ApiAuthentication } from "./authorization/api-authentication.ts";
import { Callers } from "./authorization/callers.ts";
import type { ControllerConfig } from "./config/controller-config.ts";
import { membershipOf } from "./config/membership.ts";
import type { Settings } from "./config/settings.ts";
import { ApacheLeader } from "./following/apache-leader.ts";
import { Following } from "./following/following.ts";
import { BrokerWatch } from "./health/broker-watch.ts";
import type { CloneWatch } from "./health/clone-watch.ts";
import { ConfigWatch } from "./health/config-watch.ts";
import type { Faults } from "./health/faults.ts";
import type { PeerMessages } from "./health/peer-messages.ts";
import { watchProperties } from "./health/property-watch.ts";
import { QuorumClock } from "./health/quorum-clock.ts";
import { RecordWatch } from "./health/record-watch.ts";
import { StorageWatch } from "./health/storage-watch.ts";
import { ApiReads } from "./http/api-reads.ts";
import { serveIdentity } from "./membership/identity-check.ts";
import { OwnMembership } from "./membership/own-membership.ts";
import { ApplyingLog } from "./metadata/applying-log.ts";
import { IdleRuns } from "./metadata/idle-runs.ts";
import { LocalMetadata } from "./metadata/local-metadata.ts";
import type { NodeStores } from "./node-stores.ts";
import { ElectionHistory } from "./quorum/election-history.ts";
import { isHosted } from "./quorum/hosted-quorum.ts";
import { AuditLog } from "./reporting/audit-log.ts";
import type { ControllerMetrics } from "./reporting/controller-metrics.ts";
import { DenialLog } from "./reporting/denial-log.ts";
import type { EventLog } from "./reporting/event-log.ts";
import { RequestDispatcher } from "./requests/request-dispatcher.ts";
import type { QuorumOrigin } from "./restore/generation.ts";
import { Scheduler } from "./scheduling/scheduler.ts";
import { StorageTasks } from "./storage/storage-tasks.ts";
import { Verification } from "./verification/verification.ts";

export interface BuildOptions {
  readonly controllerId: number;
  readonly prng: Prng;
  readonly config: ControllerConfig;
  readonly metrics: ControllerMetrics;
  readonly budget: WorkBudget;
  readonly memory: MemoryBudget;
  /** See `NodeOptions`. */
  readonly observerPartBytes?: (() => number) | undefined;
  /** See `NodeOptions`. */
  readonly checksListeners: boolean;
  readonly events: EventLog;
  readonly faults: Faults;
  readonly peerMessages: PeerMessages;
  readonly clones: CloneWatch;
  /** See `PeerWatch.isReplaced`. */
  readonly isReplaced: (nowMs: number) => boolean;
  /** Damage that is not repaired yet. */
  readonly damage: Damage | null;
  /** False for a controller that was just formatted. */
  readonly isRestart: boolean;
  /** See `NodeOptions`. */
  readonly isStorageComplete?: boolean | undefined;
  readonly origin: QuorumOrigin;
  readonly nowMs: number;
}

/** Only the node and tests depend on all parts. */
export type ControllerParts = ReturnType<typeof createParts>;

export function createParts(stores: NodeStores, document: FormatDocument, options: BuildOptions) {
  const { controllerId, prng, config, metrics, budget, events, nowMs } = options;
  const secretKey = config.delegationTokenSecretKey;
  const tokenHmacs = secretKey === null ? null : new TokenHmacs(secretKey);
  const membership = membershipOf(controllerId, document, config.properties);
  const settings: Settings = { controllerId, document, membership, config, tokenHmacs };
  const state = new CountedStore(stores.state, budget);
  const snapshots = new Snapshots(stores.snapshots);
  const node: NodeConfig = {
    nodeId: controllerId,
    properties: config.properties,
    departures: () => leadership.active?.scope.sessions.departures,
    kraftVersion: () => replica.kraftVersion,
  };
  const isFollower = document.isFollower === true;
  const { apachePeers } = options.peerMessages;
  const applying = { snapshots, node, budget, hasSpanningTransactions: !isHosted(document) };
  const log = new ApplyingLog(stores.log, state, applying);
  const guard = observerGuard(stores, log, document, options);
  const clock = new QuorumClock({ ...options, isFollower }, nowMs);
  const storage = { log, snapshots, guard, clock, elections: stores.elections };
  const start = { prng, nowMs, ...peerFacts(options), ...startWaits(settings, options) };
  const replica: Replica = new Replica({ ...replicaSettings(settings), ...storage, ...start });
  const metadata = new LocalMetadata(log, replica);
  apachePeers.update({ settings, replica, metadata }, nowMs);
  clock.setVoters(apachePeers.quorateVoters, nowMs);
  const leadership: Leadership = new Leadership(
    { replica, log, events },
    (electedMs) => new ActiveController({ ...core, listenerChecks }, electedMs),
  );
  const scheduler = new Scheduler({ budget, log, leadership }, nowMs);
  const { faults, peerMessages, memory } = options;
  const logs = { events, faults, denials: new DenialLog(), audit: new AuditLog() };
  const quorum = { replica, guard, metadata, leadership, scheduler, peerMessages, apachePeers };
  const listenerChecks = listenerChecksOf(settings, options);
  const idleRuns = idleRunsOf(settings, stores.log, options);
  const core = { settings, clock, idleRuns, budget, memory, prng, metrics, ...quorum, ...logs };
  const callers = new Callers(core);
  const authentication = new ApiAuthentication({ ...core, callers });
  const dispatcher = new RequestDispatcher({ ...core, authentication });
  const verification = new Verification(
    { ...core, controllerId, intervalMs: config.verifyIntervalMs, stores, state, snapshots },
    nowMs,
  );
  const storageTasks = new StorageTasks(
    { ...core, ...stores, config: config.snapshots, state, snapshots, verification },
    nowMs,
  );
  const elections = new ElectionHistory();
  const following = isFollower ? new Following({ ...core, elections }) : null;
  const parts = {
    ...core,
    listenerChecks,
    following,
    apacheLeader: new ApacheLeader({ ...core, elections }),
    log,
    state,
    callers,
    authentication,
    dispatcher,
    storageTasks,
    elections,
    verification,
    clones: options.clones,
  };
  watchProperties(parts);
  serveIdentity(parts);
  const monitor = () => leadership.active?.brokers;
  return {
    ...parts,
    storageWatch: new StorageWatch(parts, options.damage, nowMs),
    reads: new ApiReads(parts),
    recordWatch: new RecordWatch(parts),
    brokerWatch: new BrokerWatch({ guard, replica, faults, monitor }),
    configWatch: new ConfigWatch(parts),
    ownMembership: following ?? new OwnMembership(parts),
  };
}

/** `quorate follow` never becomes active, so it needs no checks. */
function listenerChecksOf({ document, membership }: Settings, { checksListeners }: BuildOptions) {
  const advertisedHost = isHosted(document) ? "localhost" : (membership.endpoints[0]?.host ?? "");
  return new ListenerChecks(checksListeners && !document.isFollower ? { advertisedHost } : null);
}

/**
 * The index passes over the whole log after each start, which Cloudflare bills. On a machine the log can have periodic NoOpRecords
 * whatever the property says: those of Apache's controllers, also after a migration.
 */
function idleRunsOf({ document, config }: Settings, log: NodeStores["log"], options: BuildOptions) {
  const isPeriodic = !isHosted(document) || config.metadataMaxIdleIntervalMs > 0;
  // A voter that has postponed its repair is needed for an election. Reading the damaged part would stop it again.
  const isIntact = options.damage === null;
  return new IdleRuns(log, options.budget, isIntact && isPeriodic);
}

/** What Raft needs to know from the connections to other controllers. */
function peerFacts({ peerMessages, clones, isReplaced, observerPartBytes }: BuildOptions) {
  return {
    isApache: (id: number): boolean => peerMessages.apachePeers.has(id),
    hasMoved: (): boolean => clones.hasMoved,
    isReplaced,
    observerPartBytes,
  };
}

function observerGuard(
  stores: NodeStores,
  log: ApplyingLog,
  document: FormatDocument,
  options: BuildOptions,
): ObserverGuard {
  const { config, peerMessages } = options;
  return new ObserverGuard({
    allowsTruncation: config.brokerTruncationEnable,
    assignmentEndOffset: () => log.assignmentEndOffset,
    logGaps: () =>
      log.appliedEndOffset < log.startOffset
        ? null
        : log.view(log.readableEndOffset - 1, null).reader.logGaps(),
    get restore() {
      return options.origin.of(document);
    },
    hadApacheLeader: () => peerMessages.apachePeers.wasMixed,
    logBytes: () => stores.log.positionOf(log.endOffset),
  });
}

function startWaits(
  { document, config }: Settings,
  { isRestart, isStorageComplete }: BuildOptions,
) {
  // A controller that was formatted alone may replace a voter whose disk is lost.
  const mayHaveLost = isRestart || document.node !== undefined;
  const startWaitMs = mayHaveLost && !isStorageComplete ? config.startWaitMs : 0;
  // The longest pause between the requests of a voter that looks for a leader.
  const silenceMs = 2.5 * config.timing.electionBackoffMaxMs;
  return { startWaitMs, soleStartWaitMs: Math.min(startWaitMs, silenceMs) };
}

function replicaSettings({ controllerId, document, membership, config }: Settings) {
  return {
    clusterId: document.clusterId,
    nodeId: controllerId,
    isAnonymous: document.isFollower === true,
    ...membership,
    advertised: isHosted(document) ? [] : membership.endpoints,
    timing: config.timing,
    kraftVersionRange: { min: 0, max: KRAFT_VERSION },
  };
}

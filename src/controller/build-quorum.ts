/** Creates the quorum controller of a formatted controller from its stores and configuration. */

import { present } from "../base/assert.ts";
import type { Prng } from "../base/prng.ts";
import type { WorkBudget } from "../base/work-budget.ts";
import { ObserverGuard } from "../raft/observer-guard.ts";
import { Replica } from "../raft/replica.ts";
import { Snapshots } from "../raft/storage/snapshots.ts";
import { DEFAULT_TIMING } from "../raft/timeouts/timing.ts";
import { BrokerDepartures } from "../state/brokers/broker-departures.ts";
import { KRAFT_VERSION } from "../state/features/features.ts";
import { CountedStore } from "../state/table/counted-store.ts";
import type { FormatDocument } from "./api/api.ts";
import type { NodeStores } from "./node-stores.ts";
import { ApplyingLog } from "./quorum/applying-log.ts";
import type { ControllerConfig } from "./quorum/controller-config.ts";
import type { ControllerMetrics } from "./quorum/controller-metrics.ts";
import { controllerTasks } from "./quorum/controller-tasks.ts";
import { LISTENER_NAME } from "./quorum/listener-name.ts";
import { QuorumController } from "./quorum/quorum-controller.ts";
import { Maintenance } from "./storage/maintenance.ts";

interface BuildOptions {
  readonly controllerId: number;
  readonly prng: Prng;
  readonly config: ControllerConfig;
  readonly metrics: ControllerMetrics;
  readonly budget: WorkBudget;
  readonly nowMs: number;
}

export function buildQuorum(
  stores: NodeStores,
  document: FormatDocument,
  { controllerId, prng, config, metrics, budget, nowMs }: BuildOptions,
): { quorum: QuorumController; maintenance: Maintenance } {
  const departures = new BrokerDepartures();
  const state = new CountedStore(stores.state, budget);
  const snapshots = new Snapshots(stores.snapshots);
  const log = new ApplyingLog(stores.log, state, {
    snapshots,
    node: { nodeId: controllerId, properties: config.properties, departures },
    budget,
  });
  const guard = new ObserverGuard({
    allowsTruncation: config.brokerTruncationEnable,
    assignmentEndOffset: () => log.assignmentEndOffset,
    restore: document.restore,
    logBytes: () => stores.log.positionOf(log.endOffset),
    onAhead: (broker) => quorum.events.add("broker-ahead", { ...broker }),
  });
  const self = document.controllers.find(({ id }) => id === controllerId);
  const replica = new Replica({
    clusterId: document.clusterId,
    nodeId: controllerId,
    directoryId: present(self, "Cannot open: this controller is not a voter").directoryId,
    listenerName: LISTENER_NAME,
    log,
    snapshots,
    guard,
    elections: stores.elections,
    prng,
    nowMs,
    bootstrapVoters: document.controllers.map(({ id, directoryId, host, port }) => ({
      id,
      directoryId,
      endpoints: [{ name: LISTENER_NAME, host, port }],
    })),
    timing: { ...DEFAULT_TIMING, fetchSnapshotMaxBytes: config.fetchSnapshotMaxBytes },
    kraftVersionRange: { min: 0, max: KRAFT_VERSION },
  });
  const quorum: QuorumController = new QuorumController({
    document,
    replica,
    log,
    prng,
    config,
    metrics,
    budget,
    departures,
    tasksOf: controllerTasks,
  });
  const parts = { quorum, log: stores.log, state, snapshots, guard };
  return { quorum, maintenance: new Maintenance(parts, nowMs) };
}

/** Creates the quorum controller of a formatted controller from its stores and configuration. */

import { present } from "../base/assert.ts";
import type { Prng } from "../base/prng.ts";
import type { WorkBudget } from "../base/work-budget.ts";
import { Replica } from "../raft/replica.ts";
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
): QuorumController {
  const departures = new BrokerDepartures();
  const log = new ApplyingLog(stores.log, new CountedStore(stores.state, budget), {
    node: { nodeId: controllerId, properties: config.properties, departures },
    budget,
  });
  const self = document.controllers.find(({ id }) => id === controllerId);
  const replica = new Replica({
    clusterId: document.clusterId,
    nodeId: controllerId,
    directoryId: present(self, "Cannot open: this controller is not a voter").directoryId,
    listenerName: LISTENER_NAME,
    log,
    elections: stores.elections,
    prng,
    nowMs,
    bootstrapVoters: document.controllers.map(({ id, directoryId, host, port }) => ({
      id,
      directoryId,
      endpoints: [{ name: LISTENER_NAME, host, port }],
    })),
    timing: DEFAULT_TIMING,
    kraftVersionRange: { min: 0, max: KRAFT_VERSION },
  });
  return new QuorumController({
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
}

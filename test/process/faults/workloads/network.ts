/**
 * Controllers and stock brokers on the hosts of a test network, under faults of the network. The
 * clients of `linearizable` and a producer run throughout.
 */

import { Records } from "../clients/records.ts";
import type { Fault, FaultContext } from "../driver/faults.ts";
import { type Run, retry } from "../driver/run.ts";
import type { Workload, WorkloadPlan } from "../driver/run-workload.ts";
import { type QuorateMachines, startMachines } from "../network/machines.ts";
import { networkFaults } from "../network/network-faults.ts";
import { SECURITIES } from "../network/security.ts";
import { StockBrokers } from "../network/stock-brokers.ts";
import { topicClients } from "./linearizable.ts";

/** That of the oldest broker. */
const RELEASE = "3.9";
/** Each replica costs a stock broker folders and files. */
const REPLICATION_FACTOR = 1;
const PAUSES_MS = { contend: 600, create: 2000, read: 300 };

type Faults = Record<string, Fault["inject"]>;

interface NetworkOptions {
  readonly security: keyof typeof SECURITIES;
  /** Further properties of the controllers. */
  readonly properties?: Readonly<Record<string, string>>;
  readonly pausesMs?: typeof PAUSES_MS;
  /** Returns the faults of the run; by default those of the network. */
  readonly faults?: (ofNetwork: Faults, machines: QuorateMachines, run: Run) => Faults;
  /** Starts further clients. */
  readonly startClients?: (machines: QuorateMachines, records: Records) => void;
}

export function networkWorkload(options: NetworkOptions): WorkloadPlan {
  let machines: QuorateMachines;
  return {
    quorum: { release: RELEASE, properties: options.properties ?? {} },
    async startQuorum(quorum) {
      machines = await startMachines(SECURITIES[options.security], quorum);
      return machines.quorate;
    },
    simulatedBrokerIds: [],
    create: (run) => workloadOn(machines, run, options),
  };
}

function workloadOn(machines: QuorateMachines, run: Run, options: NetworkOptions): Workload {
  const records = new Records(run, REPLICATION_FACTOR);
  const clients = topicClients(records, options.pausesMs ?? PAUSES_MS);
  const brokers = new StockBrokers(records, machines);

  /**
   * Injects a fault, heals the network, and waits until every controller and broker serves again.
   */
  async function withRecovery(
    name: string,
    inject: Fault["inject"],
    context: FaultContext,
  ): Promise<void> {
    const startMs = performance.now();
    let isMeasured = false;
    const createThroughBroker = async (): Promise<void> => {
      await brokers.createTopic();
      if (!isMeasured)
        run.findings.measure(
          `first topic through a broker after ${name}`,
          performance.now() - startMs,
        );
      isMeasured = true;
    };
    const progress = async (): Promise<void> => {
      await Promise.all([context.progress(), createThroughBroker()]);
    };
    try {
      await inject({ ...context, progress });
    } finally {
      await machines.network.heal();
    }
    await createThroughBroker();
    for (const { id } of run.quorate.controllers)
      await retry(() => run.quorate.client(id).quorum.get());
    await brokers.waitCaughtUp();
  }

  const ofNetwork = networkFaults(machines, brokers);
  const faults = Object.entries(options.faults?.(ofNetwork, machines, run) ?? ofNetwork).map(
    ([name, inject]): [string, Fault] => [
      name,
      { weight: 1, inject: (context) => withRecovery(name, inject, context) },
    ],
  );
  return {
    faults: Object.fromEntries(faults),
    async start() {
      await brokers.start();
      await clients.start();
      options.startClients?.(machines, records);
    },
    async readBack() {
      // First, because the consumer creates a topic that is not in the history.
      await clients.readBack();
      await brokers.checkMessages();
    },
    async finish() {
      await brokers.close();
      await clients.finish();
    },
  };
}

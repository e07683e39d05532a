/**
 * The clients of `linearizable` on a quorum of Apache and Quorate voters, which are killed,
 * suspended and cut off.
 */

import { faultsIn, logDifferences } from "../../../harness/kafka/mixed-logs.ts";
import { describeQuorum } from "../../../harness/side/kafka-side.ts";
import { Records } from "../clients/records.ts";
import { FAULTS, type Fault } from "../driver/faults.ts";
import { type Run, retry } from "../driver/run.ts";
import type { Workload, WorkloadPlan } from "../driver/run-workload.ts";
import { type MixedMachines, startMixedMachines } from "../network/mixed-machines.ts";
import { networkFaults } from "../network/network-faults.ts";
import { topicClients } from "./linearizable.ts";

const PAUSES_MS = { contend: 400, create: 1000, read: 200 };
const NO_BROKERS = { hosts: new Map(), waitFenced: async () => {} };

interface MixedOptions {
  /** How many of the three voters are Apache controllers. */
  readonly apache: number;
  /** Their release. With 3.9 the quorum is static. */
  readonly release: string;
}

export function mixedWorkload({ apache, release }: MixedOptions): WorkloadPlan {
  const kinds = [1, 2, 3].map((id) => (id > 3 - apache ? "apache" : "quorate"));
  const options = { kinds, version: release, isStatic: release.startsWith("3.9") };
  let machines: MixedMachines;
  return {
    quorum: {},
    async startQuorum(quorum) {
      machines = await startMixedMachines(options, quorum);
      return machines.quorate;
    },
    simulatedBrokerIds: [101],
    create: (run) => workloadOn(machines, run),
    killAndCompare: (run) => killAndCompare(machines, run),
  };
}

function workloadOn(machines: MixedMachines, run: Run): Workload {
  const { network, quorum } = machines;
  const records = new Records(run, 1);
  for (const { id, kind } of quorum.voters) if (kind === "apache") records.apacheIds.add(id);
  const faults = Object.entries(faultsOf(machines)).map(([name, [weight, inject]]) => {
    const healed: Fault["inject"] = (context) => {
      run.findings.count(`faults while ${quorum.voter(context.leader.id).kind} leads`);
      return inject(context).finally(() => network.heal());
    };
    return [name, { weight, inject: healed }];
  });
  return { faults: Object.fromEntries(faults), ...topicClients(records, PAUSES_MS) };
}

/** With their weights. Kills are the minority, because a JVM takes long to start. */
function faultsOf(machines: MixedMachines): Record<string, [number, Fault["inject"]]> {
  const { network, hostOf } = machines;
  const ofNetwork = networkFaults(machines, NO_BROKERS);
  const named = (name: keyof typeof FAULTS, weight: number) => [
    name,
    [weight, FAULTS[name].inject],
  ];
  const ofLeader = (name: string, weight: number) => [name, [weight, ofNetwork[name]]];
  const cutOffRandom: Fault["inject"] = async ({ random: [victim], progress }) => {
    await network.cut([hostOf(victim)]);
    await progress();
  };
  return Object.fromEntries([
    named("kill-random", 2),
    named("kill-leader-until-replaced", 1),
    named("terminate-leader", 1),
    named("stop-random", 3),
    named("stop-leader-until-replaced", 3),
    named("stop-leader-and-kill-another", 1),
    named("stop-others-and-kill-leader", 1),
    ["cut-off-random", [3, cutOffRandom]],
    ofLeader("cut-off-leader", 2),
    ofLeader("drop-packets-from-leader", 1),
    ofLeader("drop-packets-to-leader", 1),
    ofLeader("cut-leader-from-one-follower", 1),
  ]);
}

/**
 * An Apache leader never stops writing, so the logs are compared up to a committed offset that all
 * voters have reached.
 */
async function killAndCompare(
  { quorum }: MixedMachines,
  { quorate, cluster }: Run,
): Promise<string[]> {
  const describe = async () => {
    const client = await cluster.connect();
    const partition = await describeQuorum(client).finally(() => client.close());
    if (partition === undefined || partition.highWatermark <= 0n) throw new Error("no leader");
    return partition;
  };
  const { highWatermark } = await retry(describe);
  await retry(async () => {
    const { currentVoters } = await describe();
    if (currentVoters.some(({ logEndOffset }) => logEndOffset < highWatermark))
      throw new Error("not every voter has caught up");
  });
  await Promise.all(cluster.brokerIds.map((id) => cluster.broker(id).stop()));
  await Promise.all(quorate.controllers.map((controller) => controller.kill()));
  return [...faultsIn(quorum.voters), ...logDifferences(quorum.voters, Number(highWatermark))];
}

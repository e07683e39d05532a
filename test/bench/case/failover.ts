/** How long writes are unavailable after the active controller is killed or stopped. */

import { signalAll } from "../../harness/controller-process.ts";
import type { Cluster } from "../../harness/side/cluster.ts";
import { activeMember } from "../../harness/side/kafka-side.ts";
import { msUntilFirstPut, msUntilFirstWrite } from "../first-write.ts";
import { untilLevel } from "../level.ts";
import { processTree } from "../processes.ts";
import type { Case } from "./case.ts";

const KILLED = "kill -9, ms until the next write";
const PAUSED = "SIGSTOP, ms until the next write";
const UNIT = "ms";

export const failover: Case = {
  id: "failover",
  title: "unavailability of writes",
  rows: () => [
    { metric: KILLED, against: "apache", better: "less", goal: { kind: "times", atLeast: 20 } },
    { metric: KILLED, against: "etcd", better: "less", goal: null },
    { metric: KILLED, against: null, better: "less", goal: { kind: "limit", atMost: 150 } },
    { metric: PAUSED, against: "apache", better: "less", goal: { kind: "times", atLeast: 1 } },
    { metric: PAUSED, against: null, better: "less", goal: { kind: "limit", atMost: 300 } },
  ],
  async round(cluster, { samples, plan, round }) {
    const { side } = cluster;
    const add = (metric: string, value: number): void =>
      samples.add({ case: "failover", metric, side: side.name, round, value, unit: UNIT });
    for (let i = 0; i < plan.kills; i++) add(KILLED, await msAfterKill(cluster));
    for (let i = 0; i < plan.pauses; i++) add(PAUSED, await msAfterPause(cluster));
  },
  async etcdRound(etcd, { samples, plan, round }) {
    for (let i = 0; i < plan.kills; i++) {
      const { atMs, restart } = await etcd.killLeader();
      const value = await msUntilFirstPut(etcd.ports(), atMs);
      samples.add({ case: "failover", metric: KILLED, side: "etcd", round, value, unit: UNIT });
      await restart();
    }
  },
};

/**
 * Kills the active controller, measures the time until the next write, and starts the controller
 * again.
 */
export async function msAfterKill(cluster: Cluster): Promise<number> {
  const { side } = cluster;
  const active = await activeMember(side);
  const others = side.members.filter(({ id }) => id !== active.id);
  const startMs = performance.now();
  const killed = active.kill();
  const elapsedMs = await msUntilFirstWrite(others, cluster.newPrefix("killed"), startMs);
  await killed;
  await active.start();
  await untilLevel(side);
  return elapsedMs;
}

/** The same with SIGSTOP and SIGCONT. */
async function msAfterPause(cluster: Cluster): Promise<number> {
  const { side } = cluster;
  const { id: activeId, pid } = await activeMember(side);
  const others = side.members.filter(({ id }) => id !== activeId);
  if (pid === null) throw new Error("The active controller does not run");
  const pids = processTree(pid);
  const startMs = performance.now();
  signalAll(pids, "SIGSTOP");
  const written = msUntilFirstWrite(others, cluster.newPrefix("paused"), startMs);
  const elapsedMs = await written.finally(() => signalAll(pids, "SIGCONT"));
  await untilLevel(side);
  return elapsedMs;
}

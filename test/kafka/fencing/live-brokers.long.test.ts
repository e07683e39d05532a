/**
 * Faults that resemble the crash of a broker. QUORATE_ROUNDS sets how often each of them occurs on
 * each host.
 */

import { once } from "node:events";
import { availableParallelism } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { expect, onTestFinished, test } from "vitest";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { type StockBroker, StockCluster } from "../../harness/stock/stock-cluster.ts";

const ROUNDS = Number(process.env.QUORATE_ROUNDS ?? 2);
const BROKERS = ["3.9.2", NEWEST_VERSION, NEWEST_VERSION].map((version) => ({ version }));
const SUSPENSION_MS = 5000;
/** Longer than the start of a bridge on an idle machine. */
const BRIDGE_DOWN_MS = 1500;
/** Longer than the 2 s after which a broker gives up a request. */
const BUSY_MS = 2500;
const BUSY_THREADS_PER_CORE = 8;
/** An early fencing would have happened by then. */
const AFTERMATH_MS = 1500;

interface Fault {
  readonly name: string;
  inject(cluster: StockCluster, victim: StockBroker, isOddRound: boolean): Promise<unknown>;
}

const FAULTS: readonly Fault[] = [
  { name: "reset connections", inject: async (_, { link }) => link.reset() },
  {
    name: "controller failover",
    async inject(cluster) {
      const active = await cluster.activeController();
      await active.kill();
      await cluster.activeController();
      await active.start();
    },
  },
  {
    name: "restarted bridge",
    // Brokers have no bridge on machines.
    inject: async (_, { bridge }, isOddRound) =>
      bridge?.restart(isOddRound ? "SIGKILL" : "SIGTERM", BRIDGE_DOWN_MS),
  },
  {
    name: "restarted objects",
    async inject({ quorum: { members } }) {
      await Promise.all(members.map((member) => member.kill()));
      await Promise.all(members.map((member) => member.start()));
    },
  },
  {
    name: "suspended broker",
    async inject(_, victim) {
      victim.suspend();
      await sleep(SUSPENSION_MS);
      victim.resume();
    },
  },
  {
    name: "busy CPU",
    inject() {
      const spin = `while (Date.now() < ${Date.now() + BUSY_MS});`;
      const length = BUSY_THREADS_PER_CORE * availableParallelism();
      const run = () => once(new Worker(spin, { eval: true, execArgv: [] }), "exit");
      return Promise.all(Array.from({ length }, run));
    },
  },
];

test.each(["machines", "miniflare"] as const)(
  `no live broker is fenced in ${ROUNDS} rounds of faults (%s)`,
  { timeout: (10 + 5 * ROUNDS) * 60_000 },
  async (controllers) => {
    expect(ROUNDS).toBeGreaterThan(0);
    const cluster = new StockCluster({
      controllers,
      brokers: BROKERS,
      partitions: 300,
      intervalMs: 500,
    });
    onTestFinished(() => cluster.close());
    await cluster.start();
    const fencings: object[] = [];
    for (let round = 1; round <= ROUNDS; round++) {
      const startMs = performance.now();
      const victim = cluster.brokers[(round - 1) % BROKERS.length]!;
      for (const { name, inject } of FAULTS) {
        await cluster.untilMonitored();
        await inject(cluster, victim, round % 2 === 1);
        await sleep(AFTERMATH_MS);
        for (const event of cluster.events("broker-fenced").slice(fencings.length))
          fencings.push({ round, fault: name, victim: victim.nodeId, ...event });
      }
      await cluster.image.catchUp();
      const seconds = Math.round((performance.now() - startMs) / 1000);
      process.stderr.write(
        `${controllers}, round ${round}: ${seconds} s, fencings so far: ${JSON.stringify(fencings)}\n`,
      );
    }

    await cluster.untilMonitored();
    await cluster.image.catchUp();
    expect(fencings).toEqual([]);
    expect(cluster.image.fencings).toEqual([]);
    expect((await cluster.traffic.takeWaits()).failedSends).toEqual([]);
    expect(await cluster.traffic.countLost()).toBe(0);
  },
);

/**
 * The order of the comparison. Each system starts once, loses leaders while its log is short, and
 * then gets the load.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { median } from "../../harness/sample.ts";
import type { LoadResult } from "../load/job.ts";
import { Load } from "../load/load.ts";
import { treeRssMb } from "../processes.ts";
import type { Recorder } from "../recorder.ts";
import { short } from "../table.ts";
import { measureRoundTripMs } from "./machines.ts";
import {
  CLIENTS,
  type LossMetric,
  type Metric,
  networkMetric,
  ROUND_TRIPS_MS,
  type SystemName,
} from "./results.ts";
import type { System } from "./system.ts";

export interface NetworkPlan {
  /** For each round trip. */
  readonly losses: number;
  /** Without writes before each loss. */
  readonly idleMs: number;
  /** Under load before the first measurement of it. A JVM needs long to compile its code. */
  readonly warmUpMs: Readonly<Record<SystemName, number>>;
  readonly rounds: number;
  readonly loadMs: number;
}

export const FULL: NetworkPlan = {
  losses: 3,
  idleMs: 6000,
  warmUpMs: { quorate: 30_000, apache: 80_000, etcd: 1000 },
  rounds: 3,
  loadMs: 3000,
};

export const SMOKE: NetworkPlan = {
  ...FULL,
  losses: 1,
  idleMs: 1000,
  warmUpMs: { quorate: 1, apache: 1, etcd: 1 },
  rounds: 2,
  loadMs: 300,
};

const STEP_TIMEOUT_MS = 90_000;
export const START_TIMEOUT_MS = 200_000;
/** A leader answers idle fetches at this interval, and a loss can happen at any time in between. */
const FETCH_WAIT_MS = 500;

export class Comparison {
  readonly #plan: NetworkPlan;
  readonly #recorder: Recorder;
  #systems: readonly System[];
  #roundTripMs = 0;

  constructor(systems: readonly System[], plan: NetworkPlan, recorder: Recorder) {
    this.#systems = systems;
    this.#plan = plan;
    this.#recorder = recorder;
  }

  /** The systems mostly wait for timeouts here, so they lose their leaders at the same time. */
  async losses(): Promise<void> {
    let systems = await this.#each(this.#systems, "brokers", START_TIMEOUT_MS, (system) =>
      system.prepareLoss(),
    );
    // Longest first: Quorate's estimate of the round trip follows a shorter one at once.
    for (const roundTripMs of ROUND_TRIPS_MS.toReversed()) {
      await this.#setRoundTrip(roundTripMs);
      await this.#each(this.#systems.slice(0, 1), "round trip", STEP_TIMEOUT_MS, async (system) => {
        this.#add(system, "round trip", await measureRoundTripMs(system.machines));
      });
      for (let left = this.#plan.losses; left > 0; left--) {
        // The broker with default timeouts needs 30 s at any round trip, so it takes part once.
        const isLast = left === 1 && roundTripMs === ROUND_TRIPS_MS[0];
        systems = await this.#lose(systems, isLast);
      }
    }
  }

  /** One system at a time has load, and their order is reversed in each round. */
  async loads(): Promise<void> {
    await this.#setRoundTrip(ROUND_TRIPS_MS[0]!);
    this.#systems = await this.#each(
      this.#systems,
      "simulated brokers",
      STEP_TIMEOUT_MS,
      (system) => system.prepareLoad(),
    );
    const turns = this.#systems.map((system) => ({
      system,
      load: new Load(system.machines.client),
    }));
    // Apache first, so that its compiler can finish while the others warm up.
    for (const { system, load } of turns.toSorted((a, b) =>
      a.system.name.localeCompare(b.system.name),
    ))
      await this.#warmUp(system, load);
    for (let round = 1; round <= this.#plan.rounds; round++, turns.reverse()) {
      for (const roundTripMs of ROUND_TRIPS_MS) {
        await this.#setRoundTrip(roundTripMs);
        for (const { system, load } of turns)
          await this.#each([system], "load", STEP_TIMEOUT_MS, () =>
            this.#measureLoad(system, load),
          );
      }
    }
  }

  /** Returns the systems that can take another loss. */
  async #lose(all: readonly System[], isLong: boolean): Promise<System[]> {
    const leaders = new Map<System, number>();
    const ready = await this.#each(all, "before a loss", STEP_TIMEOUT_MS, async (system) => {
      await system.prepareLoss();
      await sleep(this.#plan.idleMs + Math.random() * FETCH_WAIT_MS);
      leaders.set(system, await system.settledLeader());
    });
    const metrics: LossMetric[] = ["direct", "impatient broker"];
    if (isLong) metrics.push("default broker");
    await this.#each(ready, "loss", STEP_TIMEOUT_MS, async (system) => {
      const { network, servers } = system.machines;
      const leader = leaders.get(system)!;
      await network.cut([servers[leader]!]);
      const startMs = performance.now();
      const writes = metrics.map(async (metric) => {
        const elapsedMs = await system.firstWrite(leader, metric, startMs);
        if (elapsedMs !== null) this.#add(system, metric, elapsedMs);
      });
      await Promise.all(writes);
    });
    return this.#each(ready, "after a loss", STEP_TIMEOUT_MS, async (system) => {
      await system.machines.network.heal();
      await system.rejoin(leaders.get(system)!);
      await system.settledLeader();
    });
  }

  async #warmUp(system: System, load: Load): Promise<void> {
    const { warmUpMs, loadMs } = this.#plan;
    const endMs = performance.now() + warmUpMs[system.name];
    await this.#each([system], "warm-up", warmUpMs[system.name] + STEP_TIMEOUT_MS, async () => {
      do {
        const rates: number[] = [];
        for (const clients of CLIENTS) rates.push(rateOf(await system.load(load, clients, loadMs)));
        this.#recorder.progress(
          `${system.name} warms up: ${rates.map(short).join(" / ")} writes per second`,
        );
      } while (performance.now() < endMs);
    });
  }

  async #measureLoad(system: System, load: Load): Promise<void> {
    for (const clients of CLIENTS) {
      await system.settledLeader();
      const result = await system.load(load, clients, this.#plan.loadMs);
      this.#add(system, `${clients} clients`, rateOf(result));
      if (clients === 1) this.#add(system, "latency", median([...result.latenciesMs]));
    }
    this.#add(system, "memory", treeRssMb(system.pidOf(await system.settledLeader())));
    // Its followers and its garbage collector are still at work.
    await sleep(this.#plan.loadMs / 3);
  }

  async #setRoundTrip(roundTripMs: number): Promise<void> {
    this.#roundTripMs = roundTripMs;
    for (const { machines } of this.#systems) await machines.delay.setRoundTrip(roundTripMs);
  }

  #add({ name: side }: System, kind: Metric, value: number): void {
    const { samples } = this.#recorder;
    const metric = networkMetric(kind, this.#roundTripMs);
    const round = samples.of("network", metric, side).length;
    samples.add({ case: "network", metric, side, round, value, unit: "" });
    this.#recorder.progress(`${side}, ${metric}: ${short(value)}`);
  }

  /** Runs a step for the systems at the same time, and returns those for which it has succeeded. */
  async #each(
    systems: readonly System[],
    step: string,
    timeoutMs: number,
    work: (system: System) => Promise<void>,
  ): Promise<System[]> {
    const attempts = systems.map((system) => {
      const what = `${system.name} at ${this.#roundTripMs} ms, ${step}`;
      return this.#recorder.attempt(what, () => work(system).then(() => system), timeoutMs);
    });
    return (await Promise.all(attempts)).filter((system) => system !== undefined);
  }
}

function rateOf({ latenciesMs, elapsedMs }: LoadResult): number {
  return (1000 * latenciesMs.length) / elapsedMs;
}

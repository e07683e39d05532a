/** The faults of controller processes. Each one ends with all processes running. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Prng } from "../../../../src/base/prng.ts";
import type { ControllerProcess } from "../../../harness/controller-process.ts";
import type { Signals } from "./signals.ts";

const SHORTEST_STOP_MS = 50;
const LONGEST_STOP_MS = 4000;
/**
 * Maximum delay between a restart and the next kill: longer than a process needs to start and catch
 * up.
 */
const MAX_START_MS = 1200;

/** The possible victims of a fault and the means to inject it. */
export interface FaultContext {
  readonly signals: Signals;
  readonly prng: Prng;
  readonly leader: ControllerProcess;
  /** In random order. */
  readonly followers: readonly [ControllerProcess, ControllerProcess];
  /** Two different controllers. */
  readonly random: readonly [ControllerProcess, ControllerProcess];
  /** Resolves when some writes that are sent from now on have been acknowledged. */
  progress(): Promise<void>;
}

export interface Fault {
  /** The relative frequency in a long run. */
  readonly weight: number;
  inject(context: FaultContext): Promise<void>;
}

export const FAULTS = {
  "kill-random": {
    weight: 6,
    async inject({ signals, random: [victim] }) {
      await signals.kill(victim);
      await signals.restart(victim);
    },
  },
  /** The former leader takes part in the next election. */
  "kill-leader": {
    weight: 3,
    async inject({ signals, leader }) {
      await signals.kill(leader);
      await signals.restart(leader);
    },
  },
  "kill-leader-until-replaced": {
    weight: 3,
    async inject({ signals, leader, progress }) {
      await signals.kill(leader);
      await progress();
      await signals.restart(leader);
    },
  },
  "kill-two": {
    weight: 3,
    async inject({ signals, prng, random: [first, second], progress }) {
      await Promise.all([signals.kill(first), signals.kill(second)]);
      const restarted = signals.restart(first);
      if (prng.below(2) === 0) await restarted.then(progress);
      await Promise.all([restarted, signals.restart(second)]);
    },
  },
  "kill-in-restart": {
    weight: 3,
    async inject({ signals, prng, random: [victim] }) {
      await signals.kill(victim);
      for (let left = 1 + prng.below(3); left > 0; left--) {
        // The restart fails if the process is killed before it listens.
        const restarted = signals.restart(victim).catch(() => {});
        await sleep(prng.below(MAX_START_MS));
        await signals.kill(victim);
        await restarted;
      }
      await signals.restart(victim);
    },
  },
  "kill-and-stay-down": {
    weight: 3,
    async inject({ signals, prng, random: [victim], progress }) {
      await signals.kill(victim);
      for (let left = 1 + prng.below(5); left > 0; left--) await progress();
      await signals.restart(victim);
    },
  },
  /** The leader resigns and finishes its requests before its process ends. */
  "terminate-leader": {
    weight: 3,
    async inject({ signals, leader, progress }) {
      await signals.terminate(leader);
      await progress();
      await signals.restart(leader);
    },
  },
  "stop-random": {
    weight: 2,
    async inject({ signals, prng, random: [victim] }) {
      signals.stop(victim);
      await sleep(drawStopMs(prng));
      signals.continue(victim);
    },
  },
  "stop-leader": {
    weight: 1,
    async inject({ signals, prng, leader }) {
      signals.stop(leader);
      await sleep(drawStopMs(prng));
      signals.continue(leader);
    },
  },
  /** The leader continues after another one has been elected, with requests that waited for it. */
  "stop-leader-until-replaced": {
    weight: 1,
    async inject({ signals, leader, progress }) {
      signals.stop(leader);
      await progress();
      signals.continue(leader);
    },
  },
  /** There is no majority until one of the two is back. */
  "stop-leader-and-kill-another": {
    weight: 1,
    async inject({ signals, prng, leader, followers: [follower], progress }) {
      signals.stop(leader);
      await signals.kill(follower);
      if (prng.below(2) === 0) {
        await sleep(drawStopMs(prng));
        signals.continue(leader);
        await progress();
        await signals.restart(follower);
      } else {
        await signals.restart(follower);
        await progress();
        signals.continue(leader);
      }
    },
  },
  /**
   * The leader appends writes that no other controller receives. After its restart it must truncate
   * them.
   */
  "stop-others-and-kill-leader": {
    weight: 1,
    async inject({ signals, prng, leader, followers, progress }) {
      for (const follower of followers) signals.stop(follower);
      await sleep(drawStopMs(prng));
      await signals.kill(leader);
      for (const follower of followers) signals.continue(follower);
      await progress();
      await signals.restart(leader);
    },
  },
} as const satisfies Record<string, Fault>;

/** Log-uniform distribution, so that short durations are more frequent than long ones. */
function drawStopMs(prng: Prng): number {
  return SHORTEST_STOP_MS * (LONGEST_STOP_MS / SHORTEST_STOP_MS) ** (prng.below(1000) / 1000);
}

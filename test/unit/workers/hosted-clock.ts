/**
 * A model of the clock and the timers of Cloudflare's hosted platform, in virtual time. The clock
 * never passes the earliest pending timer, a timer is pending until its callback has returned, and
 * a delay is truncated to whole milliseconds.
 */

import { setImmediate as turn } from "node:timers/promises";
import { onTestFinished, vi } from "vitest";
import type { TimerState } from "../../../workers/controller/platform/controller-timer.ts";

/** More timers than any test needs: the clock has stopped. */
const MAX_TIMERS = 1000;

interface Timer {
  readonly dueMs: number;
  readonly run: () => void;
}

export class HostedClock {
  /** The real time. A test adds the time that its work takes. */
  realMs = 1000;
  /** In the order in which they fire. */
  #timers: Timer[] = [];
  /** The calls of `blockConcurrencyWhile` that wait for the end of the running event. */
  readonly #blocked: (() => void)[] = [];
  readonly #waitsInTimer: boolean;

  /**
   * Replaces the global clock and timers until the test ends. With `waitsInTimer`, as in today's
   * workerd, code after `scheduler.wait` runs while its timer is still pending.
   */
  constructor({ waitsInTimer = true } = {}) {
    this.#waitsInTimer = waitsInTimer;
    vi.spyOn(Date, "now").mockImplementation(this.now);
    vi.stubGlobal("setTimeout", (run: () => void, delayMs: number) => this.#add(run, delayMs));
    vi.stubGlobal("clearTimeout", (timer: Timer) => this.#remove(timer));
    const wait = (delayMs: number) => new Promise<void>((resolve) => this.#add(resolve, delayMs));
    vi.stubGlobal("scheduler", { wait });
    onTestFinished(() => {
      vi.unstubAllGlobals();
      vi.restoreAllMocks();
    });
  }

  readonly now = (): number => Math.min(this.realMs, this.#timers[0]?.dueMs ?? this.realMs);

  /** The state of a Durable Object with this storage. */
  stateOf(storage: object): TimerState {
    const blockConcurrencyWhile = <T>(run: () => Promise<T>): Promise<T> => {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#blocked.push(resolve);
      return promise.then(run);
    };
    return { storage: storage as DurableObjectStorage, blockConcurrencyWhile };
  }

  get pendingCount(): number {
    return this.#timers.length;
  }

  /** Fires timers until none is left. Throws if they never end. */
  async run(): Promise<void> {
    for (let count = 0; count < MAX_TIMERS; count++) {
      await turn();
      while (this.#blocked.length > 0) {
        this.#blocked.shift()!();
        await turn();
      }
      const [timer] = this.#timers;
      if (timer === undefined) return;
      this.realMs = Math.max(this.realMs, timer.dueMs);
      timer.run();
      if (this.#waitsInTimer) await turn();
      this.#remove(timer);
    }
    throw new Error(`The clock stands at ${this.now()}`);
  }

  #add(run: () => void, delayMs: number): Timer {
    const timer = { dueMs: this.now() + Math.trunc(Math.max(delayMs, 0)), run };
    this.#timers = [...this.#timers, timer].sort((a, b) => a.dueMs - b.dueMs);
    return timer;
  }

  #remove(timer: Timer): void {
    this.#timers = this.#timers.filter((other) => other !== timer);
  }
}

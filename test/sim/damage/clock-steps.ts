/**
 * Sets the clocks of a minority of the voters to times that are far off, and corrects them later.
 */

import { type ControllerHost, RESTARTED_WITHIN_MS } from "../world/controller-host.ts";
import type { World } from "../world/world.ts";

const RETRY_MS = 100;
/**
 * Responses with the wrong time may still be on their way after a correction, until their calls
 * time out.
 */
const FORGOTTEN_WITHIN_MS = RESTARTED_WITHIN_MS + 2000;

export class ClockSteps {
  readonly #world: World;
  /** The step of each voter that counts as wrong; 0 shortly after the correction. */
  readonly #stepsMs = new Map<ControllerHost, number>();
  #latestMs = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** The latest time that a clock has shown so far, without the steps. */
  get latestRightTimeMs(): number {
    for (const host of this.#world.hosts) {
      this.#latestMs = Math.max(this.#latestMs, host.wallMs - (this.#stepsMs.get(host) ?? 0));
    }
    return this.#latestMs;
  }

  /** The controllers whose clocks count as wrong. */
  get steppedHosts(): ControllerHost[] {
    return [...this.#stepsMs.keys()];
  }

  /**
   * Sets a clock that still counts as right. A paused controller may later use the time before a
   * jump back.
   */
  jump(host: ControllerHost, byMs: number): void {
    this.#latestMs = this.latestRightTimeMs;
    host.setClock(byMs);
  }

  step(host: ControllerHost, byMs: number, forMs: number): void {
    const { hosts, plan, scheduler, coverage, damage, voterAdministrator } = this.#world;
    const wrong = [...this.steppedHosts, host];
    if (this.#stepsMs.has(host) || wrong.length * 2 >= hosts.length) return;
    if (plan.voterChanges !== undefined && !voterAdministrator.isMinority(wrong)) return;
    this.#stepsMs.set(host, byMs);
    host.setClock(byMs);
    coverage.count("fault clock-step");
    coverage.count(`damage: clock stepped ${byMs > 0 ? "forward" : "back"}`);
    const correct = (): void => {
      // A step forward would end the wait of a voter that has lost writes.
      if (damage.isCalm && !this.#world.isHealed) scheduler.after(RETRY_MS, correct);
      else this.#correct(host);
    };
    scheduler.after(forMs, correct);
  }

  end(): void {
    for (const host of this.#stepsMs.keys()) this.#correct(host);
  }

  #correct(host: ControllerHost): void {
    const byMs = this.#stepsMs.get(host) ?? 0;
    if (byMs === 0) return;
    this.#stepsMs.set(host, 0);
    const isReported = host.instance?.node.parts?.faults.has("clock-skewed") === true;
    this.#world.coverage.count(
      `damage: clock-step ${isReported ? "reported" : "corrected without a report"}`,
    );
    host.setClock(-byMs);
    this.#world.scheduler.after(FORGOTTEN_WITHIN_MS, () => this.#stepsMs.delete(host));
  }
}

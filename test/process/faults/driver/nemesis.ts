/** Chooses faults and their victims, and injects one fault at a time. */

import type { Prng } from "../../../../src/base/prng.ts";
import type { ControllerProcess } from "../../../harness/controller-process.ts";
import type { Fault, FaultContext } from "./faults.ts";
import type { Run } from "./run.ts";

const MAX_WRITES_IN_PROGRESS = 20;

type NamedFault = readonly [name: string, fault: Fault];

export class Nemesis {
  readonly #run: Run;
  readonly #faults: readonly NamedFault[];
  readonly #prng: Prng;
  #deck: NamedFault[];

  /**
   * The first round has each fault once, so that a short run has them all. Later rounds follow the
   * weights.
   */
  constructor(run: Run, faults: Readonly<Record<string, Fault>>) {
    this.#run = run;
    this.#faults = Object.entries(faults);
    this.#prng = run.newPrng();
    this.#deck = this.#shuffled(this.#faults);
  }

  /**
   * Injects the next fault and ends it. Resolves with its name when the clients make progress
   * again.
   */
  async injectFault(): Promise<string> {
    const { quorate, writes, findings } = this.#run;
    const [name, fault] = this.#deal();
    const context = await this.#context();
    const startMs = performance.now();
    const firstWrite = writes.next(1);
    writes.takeLongestPauseMs();
    try {
      await fault.inject(context);
      await this.progress();
    } catch (error) {
      throw new Error(`${name}: ${(error as Error).message}`, { cause: error });
    }
    const dead = quorate.controllers.find(({ pid }) => pid === null);
    if (dead !== undefined) throw new Error(`controller ${dead.id} ended without being killed`);
    findings.measure(`first write after ${name}`, (await firstWrite) - startMs);
    findings.measure(`longest pause of writes in ${name}`, writes.takeLongestPauseMs());
    return name;
  }

  progress(): Promise<void> {
    return this.#run.writes.require(1 + this.#prng.below(MAX_WRITES_IN_PROGRESS));
  }

  #deal(): NamedFault {
    if (this.#deck.length === 0) {
      const weighted = this.#faults.flatMap((named) => Array(named[1].weight).fill(named));
      this.#deck = this.#shuffled(weighted);
    }
    return this.#deck.pop() as NamedFault;
  }

  async #context(): Promise<FaultContext> {
    const { quorate, signals } = this.#run;
    const leader = await this.#run.leader();
    const two = (controllers: readonly ControllerProcess[]) =>
      this.#shuffled(controllers).slice(0, 2) as [ControllerProcess, ControllerProcess];
    return {
      signals,
      prng: this.#prng,
      leader,
      followers: two(quorate.controllers.filter((controller) => controller !== leader)),
      random: two(quorate.controllers),
      progress: () => this.progress(),
    };
  }

  #shuffled<T>(items: readonly T[]): T[] {
    const shuffled = [...items];
    this.#prng.shuffle(shuffled);
    return shuffled;
  }
}

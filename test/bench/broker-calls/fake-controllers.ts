/** Controllers that answer at once, for the tests of the benchmarks' order. */

import type { Arrivals, Caller, Controllers } from "./calls.ts";

export class FakeControllers implements Controllers {
  readonly waiting = new Set<Arrivals>();
  readonly #onRegistration: () => void;

  constructor(onRegistration: () => void = () => {}) {
    this.#onRegistration = onRegistration;
  }

  async connect(): Promise<Caller> {
    return {
      register: async () => this.#onRegistration(),
      unregister: async () => {},
      createTopic: async (name) => {
        for (const arrivals of this.waiting) arrivals.add(name);
      },
      deleteTopic: async () => {},
      close() {},
    };
  }

  async join(): Promise<void> {}

  async follow(_: number, arrivals: Arrivals): Promise<void> {
    this.waiting.add(arrivals);
    arrivals.onClose(() => this.waiting.delete(arrivals));
  }
}

/**
 * Carries requests from clients to gateways, and calls from there to controllers. They are late,
 * lost or repeated, and overtake each other. A message that is on its way still arrives after its
 * sender has given up or exited.
 */

import type { Prng } from "../../../../src/base/prng.ts";
import { pick } from "../../pick.ts";
import type { Coverage } from "../../tool/coverage.ts";
import type { Clock, Program } from "./clock.ts";

export interface Message {
  readonly from: Program;
  readonly to: Program;
  /** The method and the path of a request, or the Kafka API or the kind of a call. */
  readonly name: string;
  /** False if its sender relies on a single delivery, as for a POST without a key. */
  readonly isRepeatable: boolean;
}

/** What a fault does to a message, in place of chance. The sender gets an error in both cases. */
export type Fate = "reply-lost" | { readonly heldUntil: Promise<unknown> };

/** Messages between the two sides fail at once, or vanish. */
export interface Cut {
  readonly program: Program;
  readonly others: readonly Program[];
  readonly isSilent: boolean;
}

/** Longer than a session and than each timeout of an attempt, and shorter than a key lasts. */
export const MAX_LATE_MS = 12_000;

export class Network {
  readonly clock: Clock;
  readonly cuts = new Set<Cut>();
  readonly traps = new Set<(message: Message) => Fate | null>();
  /** The probability of each random fault of a message. */
  faultsPerMille = 0;
  readonly #prng: Prng;
  readonly #coverage: Coverage;
  readonly #hopMs: number;

  constructor(clock: Clock, prng: Prng, coverage: Coverage, hopMs: number) {
    this.clock = clock;
    this.#prng = prng;
    this.#coverage = coverage;
    this.#hopMs = hopMs;
  }

  /** Sends a message of the current program. `serve` runs at the receiver, once for each copy. */
  exchange<T>(sent: Omit<Message, "from">, serve: () => Promise<T>): Promise<T> {
    const { clock } = this;
    const from = clock.current;
    const { to } = sent;
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const lose = () => reject(new TypeError("Network connection lost."));
    const settle = clock.continuation();
    const fail = () => settle(this.#hopMs, lose);
    const serveCopy = (delayMs: number) => clock.after(to, delayMs, () => serve().catch(() => {}));
    const arrive = async () => {
      to.exitListeners.add(fail);
      const served = serve();
      await served.catch(() => {});
      to.exitListeners.delete(fail);
      if (this.#passes(to, from, fail)) settle(this.delayMs(from, to), () => resolve(served));
    };

    const fate = this.cutBetween(from, to) ? null : this.#fateOf({ ...sent, from });
    if (fate === "reply-lost") {
      clock.after(to, this.#hopMs, () => serve().then(fail, fail));
    } else if (fate !== null) {
      void fate.heldUntil.then(() => serveCopy(0));
      fail();
    } else if (this.#passes(from, to, fail)) {
      clock.after(to, this.delayMs(from, to), arrive);
      if (sent.isRepeatable && this.#strikes("repeated", from, to)) serveCopy(this.#lateMs());
    }
    return promise;
  }

  cutBetween(a: Program, b: Program): Cut | undefined {
    return [...this.cuts].find(
      ({ program, others }) =>
        (program === a && others.includes(b)) || (program === b && others.includes(a)),
    );
  }

  /** Draws the time that one message takes. */
  delayMs(from: Program, to: Program): number {
    return this.#strikes("late", from, to) ? this.#lateMs() : 1 + this.#prng.below(this.#hopMs);
  }

  #fateOf(message: Message): Fate | null {
    return [...this.traps].map((trap) => trap(message)).find((fate) => fate !== null) ?? null;
  }

  #passes(from: Program, to: Program, onError: () => void): boolean {
    const cut = this.cutBetween(from, to);
    if (cut === undefined && !this.#strikes("lost", from, to)) return true;
    if (!(cut?.isSilent ?? this.#prng.below(4) === 0)) onError();
    return false;
  }

  /** Spares the links between controllers, whose faults the other simulation covers. */
  #strikes(fault: string, from: Program, to: Program): boolean {
    const controllers = [from, to].filter(({ name }) => name.startsWith("controller")).length;
    if (controllers === 2 || this.#prng.below(1000) >= this.faultsPerMille) return false;
    this.#coverage.count(`${fault} ${controllers === 1 ? "call" : "request"}`);
    return true;
  }

  #lateMs(): number {
    return 1 + this.#prng.below(pick(this.#prng, [300, 3000, MAX_LATE_MS]));
  }
}

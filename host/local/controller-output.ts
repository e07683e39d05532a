// What the controllers of `quorate start` print. It follows the description of the quorum.

import { parseEvent } from "../output/log-event.ts";

/** Prints a line of the log. `receivedAt` is set for a line that is printed later than it has arrived. */
export type PrintEvent = (line: string, receivedAt?: Date) => void;

export class ControllerOutput {
  readonly #print: PrintEvent;
  readonly #rejected = Promise.withResolvers<string>();
  /** Null once lines are printed as they arrive. */
  #held: { readonly line: string; readonly receivedAt: Date }[] | null = [];
  /** Why the active controller has rejected the properties; null unless it has. */
  rejection: string | null = null;

  constructor(print: PrintEvent) {
    this.#print = print;
  }

  /** Resolves with `rejection`. */
  get rejected(): Promise<string> {
    return this.#rejected.promise;
  }

  add(line: string): void {
    if (line.startsWith('{"event":"configuration-rejected"')) {
      this.rejection = String(parseEvent(line)?.reason);
      this.#rejected.resolve(this.rejection);
    } else if (this.#held === null) this.#print(line);
    else this.#held.push({ line, receivedAt: new Date() });
  }

  /** Prints the lines so far, and further ones as they arrive. */
  release(): void {
    for (const { line, receivedAt } of this.#held ?? []) this.#print(line, receivedAt);
    this.#held = null;
  }
}

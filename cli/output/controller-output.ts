// What the controllers of `quorate start` print. It follows the description of the quorum.

import { parseEvent } from "./event-lines.ts";

export class ControllerOutput {
  readonly #print: (line: string) => void;
  readonly #rejected = Promise.withResolvers<string>();
  /** Null once lines are printed as they arrive. */
  #held: string[] | null = [];
  /** Why the active controller has rejected the properties; null unless it has. */
  rejection: string | null = null;

  constructor(print: (line: string) => void) {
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
    else this.#held.push(line);
  }

  /** Prints the lines so far, and further ones as they arrive. */
  release(): void {
    for (const line of this.#held ?? []) this.#print(line);
    this.#held = null;
  }
}

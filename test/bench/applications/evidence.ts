/** Keeps what is needed to explain a failure in `applications`, whose folders are deleted. */

import type { Recorder } from "../recorder.ts";
import type { Clients } from "./ordinary-cluster.ts";

interface Logged {
  readonly brokers: readonly { readonly nodeId: number; logText(): string }[];
  /** Missing if the controllers have not started. */
  readonly quorum?: { readonly lines: readonly object[] };
}

export class Evidence {
  readonly #timeline: string[] = [];
  #hasFailure = false;

  note(text: string): void {
    this.#timeline.push(`${new Date().toISOString()} ${text}`);
  }

  fail(text: string): void {
    this.note(`FAILED ${text}`);
    this.#hasFailure = true;
  }

  /** The same clients, whose errors and lost messages count as failures. */
  watch(clients: Clients): Clients {
    return {
      takeWaits: async () => {
        const felt = await clients.takeWaits();
        for (const failure of felt.failures) this.fail(failure);
        return felt;
      },
      countLost: async () => {
        const lost = await clients.countLost();
        if (lost > 0) this.fail(`${lost} acknowledged messages are lost`);
        return lost;
      },
    };
  }

  /** Does nothing unless something has failed. Each log's name begins with `prefix`. */
  keep(prefix: string, { brokers, quorum }: Logged, logs: Recorder["logs"]): void {
    if (!this.#hasFailure) return;
    logs.set(`${prefix}-timeline`, this.#timeline.join("\n"));
    for (const broker of brokers) logs.set(`${prefix}-broker-${broker.nodeId}`, broker.logText());
    const lines = quorum?.lines.map((line) => JSON.stringify(line)) ?? [];
    if (lines.length > 0) logs.set(`${prefix}-controllers`, lines.join("\n"));
  }
}

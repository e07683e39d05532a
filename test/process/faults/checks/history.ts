/**
 * The history of all operations on topics, with times on the clock of this process. Operations are
 * never removed.
 */

import type { TopicInput, TopicOperation, TopicOutput } from "../../../sim/linear/topic-model.ts";

/** The outcome of a call. */
export type Outcome =
  | { readonly kind: "answered"; readonly output: TopicOutput }
  /** The request was sent and its outcome is unknown. */
  | { readonly kind: "unknown"; readonly reason: string }
  /** The connection was refused. */
  | { readonly kind: "not-sent" }
  /** A response that the documentation does not allow. The outcome of the call is unknown too. */
  | { readonly kind: "unexpected"; readonly reason: string };

export interface Call {
  readonly client: number;
  readonly transport: "kafka" | "http" | "listing";
  /** The controller that was called, or whose gateway was. */
  readonly controllerId: number;
  readonly input: TopicInput;
  readonly invokedAt: number;
  readonly returnedAt: number;
}

/** An operation with details for readers of the history, which the checkers ignore. */
interface RecordedOperation extends TopicOperation, Call {
  /** Why the outcome is unknown. */
  readonly reason?: string;
}

export function isAcknowledgedWrite(outcome: Outcome): boolean {
  return (
    outcome.kind === "answered" && ["created", "deleted", "grown"].includes(outcome.output.kind)
  );
}

export class History {
  readonly #byName = new Map<string, RecordedOperation[]>();

  names(): readonly string[] {
    return [...this.#byName.keys()];
  }

  of(name: string): readonly RecordedOperation[] {
    return this.#byName.get(name) ?? [];
  }

  /** In the order of their starts. */
  all(): RecordedOperation[] {
    return [...this.#byName.values()].flat().sort((a, b) => a.invokedAt - b.invokedAt);
  }

  /**
   * Ignores a request that was not sent and a read without a response: they have no effect and no
   * information.
   */
  record(call: Call, outcome: Outcome): void {
    if (outcome.kind === "answered") {
      this.#add({ ...call, output: outcome.output });
    } else if (outcome.kind !== "not-sent" && call.input.kind !== "describe") {
      const { reason } = outcome;
      this.#add({ ...call, output: null, returnedAt: Number.POSITIVE_INFINITY, reason });
    }
  }

  #add(operation: RecordedOperation): void {
    const { name } = operation.input;
    const operations = this.#byName.get(name);
    if (operations === undefined) this.#byName.set(name, [operation]);
    else operations.push(operation);
  }
}

/** The history of all operations, with times on the clock of this process. Operations are never removed. */

import type { TopicInput, TopicOperation, TopicOutput } from "../../sim/linear/topic-model.ts";
import { Acknowledgements } from "./acknowledgements.ts";

/** The offset and epoch in a response. */
export interface OffsetAndEpoch {
  readonly offset: number;
  readonly epoch: number;
}

/** The outcome of a call. */
export type Outcome =
  | {
      readonly kind: "answered";
      readonly output: TopicOutput;
      readonly offsetAndEpoch: OffsetAndEpoch | null;
    }
  /** The request was sent and its outcome is unknown. */
  | { readonly kind: "unknown"; readonly reason: string }
  /** The connection was refused. */
  | { readonly kind: "not-sent" }
  /** A response that the documentation does not allow. The outcome of the call is unknown too. */
  | { readonly kind: "unexpected"; readonly reason: string };

export type Transport = "kafka" | "http" | "listing";

/** An operation with details for readers of the history, which the checkers ignore. */
export interface RecordedOperation extends TopicOperation {
  readonly transport: Transport;
  /** The controller that was called, or whose gateway was. */
  readonly controllerId: number;
  readonly offsetAndEpoch: OffsetAndEpoch | null;
  /** Why the outcome is unknown. */
  readonly reason?: string;
}

export interface Call {
  readonly client: number;
  readonly transport: Transport;
  readonly controllerId: number;
  readonly input: TopicInput;
}

export function isAcknowledgedWrite(output: TopicOutput | null): boolean {
  return output?.kind === "created" || output?.kind === "deleted" || output?.kind === "grown";
}

export class History {
  readonly #byName = new Map<string, RecordedOperation[]>();
  readonly #counts = new Map<string, number>();
  readonly #unexpected: string[] = [];
  readonly acknowledgements = new Acknowledgements();
  #operations = 0;

  /** Number of operations by `<kind>: <outcome>`. */
  get counts(): ReadonlyMap<string, number> {
    return this.#counts;
  }

  get acknowledgedWrites(): number {
    return this.acknowledgements.count;
  }

  /** Number of operations without those of the topic listings. */
  get operations(): number {
    return this.#operations;
  }

  /** Responses that the documentation does not allow. */
  get unexpected(): readonly string[] {
    return this.#unexpected;
  }

  names(): readonly string[] {
    return [...this.#byName.keys()];
  }

  of(name: string): readonly RecordedOperation[] {
    return this.#byName.get(name) ?? [];
  }

  all(): RecordedOperation[] {
    return [...this.#byName.values()].flat();
  }

  /** Performs a call and records it with its start and end time. */
  async perform(call: Call, send: () => Promise<Outcome>): Promise<Outcome> {
    const invokedAt = performance.now();
    const outcome = await send();
    this.record(call, outcome, invokedAt, performance.now());
    return outcome;
  }

  record(call: Call, outcome: Outcome, invokedAt: number, endedAt: number): void {
    this.#count(call.input, outcome);
    if (outcome.kind === "not-sent") return;
    this.#operations += 1;
    if (outcome.kind === "unexpected") {
      const { transport, controllerId, input } = call;
      const asked = `${JSON.stringify(input)} over ${transport} to ${controllerId}`;
      this.#unexpected.push(`${asked} got the response ${outcome.reason}`);
    }
    if (outcome.kind === "answered") {
      const { output, offsetAndEpoch } = outcome;
      this.#add({ ...call, output, offsetAndEpoch, invokedAt, returnedAt: endedAt });
      if (isAcknowledgedWrite(output)) this.acknowledgements.add(invokedAt, endedAt);
    } else if (call.input.kind !== "describe") {
      // A read without a response has no effect and no information.
      const returnedAt = Number.POSITIVE_INFINITY;
      const { reason } = outcome;
      this.#add({ ...call, output: null, offsetAndEpoch: null, invokedAt, returnedAt, reason });
    }
  }

  /** Records the result of a topic listing for one name. */
  observe(operation: RecordedOperation): void {
    this.#add(operation);
  }

  #add(operation: RecordedOperation): void {
    const { name } = operation.input;
    const operations = this.#byName.get(name);
    if (operations === undefined) this.#byName.set(name, [operation]);
    else operations.push(operation);
  }

  #count(input: TopicInput, outcome: Outcome): void {
    const key = `${input.kind}: ${outcomeName(outcome)}`;
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }
}

function outcomeName(outcome: Outcome): string {
  if (outcome.kind !== "answered") return outcome.kind;
  const { output } = outcome;
  return output.kind === "refused" ? output.error : output.kind;
}

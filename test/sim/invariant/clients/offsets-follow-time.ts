/**
 * Offsets in responses agree with real time: a later request never returns a lower offset than an
 * earlier response.
 */

import { checkOffsets, type OffsetOperation } from "../../linear/offsets.ts";
import { type Acknowledgement, type Invariant, InvariantBroken } from "../../world/observation.ts";

const WRITES: readonly string[] = ["created", "deleted", "grown"];

export class OffsetsFollowTime implements Invariant {
  readonly name = "offsets-follow-time";
  readonly #operations: OffsetOperation[] = [];

  onAcknowledged({ operation, offset }: Acknowledgement): void {
    const { client, input, output, invokedAt, returnedAt } = operation;
    if (offset === null || output === null) return;
    const isWrite = WRITES.includes(output.kind);
    const label = `${input.kind} of ${input.name}`;
    this.#operations.push({ client, invokedAt, returnedAt, offset, isWrite, label });
  }

  onEnd(): void {
    const [violation] = checkOffsets(this.#operations);
    if (violation !== undefined) throw new InvariantBroken(this.name, violation);
  }
}

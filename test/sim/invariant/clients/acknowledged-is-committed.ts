/**
 * A write is acknowledged only after it is committed, and its records are at the offset that the
 * response names.
 */

import type { MetadataRecord } from "../../../../src/protocol/metadata-record.ts";
import type { TopicOperation } from "../../linear/topic-model.ts";
import { CommittedHistory } from "../../world/committed-history.ts";
import {
  type Acknowledgement,
  type CommittedEntry,
  type FinalWorld,
  type Invariant,
  InvariantBroken,
} from "../../world/observation.ts";

export class AcknowledgedIsCommitted implements Invariant {
  readonly name = "acknowledged-is-committed";
  readonly #committedHistory = new CommittedHistory();
  readonly #topicNames = new Map<string, string>();
  /** Changes found in the log, each without and with the last offset of its batch. */
  readonly #done = new Set<string>();

  onCommitted(entry: CommittedEntry): void {
    this.#committedHistory.add(entry);
    for (const record of entry.records) {
      const change = this.#changeIn(record);
      if (change !== null) this.#done.add(change).add(`${change} at ${entry.lastOffset}`);
    }
  }

  onAcknowledged({ operation, offset }: Acknowledgement, committedEndOffset: number): void {
    const { kind, name } = operation.input;
    const what = `${kind} of ${name}`;
    if (offset !== null && offset >= committedEndOffset) {
      this.#fail(`${what} is answered at offset ${offset}, committed up to ${committedEndOffset}`);
    }
    const change = acknowledgedChange(operation);
    if (change === null) return;
    const expected = offset === null ? change : `${change} at ${offset}`;
    if (!this.#done.has(expected))
      this.#fail(`${what} is acknowledged but not in the log: ${expected}`);
  }

  onEnd({ replicas }: FinalWorld): void {
    for (const { id, highWatermark } of replicas) {
      if (highWatermark < this.#committedHistory.endOffset) {
        this.#fail(
          `${id} has lost offset ${highWatermark} of ${this.#committedHistory.endOffset} committed offsets`,
        );
      }
    }
  }

  #changeIn({ type, data }: MetadataRecord): string | null {
    switch (type) {
      case "topic":
        this.#topicNames.set(data.topicId, data.name);
        return `${data.name} created as ${data.topicId}`;
      case "removeTopic":
        return `${data.topicId} removed`;
      case "partition":
        return `${this.#topicNames.get(data.topicId)} grown to ${data.partitionId + 1}`;
      default:
        return null;
    }
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}

/** Null when the response does not name a change. */
function acknowledgedChange({ input, output }: TopicOperation): string | null {
  if (output?.kind === "created") return `${input.name} created as ${output.topicId}`;
  if (output?.kind === "deleted" && output.topicId !== null) return `${output.topicId} removed`;
  if (output?.kind === "grown" && input.kind === "grow")
    return `${input.name} grown to ${input.count}`;
  return null;
}

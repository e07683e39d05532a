/**
 * Every topic in the log was requested, with this number of partitions, and no attempt was applied
 * twice.
 */

import { type CommittedEntry, type Invariant, InvariantBroken } from "../../world/observation.ts";

/** The topic config that carries the serial number of the attempt that created it. */
export const SERIAL_CONFIG = "retention.ms";

export class TopicsAsRequested implements Invariant {
  readonly name = "topics-as-requested";
  readonly #partitions = new Map<string, number>();
  readonly #applied = new Set<string>();

  onAttempt(serial: number, partitions: number): void {
    this.#partitions.set(String(serial), partitions);
  }

  onCommitted({ baseOffset, records }: CommittedEntry): void {
    const serials = new Map<string, string>();
    for (const record of records) {
      if (record.type !== "config" || record.data.name !== SERIAL_CONFIG) continue;
      serials.set(record.data.resourceName, record.data.value ?? "");
    }
    for (const record of records) {
      if (record.type !== "topic") continue;
      const { name, topicId } = record.data;
      const serial = serials.get(name) ?? "";
      const requested = this.#partitions.get(serial);
      if (requested === undefined) this.#fail(`topic ${name} at ${baseOffset} was not requested`);
      if (this.#applied.has(serial)) this.#fail(`attempt ${serial} has created ${name} twice`);
      this.#applied.add(serial);
      const made = records.filter(
        ({ type, data }) =>
          type === "partition" && (data as { topicId: string }).topicId === topicId,
      );
      if (made.length !== requested) {
        this.#fail(
          `attempt ${serial} requested ${requested} partitions of ${name} and got ${made.length}`,
        );
      }
    }
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}

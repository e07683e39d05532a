/** Two logs with the same offset and epoch at some batch are equal up to it (Raft). */

import {
  type Entry,
  type Invariant,
  InvariantBroken,
  type LogOfEntries,
  type ReplicaView,
} from "../../world/observation.ts";

interface Known extends Entry {
  readonly epochBefore: number;
}

export class LogMatching implements Invariant {
  readonly name = "log-matching";
  readonly #entries = new Map<number, Known>();
  readonly #instances = new Map<number, number>();

  /** Appended batches are compared with the known ones before they are on disk. */
  onReplica(view: ReplicaView): void {
    for (const entry of appendedIn(view)) this.#compare(view.id, entry);
  }

  onReleased(view: ReplicaView): void {
    const { id, instance, log } = view;
    if (this.#instances.get(id) !== instance) {
      this.#instances.set(id, instance);
      this.#compareAll(id, log);
    }
    for (const entry of appendedIn(view)) this.#learn(id, entry);
  }

  /** An instance starts with the log of the previous one, released or not. */
  #compareAll(id: number, log: LogOfEntries): void {
    let epochBefore = 0;
    for (let offset = 0; offset < log.endOffset;) {
      const entry = log.entryAt(offset);
      if (entry === null) return;
      this.#learn(id, { ...entry, epochBefore });
      epochBefore = entry.epoch;
      offset = entry.lastOffset + 1;
    }
  }

  #learn(id: number, entry: Known): void {
    this.#compare(id, entry);
    this.#entries.set(keyOf(entry), entry);
  }

  #compare(id: number, entry: Known): void {
    const known = this.#entries.get(keyOf(entry));
    if (known === undefined) return;
    const isSame =
      known.checksum === entry.checksum &&
      known.lastOffset === entry.lastOffset &&
      known.epochBefore === entry.epochBefore;
    if (isSame) return;
    const at = `offset ${entry.baseOffset} of epoch ${entry.epoch}`;
    throw new InvariantBroken(
      this.name,
      `the batch at ${at} of ${id} differs from that of another controller`,
    );
  }
}

function keyOf({ epoch, baseOffset }: Entry): number {
  return epoch * 2 ** 32 + baseOffset;
}

/** The batches that a transaction has appended and not truncated again. */
function appendedIn({ log, changes }: ReplicaView): Known[] {
  const entries: Known[] = [];
  for (const change of changes) {
    if (change.kind !== "appended") continue;
    const entry = log.entryAt(change.batch.baseOffset);
    if (entry === null || entry.epoch !== change.batch.leaderEpoch) continue;
    entries.push({ ...entry, epochBefore: log.entryBefore(entry.baseOffset)?.epoch ?? 0 });
  }
  return entries;
}

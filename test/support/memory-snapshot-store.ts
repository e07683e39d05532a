/** The snapshot store in memory. */

import type {
  Snapshot,
  SnapshotStore,
  StoredBatch,
} from "../../src/raft/storage/snapshot-store.ts";

/** Never changed in place, so that an earlier value can be restored. */
export interface SnapshotRows {
  readonly entries: readonly Snapshot[];
  readonly batches: readonly (StoredBatch & { readonly key: number })[];
}

export const NO_SNAPSHOT_ROWS: SnapshotRows = { entries: [], batches: [] };

export class MemorySnapshotStore implements SnapshotStore {
  readonly #cell: { rows: SnapshotRows };

  constructor(cell = { rows: NO_SNAPSHOT_ROWS }) {
    this.#cell = cell;
  }

  entries(): Snapshot[] {
    return [...this.#cell.rows.entries];
  }

  putEntry(snapshot: Snapshot): void {
    this.deleteEntry(snapshot.key);
    this.#set({ entries: [...this.entries(), snapshot] });
  }

  deleteEntry(key: number): void {
    this.#set({ entries: this.entries().filter((entry) => entry.key !== key) });
  }

  keysWithBatches(): number[] {
    return [...new Set(this.#cell.rows.batches.map(({ key }) => key))];
  }

  putBatch(key: number, { position, bytes }: StoredBatch): void {
    this.#set({ batches: [...this.#cell.rows.batches, { key, position, bytes: bytes.slice() }] });
  }

  batchAt(key: number, position: number): StoredBatch | null {
    return (
      this.#cell.rows.batches.findLast(
        (batch) => batch.key === key && batch.position <= position,
      ) ?? null
    );
  }

  deleteBatch(key: number): number {
    const { batches } = this.#cell.rows;
    const deleted = batches.find((batch) => batch.key === key);
    this.#set({ batches: batches.filter((batch) => batch !== deleted) });
    return deleted?.bytes.length ?? 0;
  }

  #set(change: Partial<SnapshotRows>): void {
    this.#cell.rows = { ...this.#cell.rows, ...change };
  }
}

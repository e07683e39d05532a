/**
 * A page of partitions while `PartitionWriter` applies a batch to it. The changes collect in
 * memory, and `closing` writes them. Usually it just appends the changed partitions. It rewrites
 * the whole page only if replicas, directories or the topic itself have changed.
 */

import type { Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { PartitionMark, PartitionState } from "../model/metadata-view.ts";
import { brokersOf, hasFormerReplica, hasMark, markBit, marksOf } from "../model/partition-mark.ts";
import type { IndexEdits } from "../table/index-edits.ts";
import type { PageEdits } from "../table/page-edits.ts";
import type { PagedTopic, StoredPage } from "../table/rows/partition-page.ts";
import { type PageAt, PageIndexes } from "../table/rows/row-key.ts";

export class OpenPage implements PageAt {
  readonly topicId: Uuid;
  readonly page: number;
  /** The page before the batch; null if the batch creates it. */
  readonly stored: StoredPage | null;
  /** The topic's name and partition count. Null except on the first page. */
  topic: PagedTopic | null;
  /** The new states of the changed partitions, by their position in the page. */
  readonly #changed = new Map<number, PartitionState>();
  /** The stored states of the changed partitions. */
  readonly #replaced: PartitionState[] = [];
  #hasNewAssignment = false;

  constructor({ topicId, page }: PageAt, stored: StoredPage | null) {
    this.topicId = topicId;
    this.page = page;
    this.stored = stored;
    this.topic = stored?.topic ?? null;
  }

  get(position: number): PartitionState | null {
    return this.#changed.get(position) ?? this.stored?.partition(position) ?? null;
  }

  /**
   * Changes a partition. `before` is what `get` returned. Replicas and directories are compared by
   * identity, so `after` should reuse those arrays if they have not changed.
   */
  set(position: number, before: PartitionState | null, after: PartitionState): void {
    if (before !== null && !this.#changed.has(position)) this.#replaced.push(before);
    this.#changed.set(position, after);
    // The index by broker also covers former replicas in the ELR, and only a rewrite updates it.
    this.#hasNewAssignment ||=
      before?.replicas !== after.replicas ||
      before.directories !== after.directories ||
      hasFormerReplica(before) ||
      hasFormerReplica(after);
  }

  /** Writes the page, and updates its entries in the indexes. */
  closing(pages: PageEdits, indexes: IndexEdits): Steps<void> {
    this.#updateMarks(indexes);
    return this.#hasNewAssignment || this.topic !== this.stored?.topic
      ? this.#rewriting(pages, indexes)
      : pages.changing(this, this.#changed);
  }

  /**
   * Updates the index by mark, which lists a page as long as any of its partitions has the mark.
   */
  #updateMarks(indexes: IndexEdits): void {
    const { topicId, page } = this;
    const before = marksOf(this.#replaced);
    const after = marksOf([...this.#changed.values()]);
    for (const mark of before.concat(after)) {
      const isRemoved = !after.includes(mark);
      if ((isRemoved || !before.includes(mark)) && !this.#hasUnchangedWith(mark))
        indexes.change(PageIndexes.ofMark(mark), { topicId, page, isRemoved });
    }
  }

  #hasUnchangedWith(mark: PartitionMark): boolean {
    return (this.stored?.candidates(markBit(mark)) ?? []).some((position) => {
      const other = this.#changed.has(position) ? null : this.get(position);
      return other !== null && hasMark(mark, other);
    });
  }

  #rewriting(pages: PageEdits, indexes: IndexEdits): Steps<void> {
    const { topicId, page, topic, stored } = this;
    const partitions = stored?.partitions ?? [];
    const former = brokersOf(partitions);
    for (const [position, partition] of this.#changed) {
      while (partitions.length < position) partitions.push(null);
      partitions[position] = partition;
    }
    const added = { topicId, page, isRemoved: false };
    for (const broker of brokersOf(partitions)) {
      if (!former.delete(broker)) indexes.change(PageIndexes.ofBroker(broker), added);
    }
    for (const broker of former)
      indexes.change(PageIndexes.ofBroker(broker), { topicId, page, isRemoved: true });
    return pages.setting(this, { topic, partitions }, stored !== null);
  }
}

/**
 * Applies the records of topics and partitions: pages, names, and the index from brokers to pages. Each page is decoded
 * once for a batch, and the index is updated at the end of the batch.
 */

import { AssertionError, present } from "../../base/assert.ts";
import { countSteps, type Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import type { MetadataRecord } from "../../protocol/metadata-record.ts";
import type { PartitionChangeRecord, PartitionRecord } from "../../protocol/records/topics.ts";
import { ConfigResource, type PartitionState, type TopicState } from "../model/metadata-view.ts";
import { canCollide } from "../model/topic-name.ts";
import { CountChanges } from "../table/cluster-counts.ts";
import { IndexEdits } from "../table/index-edits.ts";
import { PageEdits } from "../table/page-edits.ts";
import { brokersOf, hasFormerReplica, hasMark, marksOf } from "../table/partition-mark.ts";
import type { RowEdits } from "../table/row-edits.ts";
import { brokerRow } from "../table/rows/broker-row.ts";
import { firstPagesRow, topicIdsIn } from "../table/rows/first-pages.ts";
import {
  PARTITIONS_PER_PAGE,
  type PagedTopic,
  type PartitionPage,
  pageOf,
} from "../table/rows/partition-page.ts";
import {
  KeyRanges,
  type PageAt,
  PageIndexes,
  pageOfIndexKey,
  type RowKey,
  RowKeys,
} from "../table/rows/row-key.ts";
import { configRow, topicNameRow } from "../table/rows/small-rows.ts";
import { topicRow } from "../table/rows/topic-row.ts";
import { directoriesOf, partitionAfter } from "./partition-after.ts";

interface OpenPage {
  readonly topicId: Uuid;
  readonly page: number;
  /** False for a page that this batch creates. */
  readonly exists: boolean;
  /** Only the first page has it. */
  topic: PagedTopic | null;
  /** The partitions before the batch. */
  readonly before: PartitionPage["partitions"];
  readonly content: (PartitionState | null)[];
  brokersChanged: boolean;
}

/** A topic of this batch, which counts its partitions as they are added. */
interface NewTopic extends TopicState {
  partitionCount: number;
}

/** Most batches have fewer records, and change one page at most. */
const MIN_PREFETCHED = 3;

/** Partitions whose ELR one step clears. */
const CLEARED_PER_STEP = 4;

const NO_BROKERS: ReadonlySet<number> = new Set();

export class PartitionWriter {
  readonly #edits: RowEdits;
  readonly #indexes: IndexEdits;
  readonly #pages: PageEdits;
  /** By `idOf`. */
  readonly #open = new Map<string, OpenPage>();
  /** The page of the previous record: records are ordered by topic. */
  #latest: OpenPage | null = null;
  /**
   * The topics that this batch adds. The same objects are on their pages and in the edits; none of their pages is stored
   * yet.
   */
  readonly #newTopics = new Map<Uuid, NewTopic>();
  /** New partitions of existing topics, whose partition counts are not updated yet. */
  readonly #addedPartitions = new Map<Uuid, number>();
  /** The changes of the cluster counts by this batch. */
  readonly counts = new CountChanges();
  readonly #brokerOf = (brokerId: number) => this.#edits.get(RowKeys.broker(brokerId), brokerRow);

  constructor(edits: RowEdits) {
    this.#edits = edits;
    this.#indexes = new IndexEdits(edits);
    this.#pages = new PageEdits(edits);
  }

  /** Reads the pages that these records change. */
  prefetch(records: readonly MetadataRecord[]): void {
    if (records.length < MIN_PREFETCHED) return;
    const pages: PageAt[] = [];
    let last: PageAt = { topicId: "", page: 0 };
    for (const { type, data } of records) {
      if (type !== "partitionChange" && type !== "removeTopic") continue;
      const page = type === "removeTopic" ? 0 : pageOf(data.partitionId);
      if (last.page === page && last.topicId === data.topicId) continue;
      last = { topicId: data.topicId, page };
      pages.push(last);
    }
    if (pages.length > 1) this.#pages.prefetch(pages);
  }

  addTopic(topicId: Uuid, name: string): void {
    // The decision has checked the name against the same state. Checking it in the table again would take two reads,
    // which would double the work of a follower for a new topic.
    const byName = RowKeys.topicByName(name);
    if (
      this.#edits.has(byName) ||
      this.#open.has(idOf(topicId, 0)) ||
      this.#pages.has(topicId, 0)
    ) {
      throw new AssertionError(`Cannot add topic ${name}: it exists`);
    }
    if (canCollide(name)) this.#edits.set(RowKeys.topicForm(name), topicNameRow, name);
    const topic: NewTopic = { topicId, name, partitionCount: 0 };
    this.#edits.set(byName, topicRow, topic);
    this.#newTopics.set(topicId, topic);
    this.#page(topicId, 0).topic = topic;
    this.counts.addTopic();
  }

  /** Removes a topic with its configs. A step removes one page, one config or one row of an index. */
  *removingTopic(topicId: Uuid): Steps<void> {
    const { name } = present(this.#topic(topicId), `Cannot remove topic ${topicId}: unknown`);
    yield* this.flushing();
    this.counts.removeTopic();
    for (const page of this.#pages.pagesOf(topicId)) {
      const content = this.#pages.get(topicId, page)?.partitions ?? [];
      this.counts.removePartitions(content);
      const brokers = brokersOf(content);
      for (const broker of brokers)
        this.#indexes.remove(PageIndexes.ofBroker(broker), { topicId, page });
      for (const mark of marksOf(content)) {
        this.#indexes.remove(PageIndexes.ofMark(mark), { topicId, page });
      }
      this.#pages.remove({ topicId, page });
      yield* countSteps(1 + brokers.size);
    }
    for (const key of this.#edits.keys(KeyRanges.configs(ConfigResource.TOPIC, name))) {
      this.#edits.remove(key, configRow);
      this.#edits.set(RowKeys.uncleanTopic(name), topicNameRow, null);
      yield;
    }
    if (canCollide(name)) this.#edits.set(RowKeys.topicForm(name), topicNameRow, null);
    this.#edits.remove(RowKeys.topicByName(name), topicRow);
  }

  /** Adds or replaces a partition: a PartitionRecord contains all of its fields. Only a snapshot has a history. */
  putPartition(record: PartitionRecord & Pick<PartitionState, "history">): void {
    const { topicId, partitionId } = record;
    const newTopic = this.#newTopics.get(topicId);
    const known = newTopic !== undefined || this.#topic(topicId) !== null;
    if (!known || partitionId < 0)
      throw new AssertionError(`Cannot add partition ${topicId}-${partitionId}: no topic`);
    const open = this.#page(topicId, pageOf(partitionId));
    const position = partitionId % PARTITIONS_PER_PAGE;
    while (open.content.length <= position) open.content.push(null);
    const before = open.content[position] ?? null;
    if (before === null) this.#countPartition(topicId, newTopic);
    const partition = {
      replicas: record.replicas,
      directories: directoriesOf(record.replicas, record.directories),
      isr: record.isr,
      elr: record.eligibleLeaderReplicas ?? [],
      lastKnownElr: record.lastKnownElr ?? [],
      removingReplicas: record.removingReplicas,
      addingReplicas: record.addingReplicas,
      leader: record.leader,
      leaderRecoveryState: record.leaderRecoveryState,
      leaderEpoch: record.leaderEpoch,
      partitionEpoch: record.partitionEpoch,
      history: record.history,
    };
    open.content[position] = partition;
    this.counts.changePartition(before, partition, record);
    open.brokersChanged = true;
  }

  changePartition(record: PartitionChangeRecord): void {
    const { topicId, partitionId } = record;
    const open = this.#page(topicId, pageOf(partitionId));
    const position = partitionId % PARTITIONS_PER_PAGE;
    const partition = open.content[position] ?? null;
    if (partition === null)
      throw new AssertionError(`Cannot change ${topicId}-${partitionId}: unknown`);
    const changed = partitionAfter(partition, record, this.#brokerOf);
    open.content[position] = changed;
    this.counts.changePartition(partition, changed, record);
    if (record.replicas !== null || hasFormerReplica(partition) || hasFormerReplica(changed)) {
      open.brokersChanged = true;
    }
  }

  /** Clears the ELRs of a topic, or those of all topics when `topicName` is empty (KIP-966). */
  *clearingElr(topicName: string): Steps<void> {
    yield* this.flushing();
    for (const { topicId, page } of yield* this.#pagesWithElr(topicName)) {
      const open = this.#page(topicId, page);
      for (const [position, partition] of open.content.entries()) {
        if (partition === null || !hasMark("elr", partition)) continue;
        const partitionEpoch = partition.partitionEpoch + 1;
        open.content[position] = { ...partition, elr: [], lastKnownElr: [], partitionEpoch };
        open.brokersChanged ||= hasFormerReplica(partition);
      }
      yield* countSteps(open.content.length / CLEARED_PER_STEP);
    }
  }

  *#pagesWithElr(topicName: string): Steps<PageAt[]> {
    const index = PageIndexes.ofMark("elr");
    const pagesIn = (key: RowKey): PageAt[] => {
      const at = pageOfIndexKey(key);
      if (at.page > 0) return [at];
      const list = this.#edits.get(key, firstPagesRow);
      return list === null ? [] : topicIdsIn(list, key).map((topicId) => ({ topicId, page: 0 }));
    };
    if (topicName === "") {
      return (yield* this.#edits.searchingKeys(KeyRanges.pageIndex(index))).flatMap(pagesIn);
    }
    const topic = this.#edits.get(RowKeys.topicByName(topicName), topicRow);
    const { topicId } = present(topic, `Cannot clear the ELR of topic ${topicName}: unknown`);
    const further = this.#edits.keys(KeyRanges.pageIndex(`${index}/${topicId}`));
    const pages = [RowKeys.firstPages(index, topicId), ...further].flatMap(pagesIn);
    return pages.filter((at) => at.topicId === topicId);
  }

  /** Moves the open pages, the index changes and the partition counts to the edits. */
  *flushing(): Steps<void> {
    if (this.#addedPartitions.size > 0) yield* this.#countingAdded();
    for (const open of this.#open.values()) {
      yield;
      const { topic, before, content } = open;
      this.#pages.set(open, { topic, partitions: content }, open.exists);
      this.#indexes.changeMarks(open, marksOf(before), marksOf(content));
      if (open.brokersChanged) this.#updateBrokers(open);
    }
    if (this.#indexes.hasPendingMarks) yield* this.#indexes.flushing();
    this.#open.clear();
    this.#newTopics.clear();
    this.#latest = null;
  }

  #updateBrokers(open: OpenPage): void {
    const before = open.before.length === 0 ? NO_BROKERS : brokersOf(open.before);
    const after = brokersOf(open.content);
    for (const broker of before) {
      if (!after.has(broker)) this.#indexes.remove(PageIndexes.ofBroker(broker), open);
    }
    for (const broker of after) {
      if (!before.has(broker)) this.#indexes.add(PageIndexes.ofBroker(broker), open);
    }
  }

  /** Updates the partition counts of existing topics. */
  *#countingAdded(): Steps<void> {
    for (const [topicId, count] of this.#addedPartitions) {
      yield;
      const first = this.#page(topicId, 0);
      const { name, partitionCount } = present(
        first.topic,
        `Cannot count the partitions of ${topicId}`,
      );
      const topic = { topicId, name, partitionCount: partitionCount + count };
      first.topic = topic;
      this.#edits.set(RowKeys.topicByName(name), topicRow, topic);
    }
    this.#addedPartitions.clear();
  }

  #countPartition(topicId: Uuid, newTopic: NewTopic | undefined): void {
    if (newTopic !== undefined) newTopic.partitionCount += 1;
    else this.#addedPartitions.set(topicId, (this.#addedPartitions.get(topicId) ?? 0) + 1);
  }

  #topic(topicId: Uuid): PagedTopic | null {
    const first: Pick<PartitionPage, "topic"> | null =
      this.#open.get(idOf(topicId, 0)) ?? this.#pages.get(topicId, 0);
    return first === null ? null : first.topic;
  }

  #page(topicId: Uuid, page: number): OpenPage {
    const latest = this.#latest;
    if (latest !== null && latest.topicId === topicId && latest.page === page) return latest;
    const id = idOf(topicId, page);
    let open = this.#open.get(id);
    if (open === undefined) {
      const isNewTopic = this.#newTopics.has(topicId);
      const stored = isNewTopic ? null : this.#pages.get(topicId, page);
      open = {
        topicId,
        page,
        exists: stored !== null,
        topic: stored === null ? null : stored.topic,
        before: stored === null ? [] : stored.partitions,
        content: stored === null ? [] : [...stored.partitions],
        brokersChanged: false,
      };
      this.#open.set(id, open);
    }
    this.#latest = open;
    return open;
  }
}

/** Most pages are first pages, whose id needs no new string. */
function idOf(topicId: Uuid, page: number): string {
  return page === 0 ? topicId : `${topicId}/${page}`;
}

/**
 * Limits the rows that one CreateTopics, CreatePartitions or DeleteTopics writes. All other changes and the linearizable reads wait
 * while they are applied, and that cannot be refused once the records are in the log. The unit, an entry, is the deletion of one partition.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { PARTITIONS_PER_PAGE } from "../table/rows/partition-page.ts";

/** For one request, and for one topic, because a request has to be able to delete it. */
const MAX_ENTRIES = 200_000;

/** The limits of a principal without ALTER on the cluster. Topics that were created apart share no rows, so their number counts too. */
const RESTRICTED = { entries: 20_000, existingTopics: 500, replicasOfTopic: 150_000 };

const MIN_TOPIC_WEIGHT = 10;
const INDEX_ENTRY_WEIGHT = 4;
const REWRITTEN_PARTITION_WEIGHT = 4;
const CONFIG_WEIGHT = 10;

/** Kafka's Java client repeats the request for these topics. */
export const REQUEST_IS_FULL = new Refusal(
  ErrorCode.THROTTLING_QUOTA_EXCEEDED,
  "The request changes too much at once. Repeat it for this topic.",
);
const TOO_MANY_PARTITIONS = new Refusal(
  ErrorCode.POLICY_VIOLATION,
  `A topic can have ${MAX_ENTRIES} partitions, and fewer in a cluster of more than 32 brokers.`,
);
const TOO_MANY_REPLICAS = new Refusal(
  ErrorCode.POLICY_VIOLATION,
  `Growing a topic beyond ${RESTRICTED.replicasOfTopic} replicas needs ALTER on the cluster.`,
);

export interface ChangeSizeContext {
  /** Whether the caller lacks ALTER on the cluster. Called only for a large request; false when absent. */
  readonly isRestricted?: () => boolean;
}

interface TopicShape {
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs?: number;
}

/** The size of one request. Each `accepts` method counts a topic. The first one always fits, and none after one that did not. */
export class ChangeSize {
  readonly #brokers: number;
  readonly #isRestricted: () => boolean;
  #topics = 0;
  #existingTopics = 0;
  #entries = 0;

  /** `brokers` is their number in the cluster. */
  constructor(brokers: number, { isRestricted = () => false }: ChangeSizeContext) {
    this.#brokers = brokers;
    this.#isRestricted = isRestricted;
  }

  /** True after a topic that did not fit. */
  get isFull(): boolean {
    if (this.#topics <= 1) return false;
    const isLarge =
      this.#entries > RESTRICTED.entries || this.#existingTopics > RESTRICTED.existingTopics;
    return this.#entries > MAX_ENTRIES || (isLarge && this.#isRestricted());
  }

  acceptsCreation(topic: TopicShape): boolean {
    return this.#accepts(this.#entriesOf(topic));
  }

  acceptsDeletion(topic: TopicShape): boolean {
    this.#existingTopics += 1;
    return this.#accepts(this.#entriesOf(topic));
  }

  /** New partitions also rewrite the first and the last page of their topic. */
  acceptsGrowth(existingPartitions: number, added: TopicShape): boolean {
    this.#existingTopics += 1;
    const rewritten = Math.min(existingPartitions, 2 * PARTITIONS_PER_PAGE);
    return this.#accepts(Math.max(REWRITTEN_PARTITION_WEIGHT * rewritten, this.#entriesOf(added)));
  }

  /** Why no topic may grow to this size, or null. */
  topicRefusal(topic: TopicShape): Refusal | null {
    if (this.#entriesOf(topic) > MAX_ENTRIES) return TOO_MANY_PARTITIONS;
    const isLarge = topic.partitions * topic.replicationFactor > RESTRICTED.replicasOfTopic;
    return isLarge && this.#isRestricted() ? TOO_MANY_REPLICAS : null;
  }

  #accepts(entries: number): boolean {
    this.#topics += 1;
    this.#entries += Math.max(entries, MIN_TOPIC_WEIGHT);
    return !this.isFull;
  }

  /** The configs of a topic plus its partitions, or its entries in the index by broker if those weigh more: one for each page and broker. */
  #entriesOf({ partitions, replicationFactor, configs = 0 }: TopicShape): number {
    const replicasPerPage = Math.min(partitions, PARTITIONS_PER_PAGE) * replicationFactor;
    const pages = Math.ceil(partitions / PARTITIONS_PER_PAGE);
    const indexEntries = pages * Math.min(replicasPerPage, this.#brokers);
    return Math.max(partitions, INDEX_ENTRY_WEIGHT * indexEntries) + CONFIG_WEIGHT * configs;
  }
}

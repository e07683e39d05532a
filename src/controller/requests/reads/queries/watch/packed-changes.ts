/**
 * Holds the changes of one page in a compact form, and applies a watcher's filter to them.
 *
 * One broker failure can change tens of thousands of partitions, and the changes should stay cached
 * until the slowest watcher has them. As objects and JSON, a change would take about 1,000 bytes.
 * Here a partition takes 35 to 140, and becomes JSON only when it is delivered. An index lets each
 * broker go straight to its own changes. The format exists only in memory, so it may change freely.
 */

import { ByteReader } from "../../../../../base/byte-reader.ts";
import { ByteWriter } from "../../../../../base/byte-writer.ts";
import { SeededMap } from "../../../../../base/seeded-keys.ts";
import { textSize } from "../../../../../state/model/text-size.ts";
import {
  readIds,
  readState,
  writeIds,
  writeState,
} from "../../../../../state/table/rows/partition-state.ts";
import type { ImageItem } from "../../../../call-data/read-result.ts";
import { brokerResourcesOf, selectsAll, type WatchFilter } from "../../../../call-data/watch.ts";
import { itemJson } from "../item-json.ts";
import { type Effect, topicNameOf, type WatchedChange } from "./watched-change.ts";

/** Estimates of memory: for the objects of a page, an array element, and the header of a string. */
const OBJECTS_BYTES = 640;
const ELEMENT_BYTES = 8;
const STRING_BYTES = 24;

const EFFECTS: readonly Effect[] = ["put", "delete", "none"];
/** What an item is about. This decides which filters select it, and `OTHER` passes no filter. */
const Scope = { FEATURE: 0, BROKER: 1, BROKER_CONFIG: 2, TOPIC: 3, OTHER: 4 } as const;
const NOT_A_PARTITION = -1;

interface Content {
  /**
   * The changes, followed by the index. A change consists of its effect, its scope, the name of its
   * topic or broker, its brokers before and after, and its item.
   */
  readonly bytes: Uint8Array;
  /** Where each change starts in `bytes`. */
  readonly starts: readonly number[];
  /** Where the index starts. For each broker, it lists the changes with the scope `TOPIC`. */
  readonly indexStart: number;
  /** The changes of features, brokers and broker configs, which every broker has to examine. */
  readonly common: readonly number[];
  /** Names, UUIDs, and the JSON of all items but partitions. `bytes` refers to them by number. */
  readonly texts: readonly string[];
}

/** Builds a `PackedChanges`. */
export class ChangePacker {
  readonly #writer = new ByteWriter();
  readonly #starts: number[] = [];
  readonly #common: number[] = [];
  readonly #byBroker = new SeededMap<number, number[]>();
  readonly #texts: string[] = [];
  readonly #textNumbers = new SeededMap<string, number>();

  add({ item, effect, brokers: { before, after } = { before: [], after: [] } }: WatchedChange) {
    const writer = this.#writer;
    const index = this.#starts.push(writer.length) - 1;
    const { scope, name } = scopeOf(item);
    writer.int8(EFFECTS.indexOf(effect));
    writer.int8(scope);
    this.#writeText(name);
    writeIds(writer, before);
    writeIds(writer, after);
    this.#writeItem(item);
    if (scope !== Scope.TOPIC && scope !== Scope.OTHER) this.#common.push(index);
    for (const brokerId of [...before, ...after]) {
      const indexes = this.#byBroker.get(brokerId);
      if (indexes === undefined) this.#byBroker.set(brokerId, [index]);
      else if (indexes.at(-1) !== index) indexes.push(index);
    }
  }

  finish(): PackedChanges {
    const writer = this.#writer;
    const indexStart = writer.length;
    for (const [brokerId, indexes] of this.#byBroker) {
      writer.varint(brokerId);
      const start = writer.length;
      writeIds(writer, indexes);
      writer.insertSize(start);
    }
    // The copies drop the spare capacity of the growing arrays.
    return new PackedChanges({
      bytes: writer.finish().slice(),
      starts: this.#starts.slice(),
      indexStart,
      common: this.#common.slice(),
      texts: this.#texts.slice(),
    });
  }

  #writeItem(item: ImageItem): void {
    const writer = this.#writer;
    if (item.kind !== "partition") {
      writer.varint(NOT_A_PARTITION);
      writer.uvarint(this.#texts.push(JSON.stringify(itemJson(item))) - 1);
      return;
    }
    writer.varint(item.index);
    this.#writeText(item.topicId);
    for (const directory of item.partition.directories) this.#writeText(directory);
    writeState(writer, item.partition);
  }

  #writeText(text: string): void {
    let number = this.#textNumbers.get(text);
    if (number === undefined) {
      number = this.#texts.push(text) - 1;
      this.#textNumbers.set(text, number);
    }
    this.#writer.uvarint(number);
  }
}

/** The changes of a page. Each is identified by its index, from 0 to `length - 1`. */
export class PackedChanges {
  /** The memory that the changes take. */
  readonly estimatedBytes: number;
  readonly #content: Content;
  readonly #reader: ByteReader;

  constructor(content: Content) {
    this.estimatedBytes = estimateBytes(content);
    this.#content = content;
    this.#reader = new ByteReader(content.bytes);
  }

  get length(): number {
    return this.#content.starts.length;
  }

  /** The indexes of the changes that may concern a broker, in ascending order. Null selects all. */
  candidates(brokerId: number | null): readonly number[] {
    const { starts, indexStart, common } = this.#content;
    if (brokerId === null) return starts.map((_, index) => index);
    const reader = this.#reader;
    reader.rewind(indexStart);
    while (reader.remaining > 0) {
      const isWanted = reader.varint() === brokerId;
      const size = reader.uvarint();
      if (isWanted) return [...common, ...readIds(reader)].sort((a, b) => a - b);
      reader.skip(size);
    }
    return common;
  }

  /** The IDs of the brokers that have any `candidates`, or null if every broker has some. */
  concernedBrokers(): Int32Array | null {
    const { indexStart, common } = this.#content;
    if (common.length > 0) return null;
    const reader = this.#reader;
    const brokerIds: number[] = [];
    reader.rewind(indexStart);
    while (reader.remaining > 0) {
      brokerIds.push(reader.varint());
      reader.skip(reader.uvarint());
    }
    return Int32Array.from(brokerIds);
  }

  /**
   * What a change does to the copy of a watcher with this filter. This must select the same items
   * as `sectionsOf` in `read-image.ts` does for the image.
   */
  effectOn(filter: WatchFilter, index: number): Effect {
    const { effect, scope, name } = this.#readHead(index);
    if (selectsAll(filter) || scope === Scope.FEATURE || scope === Scope.BROKER) return effect;
    if (scope === Scope.BROKER_CONFIG)
      return brokerResourcesOf(filter).includes(name) ? effect : "none";
    if (scope === Scope.OTHER || filter.topics?.includes(name) === false) return "none";
    if (filter.brokerId === null) return effect;
    const wasSelected = readIds(this.#reader).includes(filter.brokerId);
    const isSelected = readIds(this.#reader).includes(filter.brokerId);
    if (isSelected) return wasSelected ? effect : "put";
    return wasSelected ? "delete" : "none";
  }

  /** Whether the changed item is the registration of a broker other than `brokerId`. */
  isAboutOtherBroker(brokerId: number, index: number): boolean {
    const { scope, name } = this.#readHead(index);
    return scope === Scope.BROKER && name !== String(brokerId);
  }

  /** The JSON of a changed item. A partition is encoded again at each call. */
  json(index: number): string {
    const reader = this.#reader;
    const { effect, name: topic } = this.#readHead(index);
    const before = readIds(reader);
    const after = readIds(reader);
    const partitionIndex = reader.varint();
    if (partitionIndex === NOT_A_PARTITION) return this.#readText();
    const topicId = this.#readText();
    const replicas = effect === "delete" ? before : after;
    const directories = replicas.map(() => this.#readText());
    // `writeState` begins with a size that `readState` does not expect.
    reader.uvarint();
    const partition = readState(reader, replicas, directories);
    return JSON.stringify(
      itemJson({ kind: "partition", topic, topicId, index: partitionIndex, partition }),
    );
  }

  /** Reads the first fields of a change, and leaves the reader at its brokers. */
  #readHead(index: number) {
    const reader = this.#reader;
    reader.rewind(this.#content.starts[index] as number);
    const effect = EFFECTS[reader.int8()] as Effect;
    return { effect, scope: reader.int8(), name: this.#readText() };
  }

  #readText(): string {
    return this.#content.texts[this.#reader.uvarint()] as string;
  }
}

function estimateBytes({ bytes, starts, common, texts }: Content): number {
  const elements = starts.length + common.length + texts.length;
  let sum = OBJECTS_BYTES + bytes.length + ELEMENT_BYTES * elements;
  // A string takes one byte per character if it is ASCII, and never more than two.
  for (const text of texts) sum += STRING_BYTES + Math.min(textSize(text), 2 * text.length);
  return sum;
}

function scopeOf(item: ImageItem): { readonly scope: number; readonly name: string } {
  const topicName = topicNameOf(item);
  if (topicName !== null) return { scope: Scope.TOPIC, name: topicName };
  if (item.kind === "broker") return { scope: Scope.BROKER, name: String(item.broker.brokerId) };
  if (item.kind === "config" && item.type === "BROKER")
    return { scope: Scope.BROKER_CONFIG, name: item.setting.resourceName };
  return { scope: item.kind === "feature" ? Scope.FEATURE : Scope.OTHER, name: "" };
}

/**
 * Turns log records into the events that `quorate log` and the console show.
 *
 * Normally each batch becomes one event with one sentence. Consecutive batches that belong together
 * form a run, and are folded into a single event. Examples are the batches that fence one broker,
 * and a burst of ten or more similar requests.
 */

import type { UntypedLogRecord } from "../generated/types.ts";
import { BatchSummary, PARTITION_EFFECTS } from "./batch-summary.ts";
import { type BrokerAction, brokerEventOf, electionReason } from "./causes.ts";
import { phraseOf } from "./record-phrases.ts";
import { counted, type Severity } from "./words.ts";

export interface LogEvent {
  /** `bookkeeping` changes no metadata: no-ops, transaction markers, stored responses. */
  readonly kind: "election" | "broker" | "topic" | "partition" | "other" | "bookkeeping";
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly timestampMs: number;
  /** The sentence. It contains names and values chosen by clients, so escape it for display. */
  readonly text: string;
  readonly severity: Severity;
  readonly brokerId: number | null;
  readonly brokerAction: BrokerAction | null;
  /** The sender of the request that caused the event; null if the log names none. */
  readonly principal: string | null;
  /** The topic that the event concerns, if it is only one. It may have been deleted. */
  readonly topic: string | null;
  /** What has happened to `topic`; null without a topic, and for changes of its partitions. */
  readonly topicAction: "created" | "deleted" | "configured" | null;
  /** Up to eight of the changed partitions, beginning with the most important kind of change. */
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
  /** The number of partition changes, of which `partitions` is a sample. */
  readonly partitionChanges: number;
  /** The number of records collected. With a filter, it can be less than the offsets suggest. */
  readonly recordCount: number;
}

const BOOKKEEPING =
  /^(NO_OP|REMEMBERED_ANSWER|FORGET_ANSWERS|OPERATION_TARGETS|(BEGIN|END)_TRANSACTION)_RECORD$/;
const PARTS_OF_TOPIC = /^(PARTITION|CONFIG)_RECORD$/;
/** Shorter runs of similar batches stay separate events. */
const MIN_FOLDED_BATCHES = 10;
const MAX_FOLDED_GAP_MS = 2000;
const MAX_PARTITIONS = 8;

/** A batch, with what is derived from it. */
interface Described {
  readonly summary: BatchSummary;
  readonly event: LogEvent;
  /** Consecutive batches with the same key can form one event. */
  readonly runKey: string | null;
}

export class EventCollector {
  readonly #batches = new Map<
    number,
    { readonly summary: BatchSummary; described: Described | null }
  >();

  get batchCount(): number {
    return this.#batches.size;
  }

  /** Adds a record. Records may come in any order, but must not be added twice. */
  add(record: UntypedLogRecord): void {
    const summary = this.#batches.get(record.batch_base_offset)?.summary ?? new BatchSummary();
    summary.add(record);
    this.#batches.set(record.batch_base_offset, { summary, described: null });
  }

  /** All events, oldest first. */
  events(): LogEvent[] {
    return this.#runs().flatMap(eventsOfRun);
  }

  /**
   * Removes and returns the events that later records cannot extend. Records must have been added
   * in log order.
   */
  take(): LogEvent[] {
    const runs = this.#runs();
    const last = runs.at(-1)?.at(-1);
    if (last !== undefined && isUnfinished(last)) runs.pop();
    const events = runs.flatMap(eventsOfRun);
    this.forgetBelow((events.at(-1)?.lastOffset ?? -1) + 1);
    return events;
  }

  /** Removes and returns all events. */
  takeAll(): LogEvent[] {
    const events = this.events();
    this.#batches.clear();
    return events;
  }

  /** Removes the batches that begin below an offset. */
  forgetBelow(offset: number): void {
    for (const baseOffset of this.#batches.keys())
      if (baseOffset < offset) this.#batches.delete(baseOffset);
  }

  #runs(): Described[][] {
    const runs: Described[][] = [];
    for (const [, batch] of [...this.#batches].sort(([a], [b]) => a - b)) {
      batch.described ??= describe(batch.summary);
      const run = runs.at(-1) ?? [];
      const previous = run.at(-1);
      if (previous !== undefined && continues(previous, batch.described)) run.push(batch.described);
      else runs.push([batch.described]);
    }
    return runs;
  }
}

const FAILURE_FENCINGS = ["connections-closed", "crash-reported", "session-expired", "hold-ended"];

/**
 * Whether more records may follow: the rest of the batch, the cause of an election, or the record
 * that finally fences a failed broker.
 */
function isUnfinished({ summary, event }: Described): boolean {
  if (!summary.hasLastRecord || event.kind === "election") return true;
  return (
    FAILURE_FENCINGS.includes(summary.cause?.reason ?? "") &&
    brokerEventOf(undefined, summary.firstRecords) === null
  );
}

function continues(previous: Described, next: Described): boolean {
  if (previous.event.kind === "election") {
    return next.event.kind === "bookkeeping" && electionReason(next.summary.cause) !== null;
  }
  if (next.runKey === null || next.runKey !== previous.runKey) return false;
  if (next.event.kind === "broker") return next.event.firstOffset === previous.event.lastOffset + 1;
  return next.event.timestampMs - previous.event.timestampMs <= MAX_FOLDED_GAP_MS;
}

function eventsOfRun(run: readonly Described[]): LogEvent[] {
  const kind = run[0]?.event.kind;
  const minimum = kind === "broker" || kind === "election" ? 2 : MIN_FOLDED_BATCHES;
  if (run.length < minimum) return run.map(({ event }) => event);
  return [describe(BatchSummary.of(run.map(({ summary }) => summary))).event];
}

function describe(summary: BatchSummary): Described {
  const { firstOffset, lastOffset, timestampMs, recordCount, groups, cause } = summary;
  const broker = brokerEventOf(cause, summary.firstRecords);
  const { kind, text: main } = sentenceOf(summary, broker?.text ?? null);
  const text = [main, ...additionalPhrases(summary, kind, main)].join("; ");
  const isNamed = cause?.principal !== undefined && cause.principal !== "User:ANONYMOUS";
  const event: LogEvent = {
    kind,
    firstOffset,
    lastOffset,
    timestampMs,
    recordCount,
    text: isNamed ? `${text}, by ${cause.principal}` : text,
    severity: ["emptied", "offline", "unclean"].some((effect) => groups.has(effect))
      ? "critical"
      : (broker?.severity ?? "info"),
    brokerId: broker?.brokerId ?? null,
    brokerAction: broker?.action ?? null,
    principal: cause?.principal ?? null,
    topic: summary.topic ?? null,
    topicAction: topicActionOf(summary),
    partitions: partitionsOf(summary),
    partitionChanges: PARTITION_EFFECTS.reduce(
      (sum, one) => sum + (groups.get(one)?.count ?? 0),
      0,
    ),
  };
  const similarKey =
    kind === "other"
      ? null
      : [cause?.reason, cause?.principal, cause?.operation, ...[...groups.keys()].sort()].join();
  return { summary, event, runKey: broker?.text ?? (kind === "election" ? null : similarKey) };
}

function sentenceOf(
  { groups, cause }: BatchSummary,
  brokerText: string | null,
): Pick<LogEvent, "kind" | "text"> {
  const phrases = (keys: readonly string[]): string =>
    keys
      .flatMap((key) => {
        const group = groups.get(key);
        return group === undefined ? [] : phraseOf(key, group);
      })
      .join(", ");
  const election = groups.get("LEADER_CHANGE")?.samples[0];
  if (election !== undefined) {
    const elected = `controller ${election.data.leaderId} was elected in epoch ${election.epoch}`;
    return { kind: "election", text: joined(elected, electionReason(cause)) };
  }
  const effects = phrases(PARTITION_EFFECTS);
  if (brokerText !== null) return { kind: "broker", text: joined(brokerText, effects) };
  if (effects !== "") {
    const prefix =
      cause?.reason === "leader-balance" ? "leadership returned to the preferred replicas" : null;
    return { kind: "partition", text: joined(cause?.operation ?? prefix, effects) };
  }
  const topics = groups.get("TOPIC_RECORD");
  if (topics !== undefined) {
    const partitions = groups.get("PARTITION_RECORD");
    const size = partitions === undefined ? "" : ` with ${counted(partitions.count, "partition")}`;
    return { kind: "topic", text: phraseOf("TOPIC_RECORD", topics, size) };
  }
  const keys = [...groups.keys()].filter((key) => !BOOKKEEPING.test(key)).sort();
  if (keys.length === 0) return { kind: "bookkeeping", text: "no metadata changed" };
  return { kind: groups.has("REMOVE_TOPIC_RECORD") ? "topic" : "other", text: phrases(keys) };
}

/**
 * Describes whatever the main sentence leaves out. An Apache controller can put several unrelated
 * decisions into one batch, and does not record a cause.
 */
function additionalPhrases(
  { groups, cause }: BatchSummary,
  kind: LogEvent["kind"],
  main: string,
): string[] {
  if (cause !== undefined || kind === "election") return [];
  const all = [...groups].sort(([, a], [, b]) => a.samples[0].offset - b.samples[0].offset);
  const phrases = all.flatMap(([key, group]) => {
    if (key.includes("BROKER"))
      return group.samples.flatMap((one) => brokerEventOf(undefined, [one])?.text ?? []);
    const isPartOfNewTopic = groups.has("TOPIC_RECORD") && PARTS_OF_TOPIC.test(key);
    // The main sentence has the new topics with their size, so it does not contain their phrase.
    const isTold = key === "TOPIC_RECORD" && kind === "topic";
    return BOOKKEEPING.test(key) || isPartOfNewTopic || isTold || key === "CLEAR_ELR_RECORD"
      ? []
      : phraseOf(key, group);
  });
  return [...new Set(phrases)].filter((phrase) => !main.includes(phrase));
}

function joined(...parts: readonly (string | null)[]): string {
  return parts.filter(Boolean).join(": ");
}

function topicActionOf({ groups, topic }: BatchSummary): LogEvent["topicAction"] {
  if (topic == null) return null;
  if (groups.has("REMOVE_TOPIC_RECORD")) return "deleted";
  if (groups.has("TOPIC_RECORD")) return "created";
  return groups.has("CONFIG_RECORD") ? "configured" : null;
}

function partitionsOf({ groups }: BatchSummary): LogEvent["partitions"] {
  const all = PARTITION_EFFECTS.flatMap((effect) =>
    (groups.get(effect)?.samples ?? [])
      .flatMap(({ topic_name: topic, data }) =>
        topic === undefined ? [] : { topic, partition: Number(data.partitionId) },
      )
      .sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition),
  );
  // A run of batches can change a partition more than once.
  const distinct = new Map(all.map((one) => [`${one.topic}/${one.partition}`, one]));
  return [...distinct.values()].slice(0, MAX_PARTITIONS);
}

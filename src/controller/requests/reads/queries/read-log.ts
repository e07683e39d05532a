/**
 * Builds the replies to log reads for `LogReads`: either raw batches, or records that are decoded,
 * filtered and annotated with topic names. Many clients follow the end of the log, so reads share
 * as much of this work as possible.
 */

import * as v from "valibot";
import { BoundedCache } from "../../../../base/bounded-cache.ts";
import { once } from "../../../../base/once.ts";
import { complete, isPause } from "../../../../base/steps.ts";
import { DEFAULT_UNITS, WorkBudget, WorkCost } from "../../../../base/work-budget.ts";
import { flag, type InputOf, integer, MAX_CALL_ITEMS } from "../../../../limits/call-input.ts";
import { readBatches } from "../../../../protocol/record-batch.ts";
import { excessSize, MAX_PAGE_SIZE, SIZE_PER_STEP } from "../../../../state/model/text-size.ts";
import { LOG_FILTER, type LogFilter } from "../../../call-data/api.ts";
import type { LogRecordJson } from "../../../call-data/log-record.ts";
import type { RequestIdentity } from "../../../call-data/request-identity.ts";
import { jsonOfLog, type ResultJson } from "../../../call-data/result-json.ts";
import type { ApplyingLog } from "../../../engine/metadata/applying-log.ts";
import type { IdleRuns } from "../../../engine/metadata/idle-runs.ts";
import { affectedPrincipal, removedAcl } from "./affected-principal.ts";
import { type DecodedBatch, DecodedBatchCache } from "./decoded-batch-cache.ts";
import { emptiesLastReplica } from "./last-copy.ts";
import { concernsBroker, concernsTopic, dataOf, type StateAroundBatch } from "./log-filter.ts";
import { describeVoterSet, voterSetsBefore } from "./voter-history.ts";

const MAX_RAW_BYTES = 1024 * 1024;
/**
 * The records that one read decodes, matching or not. More would block the controller for too long.
 */
const MAX_DECODED = 2000;
/**
 * A read ends early after this much work. Finding a topic's name or filtering by broker can load a
 * page of the state for every record.
 */
const MAX_UNITS = 2 * DEFAULT_UNITS;

const MAX_WAIT_MS = 60_000;

export const LOG_READ = {
  form: v.picklist(["records", "raw"]),
  /** -1 for the start of the log. */
  fromOffset: integer(-1),
  /** Reads the records below `fromOffset` instead, newest first. */
  backwards: flag,
  maxRecords: integer(1, MAX_CALL_ITEMS),
  /** How long the read waits for its first record. */
  maxWaitMs: integer(0, MAX_WAIT_MS),
  /** Only for the form `records`. */
  filter: v.optional(LOG_FILTER),
  /** The time of the batch with the offset before `fromOffset`, as the client has seen it. */
  timestampMs: v.optional(v.nullable(integer(Number.MIN_SAFE_INTEGER))),
  /** Set on a feed's first read: the end of the log according to a linearizable read. */
  confirmedEndOffset: v.optional(integer(0)),
  /**
   * Lets the gateway combine identical reads in one call. Their replies, even refusals, arrive
   * together.
   */
  together: flag,
};
export type LogRead = InputOf<typeof LOG_READ> & { readonly sender: RequestIdentity | null };

export interface LogReply {
  readonly kind: "log";
  readonly records: readonly LogRecordJson[];
  /** Whole batches, for `form: "raw"`. */
  readonly raw: Uint8Array;
  readonly nextOffset: number;
  /**
   * For records with `together`: the time of the batch with the offset before `nextOffset`, if the
   * log has it.
   */
  readonly lastTimestampMs?: number | null;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly epoch: number;
  /** The cache key of the reply, for requests with `together`. */
  readonly json?: ResultJson;
}
type Examined = readonly [DecodedBatch, LogRecordJson];

interface LogRange {
  readonly form: "records" | "raw";
  readonly fromOffset: number;
  readonly backwards?: boolean | undefined;
  readonly maxRecords: number;
  readonly filter?: LogFilter | undefined;
  /** True when equal reads share the reply, for which it gets its `json`. */
  readonly together?: boolean | undefined;
  /** Gives a shared reply its `lastTimestampMs`. */
  timestampMsAt?(offset: number): number | null;
}

/**
 * For how many batches we keep the views before and after. A filter can load many rows into each.
 */
const MAX_STATES = 4;
/** Replies that are kept for equal reads in the same event. */
const MAX_REPLIES = 16;
/** Copying this many records of a shared reply costs as much as examining one. */
const COPIES_PER_STEP = 4;
const MAX_TOPIC_NAMES = 1024;

/**
 * Reads the committed log. Reads in the same event share decoded records, the state for filters,
 * and replies.
 */
export class CommittedLog {
  readonly #log: ApplyingLog;
  readonly #tail: DecodedBatchCache;
  readonly #states = new Map<DecodedBatch, StateAroundBatch>();
  /** By topic id. The name of a topic never changes. */
  readonly #topicNames = new BoundedCache<string, string>(MAX_TOPIC_NAMES);
  /** By range and high watermark. */
  readonly #replies = new BoundedCache<string, LogReply>(MAX_REPLIES);

  readonly #budget: WorkBudget;

  readonly #idleRuns: IdleRuns | undefined;

  /**
   * With `idleRuns`, reads of records leave the idle batches out, unless their filter names
   * NO_OP_RECORD.
   */
  constructor(log: ApplyingLog, budget = new WorkBudget(), idleRuns?: IdleRuns) {
    this.#idleRuns = idleRuns;
    this.#budget = budget;
    this.#log = log;
    this.#tail = new DecodedBatchCache(log, budget);
  }

  /**
   * The committed records from `fromOffset`, or whole batches for `raw`, limited in number and
   * size. `nextOffset` follows the last examined record, also if the filter excluded it. The reply
   * is shared and must not be changed.
   */
  read(range: LogRange, at: { readonly highWatermark: number; readonly epoch: number }): LogReply {
    if (range.form === "raw") return this.#readRaw(range, at);
    if (range.backwards === true) return this.#readRecords(range, at);
    const { fromOffset, maxRecords, filter = null, together = false } = range;
    const { highWatermark, epoch } = at;
    const key = JSON.stringify([fromOffset, maxRecords, filter, together, highWatermark, epoch]);
    const cached = this.#replies.get(key);
    if (cached !== undefined) {
      // Even a cached reply costs something, because the host serializes it again.
      this.#budget.spend(WorkCost.STEP * Math.floor(cached.records.length / COPIES_PER_STEP));
      return cached;
    }
    const reply = this.#readRecords(range, at);
    const examined = Math.min(
      Math.abs(reply.nextOffset - Math.min(fromOffset, highWatermark)),
      MAX_DECODED,
    );
    this.#budget.spend(WorkCost.STEP * examined);
    if (!together) return this.#replies.set(key, reply);
    const timed = {
      ...reply,
      lastTimestampMs: range.timestampMsAt?.(reply.nextOffset - 1) ?? null,
    };
    return this.#replies.set(key, { ...timed, json: jsonOfLog(timed) });
  }

  /**
   * Releases the replies and states, which take much more memory than the log that they come from.
   */
  endEvent(): void {
    // `clear` allocates a new table, and most events read nothing.
    if (this.#states.size > 0) this.#states.clear();
    if (this.#replies.size > 0) this.#replies.clear();
  }

  #readRaw({ fromOffset }: LogRange, at: { highWatermark: number; epoch: number }): LogReply {
    const raw =
      fromOffset < at.highWatermark
        ? this.#log.read(fromOffset, MAX_RAW_BYTES, at.highWatermark)
        : new Uint8Array(0);
    this.#budget.spend((WorkCost.LOG_KILOBYTE * raw.length) / 1024);
    const end = [...readBatches(raw)].at(-1);
    const nextOffset = end === undefined ? fromOffset : end.lastOffset + 1;
    return {
      kind: "log",
      records: [],
      raw,
      nextOffset,
      logStartOffset: this.#log.startOffset,
      ...at,
    };
  }

  #readRecords(range: LogRange, at: { highWatermark: number; epoch: number }): LogReply {
    const { maxRecords, filter, backwards = false } = range;
    const logStartOffset = this.#log.startOffset;
    const records: LogRecordJson[] = [];
    let nextOffset = backwards ? Math.min(range.fromOffset, at.highWatermark) : range.fromOffset;
    const examined = this.#examined(range, nextOffset, at.highWatermark);
    let decoded = 0;
    let size = 0;
    const maxSpent = this.#budget.spent + MAX_UNITS;
    for (const next of examined) {
      if (typeof next === "number") {
        nextOffset = next;
        if (this.#budget.spent > maxSpent) break;
        continue;
      }
      const [batch, unnamed] = next;
      nextOffset = backwards ? unnamed.offset : unnamed.offset + 1;
      const record = this.#matching(unnamed, batch, filter);
      if (record !== null) {
        records.push(record);
        const excess = excessSize(record);
        size += excess;
        this.#budget.spend(WorkCost.STEP * Math.floor(excess / SIZE_PER_STEP));
      }
      decoded += 1;
      if (records.length === maxRecords || decoded === MAX_DECODED) break;
      if (size >= MAX_PAGE_SIZE || this.#budget.spent > maxSpent) break;
    }
    return { kind: "log", records, raw: new Uint8Array(0), nextOffset, logStartOffset, ...at };
  }

  #matching(unnamed: LogRecordJson, batch: DecodedBatch, filter?: LogFilter): LogRecordJson | null {
    if (filter?.types?.includes(unnamed.type) === false) return null;
    // Also skip idle batches that are not indexed yet, so that the result does not depend on the
    // index.
    const isIdle = unnamed.type === "NO_OP_RECORD" && batch.baseOffset === batch.lastOffset;
    if (isIdle && unnamed.cause === undefined && this.#skipped(filter) !== undefined) return null;
    const state = () => this.#stateAround(batch);
    const record = withOwner(this.#withTopicName(this.#withVoterChange(unnamed), batch), state);
    if (filter !== undefined && !matches(record, filter, state())) return null;
    return emptiesLastReplica(record, state) ? { ...record, emptiesLastReplica: true } : record;
  }

  /** The index of idle batches to skip, or undefined if this read includes them. */
  #skipped(filter?: LogFilter): IdleRuns | undefined {
    const isSkipping = this.#idleRuns?.isNeeded && !filter?.types?.includes("NO_OP_RECORD");
    return isSkipping ? this.#idleRuns : undefined;
  }

  /**
   * Yields the records to examine. After skipping idle batches, it yields the new offset as a
   * number.
   */
  #examined(range: LogRange, offset: number, endOffset: number): Iterable<Examined | number> {
    const { maxRecords, filter, backwards } = range;
    const count = filter === undefined ? maxRecords : MAX_DECODED;
    const idle = this.#skipped(filter);
    if (idle === undefined)
      return backwards ? this.#recordsBelow(offset, count) : this.#recordsFrom(offset, endOffset);
    return backwards
      ? this.#busyBelow(idle, offset, count)
      : this.#busyFrom(idle, offset, endOffset);
  }

  *#busyFrom(idle: IdleRuns, fromOffset: number, endOffset: number): Iterable<Examined | number> {
    for (let offset = fromOffset; offset < endOffset;) {
      const busy = idle.rangeFrom(offset);
      offset = Math.min(busy.startOffset, endOffset);
      yield offset;
      this.#budget.spend(WorkCost.LOG_SEEK);
      for (const examined of this.#recordsFrom(offset, Math.min(busy.endOffset, endOffset))) {
        offset += 1;
        yield examined;
      }
    }
  }

  *#busyBelow(idle: IdleRuns, endOffset: number, count: number): Iterable<Examined | number> {
    const { startOffset } = this.#log;
    for (let offset = endOffset; offset > startOffset;) {
      const busy = idle.rangeBelow(offset);
      offset = Math.max(busy.endOffset, startOffset);
      yield offset;
      this.#budget.spend(WorkCost.LOG_SEEK);
      for (const examined of this.#recordsBelow(
        offset,
        Math.min(count, offset - busy.startOffset),
      )) {
        offset -= 1;
        yield examined;
      }
    }
  }

  *#recordsFrom(fromOffset: number, endOffset: number): Iterable<Examined> {
    for (const batch of this.#tail.read(fromOffset, endOffset)) {
      const first = Math.max(fromOffset, batch.baseOffset);
      for (let at = first; at <= batch.lastOffset; at++) yield [batch, batch.recordAt(at)];
    }
  }

  /** About `count` records below `endOffset`, newest first. */
  *#recordsBelow(endOffset: number, count: number): Iterable<Examined> {
    const first = Math.max(endOffset - Math.min(count, MAX_DECODED), this.#log.startOffset);
    if (first >= endOffset) return;
    for (const batch of this.#tail.readUntil(first, endOffset - 1).toReversed()) {
      const last = Math.min(endOffset - 1, batch.lastOffset);
      for (let at = last; at >= batch.baseOffset; at--) yield [batch, batch.recordAt(at)];
    }
  }

  #withVoterChange(record: LogRecordJson): LogRecordJson {
    if (record.type !== "KRAFT_VOTERS") return record;
    const [stored] = voterSetsBefore(this.#log, record.batchLastOffset + 1, this.#budget);
    if (stored === undefined || isPause(stored)) return record;
    const { change, cause } = complete(describeVoterSet(this.#log, stored, this.#budget));
    return { ...record, cause, voterChange: change };
  }

  #withTopicName(record: LogRecordJson, batch: DecodedBatch): LogRecordJson {
    const { topicId, name } = dataOf(record);
    if (typeof topicId !== "string") return record;
    const known = this.#topicNames.get(topicId);
    const topicName = known ?? (typeof name === "string" ? name : this.#findName(topicId, batch));
    if (known === undefined && topicName !== undefined) this.#topicNames.set(topicId, topicName);
    return { ...record, topicName };
  }

  /**
   * Looks for the topic after the batch, then before it in case the batch deleted it, and finally
   * in the newest state in case the others are pruned.
   */
  #findName(topicId: string, batch: DecodedBatch): string | undefined {
    const state = this.#stateAround(batch);
    const topic =
      state.after().topicById(topicId) ??
      state.before().topicById(topicId) ??
      this.#log.view(this.#log.appliedEndOffset - 1, null).reader.topicById(topicId);
    return topic?.name;
  }

  /** The state before and after a batch, loaded on demand. */
  #stateAround(batch: DecodedBatch): StateAroundBatch {
    const cached = this.#states.get(batch);
    if (cached !== undefined) return cached;
    // For a batch whose state is pruned, the oldest one is the best approximation.
    const viewAt = (offset: number) =>
      this.#log.view(Math.max(offset, this.#log.oldestOffset), null).reader;
    const state = {
      before: once(() => viewAt(batch.baseOffset - 1)),
      after: once(() => viewAt(batch.lastOffset)),
    };
    const [oldest] = this.#states.keys();
    if (this.#states.size >= MAX_STATES && oldest !== undefined) this.#states.delete(oldest);
    this.#states.set(batch, state);
    return state;
  }
}

/** Adds whose token or ACL the record changes, and the ACL that it removes. */
function withOwner(record: LogRecordJson, state: () => StateAroundBatch): LogRecordJson {
  const acl = removedAcl(record, state);
  if (acl !== undefined) return { ...record, affectedPrincipal: acl.principal, removedAcl: acl };
  const principal = affectedPrincipal(record, state);
  return principal === undefined ? record : { ...record, affectedPrincipal: principal };
}

function matches(record: LogRecordJson, filter: LogFilter, state: StateAroundBatch): boolean {
  const { topic, brokerId } = filter;
  return (
    (topic === null || concernsTopic(record, topic, state)) &&
    (brokerId === null || concernsBroker(record, brokerId, state))
  );
}

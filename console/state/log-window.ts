/**
 * Loads a page of log events for `useEvents`.
 *
 * One event can span thousands of records, so we cannot know in advance how many to read. `#search`
 * reads backwards until it has enough events or reaches a limit. After that, `#catchUp` adds newly
 * committed records, and `#trim` drops the oldest events.
 */

import { useMemo } from "preact/hooks";
import { sleep } from "../../client/http/backoff.ts";
import type { LogFilter, LogRecord } from "../../client/quorate-client.ts";
import { electionReason } from "../../client/sentences/causes.ts";
import { EventCollector, type LogEvent } from "../../client/sentences/events.ts";
import { whenActive } from "./activity.ts";
import { atOffset } from "./location.ts";
import { type Query, useQuery } from "./query.ts";
import { api, newestOffset } from "./session.ts";

export interface EventPage {
  /** Newest first. */
  readonly events: readonly LogEvent[];
  /** The `before` of the next older page; null at the start of the log. */
  readonly olderOffset: number | null;
  readonly logStartOffset: number;
  /** Whether the oldest event may have records that were not read. */
  readonly isOldestPartial: boolean;
  readonly isSearching: boolean;
  /** Whether newer events are being held back because the user is reading the list. */
  readonly isPaused: boolean;
}

interface WindowOptions {
  readonly size: number;
  readonly filter?: LogFilter;
  /** The exclusive end offset. By default, the page ends at the moment selected in the URL. */
  readonly before?: number | undefined;
  /** While this is true no row is removed, because the user may be reading it. */
  readonly isHeld?: () => boolean;
}

const FIRST_READ_RECORDS = 300;
const READ_RECORDS = 2000;
/** How many records a search normally reads before it gives up. This covers the largest batch. */
const SEARCHED_RECORDS = 12_000;
/**
 * The higher limit for a search that has a filter, or is counting a failed broker's partitions. A
 * window that is further behind than this searches again instead of catching up.
 */
const MAX_SEARCHED_RECORDS = 100_000;
const MAX_BATCHES = 20_000;
const MAX_HELD_EVENTS = 200;
const PAUSE_MS = 200;

export function useEvents(options: WindowOptions): Query<EventPage> {
  const before = endOffsetOf(options.before);
  const inputs = [atOffset.value, options.size, options.filter, before];
  const range = useMemo(() => new LogWindow({ ...options, before }), [JSON.stringify(inputs)]);
  return useQuery<EventPage>(inputs, ({ signal }, show) => range.update(signal, show), {
    reloadOn: options.before === undefined ? "commit" : "never",
    pauseMs: PAUSE_MS,
  });
}

/** The end of a page of the log, limited to the moment in the URL. */
export function endOffsetOf(before = Number.MAX_SAFE_INTEGER): number {
  return Math.min(before, (atOffset.value ?? before) + 1);
}

class LogWindow {
  readonly #options: WindowOptions & { readonly before: number };
  #collector = new EventCollector();
  #startOffset = 0;
  /** Null until the backward search is complete. */
  #endOffset: number | null = null;
  #logStartOffset = 0;
  #isOldestPartial = false;

  constructor(options: WindowOptions & { readonly before: number }) {
    this.#options = options;
  }

  async update(signal: AbortSignal, show: (page: EventPage) => void): Promise<EventPage> {
    const { size, isHeld = () => false } = this.#options;
    if (isHeld() && this.#events().length >= size + MAX_HELD_EVENTS) {
      show({ ...this.#page(), isPaused: true });
      while (isHeld() && !signal.aborted) await sleep(PAUSE_MS, signal);
    }
    const from = this.#endOffset;
    if (
      from === null ||
      newestOffset.peek() - from > MAX_SEARCHED_RECORDS ||
      this.#collector.batchCount > MAX_BATCHES
    ) {
      await this.#search(signal, show);
      this.#trim();
    } else {
      await this.#catchUp(from, signal);
      if (!isHeld()) this.#trim();
    }
    return this.#page();
  }

  async #search(signal: AbortSignal, show: (page: EventPage) => void): Promise<void> {
    const { size, filter = {}, before } = this.#options;
    const isFiltered = Object.values(filter).some((value) => value !== undefined);
    this.#collector = new EventCollector();
    this.#startOffset = before;
    this.#endOffset = null;
    let endOffset = before;
    let searched = 0;
    for (let maxRecords = FIRST_READ_RECORDS; ; maxRecords = READ_RECORDS) {
      await whenActive(signal);
      const { value } = await api().log.read({
        ...filter,
        before: this.#startOffset,
        maxRecords,
        signal,
      });
      await this.#collect(value.data, signal);
      endOffset = Math.min(endOffset, value.high_watermark);
      // Cap what one read counts for, because a read replica can skip any number of idle batches.
      searched += Math.min(
        Math.min(this.#startOffset, endOffset) - value.next_offset,
        READ_RECORDS,
      );
      this.#startOffset = value.next_offset;
      this.#logStartOffset = value.log_start_offset;
      const events = this.#events();
      const oldest = events.at(-1);
      const hasOlder = value.next_offset > value.log_start_offset;
      this.#isOldestPartial =
        hasOlder && oldest !== undefined && oldest.firstOffset <= value.next_offset;
      const limit =
        isFiltered || oldest?.kind === "broker" ? MAX_SEARCHED_RECORDS : SEARCHED_RECORDS;
      if (!hasOlder || events.length > size || searched >= limit) break;
      show(this.#page());
      // The other reads of the screen go first.
      if (maxRecords === FIRST_READ_RECORDS) await sleep(PAUSE_MS, signal);
    }
    this.#endOffset = endOffset;
  }

  async #catchUp(from: number, signal: AbortSignal): Promise<void> {
    const lastOffset = newestOffset.peek();
    for (let offset = from; offset <= lastOffset; offset = this.#endOffset) {
      await whenActive(signal);
      // If this read fails, the next update starts a new search, as the log may have been cleaned.
      this.#endOffset = null;
      const { value } = await api().log.read({
        ...this.#options.filter,
        offset,
        maxRecords: READ_RECORDS,
        waitMs: PAUSE_MS,
        signal,
      });
      await this.#collect(value.data, signal);
      this.#endOffset = value.next_offset;
    }
  }

  async #collect(records: readonly LogRecord[], signal: AbortSignal): Promise<void> {
    const { size, filter: { types } = {} } = this.#options;
    for (const record of records) this.#collector.add(record);
    if (types === undefined || types.includes("NO_OP_RECORD")) return;
    // An election's reason is in the NoOpRecord after it. Adding that type to the filter would read
    // every idle batch.
    const elections = records.filter(({ type }) => type === "LEADER_CHANGE").slice(0, size);
    for (const { batch_last_offset: last } of elections) {
      await whenActive(signal);
      const [next] = (await api().log.read({ offset: last + 1, maxRecords: 1, signal })).value.data;
      if (next?.type === "NO_OP_RECORD" && electionReason(next.cause) !== null)
        this.#collector.add(next);
    }
  }

  #trim(): void {
    const events = this.#events();
    // If we read only the end of the oldest batch, we may lack the record that names its topic.
    // Leave that batch for the next page, which shows all of it.
    const isFragment =
      this.#isOldestPartial && events.length > 1 && events.at(-1)?.kind === "other";
    const removed = events[this.#options.size] ?? (isFragment ? events.at(-1) : undefined);
    if (removed === undefined) return;
    this.#startOffset = removed.lastOffset + 1;
    this.#isOldestPartial = false;
    this.#collector.forgetBelow(this.#startOffset);
  }

  #events(): LogEvent[] {
    return this.#collector
      .events()
      .filter(({ kind }) => kind !== "bookkeeping")
      .reverse();
  }

  #page(): EventPage {
    const events = this.#events();
    const olderOffset = Math.min(
      this.#startOffset,
      events.at(-1)?.firstOffset ?? this.#startOffset,
    );
    return {
      events,
      olderOffset: olderOffset > this.#logStartOffset ? olderOffset : null,
      logStartOffset: this.#logStartOffset,
      isOldestPartial: this.#isOldestPartial,
      isSearching: this.#endOffset === null,
      isPaused: false,
    };
  }
}

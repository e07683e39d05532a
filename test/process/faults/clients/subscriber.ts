/**
 * Follows the log over Server-Sent Events. When a stream ends, it continues at another gateway with
 * its Last-Event-ID. Some subscribers also end streams themselves.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { EventStreamParser } from "../../../../client/calls/event-stream.ts";
import type { Prng } from "../../../../src/base/prng.ts";
import type { Quorate } from "../../../harness/quorate.ts";
import type { Attempt, AttemptEnd } from "../checks/exchanges.ts";
import { type Bodies, SeenEvents } from "../checks/seen-events.ts";
import type { Run } from "../driver/run.ts";
import { drawGateway, failureOf, urlOf } from "./gateways.ts";

const BACKOFF_MS = 50;
/**
 * Timeout without events: twice the heartbeat interval of a feed, because its process may be frozen
 * for a while.
 */
const SILENCE_MS = 20_000;
const MAX_EVENTS_BEFORE_LEAVING = 3000;

interface SubscriberOptions {
  readonly number: number;
  /** Such as "type=TOPIC_RECORD"; "" for all records. */
  readonly filter: string;
  /** The first offset; null for the end of the log. */
  readonly fromOffset: number | null;
  /** Whether it ends its stream itself from time to time. */
  readonly leaves: boolean;
}

export class Subscriber {
  readonly options: SubscriberOptions;
  readonly seen: SeenEvents;
  /** The streams that failed. */
  readonly attempts: Attempt[] = [];
  readonly #quorate: Quorate;
  readonly #prng: Prng;
  #lastEventId: string | null = null;
  #fromOffset: number | null;
  #current: AbortController | null = null;
  #isOver = false;
  #ended: Promise<void> = Promise.resolve();
  streams = 0;

  constructor(options: SubscriberOptions, run: Run, bodies: Bodies) {
    this.options = options;
    this.#quorate = run.quorate;
    this.#prng = run.newPrng();
    this.#fromOffset = options.fromOffset;
    this.seen = new SeenEvents(bodies);
  }

  get name(): string {
    const { number, filter } = this.options;
    return `subscriber ${number}${filter === "" ? "" : ` (${filter})`}`;
  }

  /** The first offset of the subscription; null before the first successful connection. */
  get fromOffset(): number | null {
    return this.#fromOffset;
  }

  /** The last received offset. */
  get position(): number {
    return Number.parseInt(this.#lastEventId ?? "-1", 10);
  }

  start(): void {
    this.#ended = this.#run();
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    this.#current?.abort();
    await this.#ended;
  }

  async #run(): Promise<void> {
    while (!this.#isOver) {
      const failedId = this.attempts.at(-1)?.controllerId;
      const controllerId = await drawGateway(this.#quorate, this.#prng, failedId);
      if (this.#isOver) return;
      const invokedAt = performance.now();
      const end = await this.#follow(controllerId);
      if (end !== null) {
        this.attempts.push({ controllerId, invokedAt, endedAt: performance.now(), end });
        await sleep(BACKOFF_MS);
      }
    }
  }

  /** Reads one stream to its end; null when it ended without an error. */
  async #follow(controllerId: number): Promise<AttemptEnd | null> {
    const abort = new AbortController();
    this.#current = abort;
    let isSilent = false;
    const watchdog = setTimeout(() => {
      isSilent = true;
      abort.abort();
    }, SILENCE_MS);
    try {
      const response = await fetch(this.#url(controllerId), {
        signal: abort.signal,
        headers: this.#lastEventId === null ? {} : { "Last-Event-ID": this.#lastEventId },
      });
      if (response.status !== 200 || response.body === null) {
        return { kind: "answered", status: response.status, message: await response.text() };
      }
      this.streams += 1;
      // The subscription starts after the offset in the response headers, even if it is interrupted
      // before the first event.
      this.#fromOffset ??= Number(response.headers.get("quorate-offset")) + 1;
      await this.#read(response.body, watchdog);
      return null;
    } catch (error) {
      if (isSilent) return { kind: "given-up" };
      return this.#isOver ? null : failureOf(error);
    } finally {
      clearTimeout(watchdog);
    }
  }

  #url(controllerId: number): string {
    const query = [
      ...(this.#fromOffset === null ? [] : [`offset=${this.#fromOffset}`]),
      ...(this.options.filter === "" ? [] : [this.options.filter]),
    ];
    const feed = urlOf(this.#quorate, controllerId, "/log/feed");
    return query.length === 0 ? feed : `${feed}?${query.join("&")}`;
  }

  async #read(body: ReadableStream<Uint8Array>, watchdog: NodeJS.Timeout): Promise<void> {
    const parser = new EventStreamParser();
    let left = this.options.leaves ? this.#prng.below(MAX_EVENTS_BEFORE_LEAVING) : Infinity;
    for await (const piece of body) {
      watchdog.refresh();
      for (const { id, data } of parser.push(piece)) {
        if (left <= 0) return;
        this.#lastEventId = id ?? this.#lastEventId;
        if (data === null) continue;
        this.seen.add(this.position, data);
        left -= 1;
      }
      if (left <= 0) return;
    }
  }
}

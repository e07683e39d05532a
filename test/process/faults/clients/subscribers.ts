/** The subscribers of the log: most read all of it, the others use filters. */

import { setTimeout as sleep } from "node:timers/promises";
import { waitUntil } from "../../../harness/kafka/deadline.ts";
import { aboutTopic, feedViolation, ofTypes } from "../checks/feed-check.ts";
import { type LogRecord, readLog } from "../checks/log-record.ts";
import type { Bodies } from "../checks/seen-events.ts";
import type { Run } from "../driver/run.ts";
import { Subscriber } from "./subscriber.ts";

const CATCH_UP_MS = 60_000;
const POLL_MS = 20;
const LEAVES_EVERY = 4;

/** A filter with the records that it must return; null when only the server can determine them. */
interface Filter {
  readonly query: string;
  readonly part: ((log: readonly LogRecord[]) => LogRecord[]) | null;
}

/** The filters of every ten subscribers. */
const FILTERS: readonly Filter[] = [
  ...Array.from({ length: 6 }, () => ({
    query: "",
    part: (log: readonly LogRecord[]) => [...log],
  })),
  {
    query: "type=TOPIC_RECORD,REMOVE_TOPIC_RECORD",
    part: (log) => ofTypes(log, ["TOPIC_RECORD", "REMOVE_TOPIC_RECORD"]),
  },
  { query: "topic=counter-0", part: (log) => aboutTopic(log, "counter-0") },
  { query: "topic=contended-1", part: (log) => aboutTopic(log, "contended-1") },
  { query: "broker=102&type=PARTITION_RECORD,REGISTER_BROKER_RECORD", part: null },
];

export class Subscribers {
  readonly all: readonly Subscriber[];
  readonly #run: Run;

  constructor(count: number, run: Run) {
    const bodies: Bodies = new Map();
    this.#run = run;
    this.all = Array.from({ length: count }, (_, number) => {
      const filter = filterOf(number).query;
      // Every second round of filters starts at the end of the log.
      const fromOffset = Math.floor(number / FILTERS.length) % 2 === 0 ? 0 : null;
      const leaves = number % LEAVES_EVERY === 0;
      return new Subscriber({ number, filter, fromOffset, leaves }, run, bodies);
    });
  }

  /** Resolves when all are connected. */
  async start(): Promise<void> {
    for (const subscriber of this.all) subscriber.start();
    await waitUntil("all subscribers are connected", CATCH_UP_MS, () =>
      this.all.every(({ streams }) => streams > 0),
    );
  }

  /** Waits until all have reached an offset, and describes those that have not. */
  async reach(lastOffset: number): Promise<string[]> {
    const giveUpMs = performance.now() + CATCH_UP_MS;
    for (;;) {
      const late = this.all.filter(({ position }) => position < lastOffset);
      if (late.length === 0) return [];
      if (performance.now() > giveUpMs) {
        return late.map(({ name, position }) => `${name} is at ${position}, not at ${lastOffset}`);
      }
      await sleep(POLL_MS);
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.all.map((subscriber) => subscriber.stop()));
  }

  /** Describes the subscribers whose events differ from the log. */
  async violations(log: readonly LogRecord[]): Promise<string[]> {
    const lastOffset = log.length - 1;
    const parts = new Map<Filter, readonly LogRecord[]>();
    for (const filter of new Set(this.all.map(({ options }) => filterOf(options.number)))) {
      const part = filter.part ?? (() => readLog(this.#run.quorate, lastOffset, filter.query));
      parts.set(filter, await part(log));
    }
    return this.all.flatMap(({ name, seen, fromOffset, options }) => {
      if (fromOffset === null) return [`${name} never connected`];
      const part = parts.get(filterOf(options.number)) ?? [];
      return feedViolation({ name, seen, fromOffset, lastOffset }, part) ?? [];
    });
  }
}

function filterOf(number: number): Filter {
  return FILTERS[number % FILTERS.length] as Filter;
}

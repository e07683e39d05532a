// `quorate log`: prints the committed log as sentences or as records, one per line.

import type { LogFilter } from "../../client/areas/log.ts";
import type { LogRecord } from "../../client/generated/types.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { EventCollector, type LogEvent } from "../../client/sentences/events.ts";
import { printable } from "../../host/output/table.ts";
import { logJson } from "../../src/base/log-json.ts";
import { ANONYMOUS } from "../../src/state/model/principal.ts";
import { timeText } from "../command/moment.ts";

interface LogRange extends LogFilter {
  /** The first offset; when absent the start of the log, or its end with `follow`. */
  readonly from?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface LogCommand extends LogRange {
  /** Whether to continue with records as they are committed. */
  readonly follow: boolean;
  /** Whether to print records instead of sentences. */
  readonly records?: boolean | undefined;
  readonly json?: boolean | undefined;
  /** Selects the changes that this principal has made. */
  readonly principal?: string | undefined;
  /** Receives remarks for the standard error. */
  readonly note?: ((text: string) => void) | undefined;
}

/** Yields records in log order, and null whenever there are no more for now. */
type Parts = AsyncGenerator<readonly LogRecord[] | null, void, undefined>;

/** `--follow` fails after the gateway has been unreachable for this long. */
const MAX_DISCONNECTED_MS = 300_000;
/**
 * After this pause we print an unfinished event, because a filter may have hidden its last record.
 */
const IDLE_MS = 250;
const RECENT_EVENTS = 5;
/** Names both reasons, because a migrated cluster's log can contain changes of either kind. */
const WITHOUT_AUTHOR =
  "Some changes have no author. Apache's controllers never record one. Quorate records none for clients without authentication, such as those of a PLAINTEXT listener, but its audit log shows them as User:ANONYMOUS.";

export async function* logLines(
  client: QuorateClient,
  { follow, records = false, json = false, principal, note, ...range }: LogCommand,
): AsyncGenerator<string, void, undefined> {
  const collector = new EventCollector();
  let lacksAuthor = false;
  let isExplained = false;
  for await (const part of follow ? followed(client, range) : committed(client, range)) {
    const selected = (part ?? []).filter(
      ({ cause }) => principal === undefined || cause?.principal === principal,
    );
    if (records) {
      yield* selected.map((record) => (json ? logJson(record) : recordLine(record)));
      continue;
    }
    for (const record of selected) collector.add(record);
    const events = (part === null ? collector.takeAll() : collector.take()).filter(changesMetadata);
    yield* events.map((event) => (json ? logJson(event) : eventLine(event)));
    lacksAuthor ||= events.some(isAnonymous);
    if (part !== null || !lacksAuthor || isExplained) continue;
    note?.(WITHOUT_AUTHOR);
    isExplained = true;
  }
}

/** The last events, oldest first. */
export async function recentEventLines(client: QuorateClient): Promise<string[]> {
  const { value } = await client.log.read({ before: Number.MAX_SAFE_INTEGER, maxRecords: 2000 });
  const collector = new EventCollector();
  // Skip a batch that we read only in part, because its sentence would have the wrong counts.
  for (const record of value.data)
    if (record.batch_base_offset >= value.next_offset) collector.add(record);
  return collector.events().filter(changesMetadata).slice(-RECENT_EVENTS).map(eventLine);
}

function changesMetadata({ kind }: LogEvent): boolean {
  return kind !== "bookkeeping";
}

/** We look only at topics, because the controller changes other things by itself too. */
function isAnonymous({ topicAction, principal }: LogEvent): boolean {
  return topicAction !== null && (principal ?? ANONYMOUS) === ANONYMOUS;
}

async function* committed(client: QuorateClient, { from, ...rest }: LogRange): Parts {
  for (let offset = from; ; ) {
    const { value } = await client.log.read({ offset, ...rest });
    yield value.data;
    if (value.next_offset >= value.high_watermark) break;
    offset = value.next_offset;
  }
  yield null;
}

async function* followed(client: QuorateClient, range: LogRange): Parts {
  // Fail now if the URL or the token is wrong. The feed would keep retrying.
  await client.caller({ signal: range.signal });
  const ended = new AbortController();
  const signal = AbortSignal.any([ended.signal, range.signal ?? ended.signal]);
  const feed = client.log.feed({ ...range, signal, timeoutMs: MAX_DISCONNECTED_MS });
  try {
    for (;;) {
      const next = feed.next();
      if (await isIdle(next)) yield null;
      const { done, value } = await next;
      yield done === true ? null : [value];
      if (done === true) return;
    }
  } finally {
    ended.abort();
    await feed.return();
  }
}

function isIdle(next: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, IDLE_MS, true);
    const settled = (): void => {
      clearTimeout(timer);
      resolve(false);
    };
    next.then(settled, settled);
  });
}

function eventLine({ lastOffset, timestampMs, text }: LogEvent): string {
  return `${lastOffset} ${timeText(timestampMs)} ${printable(text)}`;
}

function recordLine({ offset, timestamp_ms: timestampMs, type, data }: LogRecord): string {
  return `${offset} ${timeText(timestampMs)} ${type} ${logJson(data as object)}`;
}

// `quorate log`: prints the committed log as sentences or as records, one per line.

import type { LogFilter } from "../../client/areas/log.ts";
import type { LogRecord } from "../../client/generated/types.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { electionReason } from "../../client/sentences/causes.ts";
import { EventCollector, type LogEvent } from "../../client/sentences/events.ts";
import { grouped } from "../../client/sentences/words.ts";
import { printable } from "../../host/output/table.ts";
import { logJson } from "../../src/base/log-json.ts";
import { ANONYMOUS } from "../../src/state/model/principal.ts";
import { timeText } from "../command/moment.ts";
import { isPending } from "./is-pending.ts";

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
/** A shorter gap between two connections of `--follow` is routine. */
const QUIET_RECONNECT_MS = 5000;
const RECENT_EVENTS = 5;
const RECENT_RECORDS = 2000;
const TOPIC_RECORDS: readonly string[] = ["TOPIC_RECORD", "REMOVE_TOPIC_RECORD"];
/** Names both reasons, because a migrated cluster's log can contain changes of either kind. */
const WITHOUT_AUTHOR =
  "Some changes have no author. Apache's controllers never record one. Quorate records none for clients without authentication, such as those of a PLAINTEXT listener, but its audit log shows them as User:ANONYMOUS.";

export async function* logLines(
  client: QuorateClient,
  { follow, records = false, json = false, principal, note, ...range }: LogCommand,
): AsyncGenerator<string, void, undefined> {
  const { read, isSelected } = selectionOf(range, { records, principal });
  const collector = new EventCollector();
  let lacksAuthor = false;
  let isExplained = false;
  for await (const part of follow ? followed(client, read, note) : committed(client, read)) {
    const selected = (part ?? []).filter(isSelected);
    // The filter hides these changes, although the principal may have made them.
    if (principal !== undefined) lacksAuthor ||= (part ?? []).some(isWithoutAuthor);
    if (records) {
      yield* selected.map((record) => (json ? logJson(record) : recordLine(record)));
    } else {
      for (const record of selected) collector.add(record);
      const events = (part === null ? collector.takeAll() : collector.take()).filter(
        changesMetadata,
      );
      yield* events.map((event) => (json ? logJson(event) : eventLine(event)));
      lacksAuthor ||= events.some(isAnonymous);
    }
    if (part !== null || !lacksAuthor || isExplained) continue;
    note?.(WITHOUT_AUTHOR);
    isExplained = true;
  }
}

/** Divides the filter into the part that the gateway applies, and the part that we apply. */
function selectionOf(
  range: LogRange,
  { records, principal }: Pick<LogCommand, "records" | "principal">,
): { readonly read: LogRange; isSelected(record: LogRecord): boolean } {
  // The reason for an election is in the NoOpRecord after it. Asking for that type would read
  // every idle batch, so we read all types instead.
  const types = !records && range.types?.includes("LEADER_CHANGE") ? range.types : null;
  return {
    read: types === null ? range : { ...range, types: undefined },
    isSelected: ({ type, cause }) =>
      (principal === undefined || cause?.principal === principal) &&
      (types === null || types.includes(type) || electionReason(cause) !== null),
  };
}

/** The last events, oldest first. */
export async function recentEventLines(client: QuorateClient): Promise<string[]> {
  const before = Number.MAX_SAFE_INTEGER;
  const { value } = await client.log.read({ before, maxRecords: RECENT_RECORDS });
  const collector = new EventCollector();
  // Skip a batch that we read only in part, because its sentence would have the wrong counts.
  for (const record of value.data)
    if (record.batch_base_offset >= value.next_offset) collector.add(record);
  const events = collector.events().filter(changesMetadata);
  // An event can span many batches, so the oldest one may have begun before what we read.
  const isCut = value.next_offset > value.log_start_offset && events.length <= RECENT_EVENTS;
  const cut = `These events cover only the last ${grouped(value.data.length)} records. \`quorate log\` shows all of them.`;
  return [...(isCut ? [cut] : []), ...events.slice(-RECENT_EVENTS).map(eventLine)];
}

function isWithoutAuthor({ type, cause }: LogRecord): boolean {
  return TOPIC_RECORDS.includes(type) && cause?.principal === undefined;
}

function changesMetadata({ kind }: LogEvent): boolean {
  return kind !== "bookkeeping";
}

/** We look only at topics, because the controller changes other things by itself too. */
function isAnonymous({ topicAction, principal }: LogEvent): boolean {
  return topicAction !== null && (principal ?? ANONYMOUS) === ANONYMOUS;
}

async function* committed(client: QuorateClient, { from, ...rest }: LogRange): Parts {
  for (let offset = from; ;) {
    const { value } = await client.log.read({ offset, ...rest });
    yield value.data;
    if (value.next_offset >= value.high_watermark) break;
    offset = value.next_offset;
  }
  yield null;
}

async function* followed(client: QuorateClient, range: LogRange, note: LogCommand["note"]): Parts {
  // Fail now if the URL or the token is wrong. The feed would keep retrying.
  await client.caller({ signal: range.signal });
  const ended = new AbortController();
  const signal = AbortSignal.any([ended.signal, range.signal ?? ended.signal]);
  const onConnection = outageNotes(note, signal);
  const feed = client.log.feed({ ...range, signal, onConnection, timeoutMs: MAX_DISCONNECTED_MS });
  try {
    for (;;) {
      const next = feed.next();
      if (await isPending(next, IDLE_MS)) yield null;
      const { done, value } = await next;
      yield done === true ? null : [value];
      if (done === true) return;
    }
  } finally {
    ended.abort();
    await feed.return();
  }
}

/** Tells the user about a lost connection, which would otherwise look like a quiet cluster. */
function outageNotes(note: LogCommand["note"], signal: AbortSignal): (isOpen: boolean) => void {
  let timer: NodeJS.Timeout | undefined;
  let isNoted = false;
  signal.addEventListener("abort", () => clearTimeout(timer));
  return (isOpen) => {
    clearTimeout(timer);
    if (isOpen && isNoted) note?.("Reconnected. The log continues without a gap.");
    isNoted = false;
    if (isOpen || signal.aborted) return;
    timer = setTimeout(() => {
      isNoted = true;
      note?.("The connection is lost, so newer changes are not shown yet. Reconnecting.");
    }, QUIET_RECONNECT_MS);
  };
}

function eventLine({ lastOffset, timestampMs, text }: LogEvent): string {
  return `${lastOffset} ${timeText(timestampMs)} ${printable(text)}`;
}

function recordLine({ offset, timestamp_ms: timestampMs, type, data }: LogRecord): string {
  return `${offset} ${timeText(timestampMs)} ${type} ${logJson(data as object)}`;
}

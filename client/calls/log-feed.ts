/** Follows the log over several event streams: when one ends or breaks, the next one continues after the last record. */

import { integerHeader } from "../http/api-response.ts";
import { sleep } from "../http/backoff.ts";
import { chunksOf } from "../http/body.ts";
import { QuorateError } from "../http/quorate-error.ts";
import type { OpenResponse } from "../http/transport.ts";
import { EventStreamParser } from "./event-stream.ts";

/** Opens a stream after `lastEventId` or, when it is null, at `offset` or the end of the log. */
type OpenFeed = (from: {
  readonly lastEventId: number | null;
  readonly offset: number | undefined;
}) => Promise<OpenResponse>;

/** The gateway sends at least a comment every 10 s. */
const SILENCE_MS = 30_000;
/** After this time without an event, the client checks whether another gateway should serve the feed. */
const STALL_MS = 5000;
const PAUSE_MS = 1000;
const MAX_PAUSE_MS = 10_000;

/** Yields every record once and in order, until the signal aborts. Throws when no stream can be opened. */
export async function* followLog<R>(
  open: OpenFeed,
  { from, signal }: { readonly from: number | undefined; readonly signal: AbortSignal | undefined },
): AsyncGenerator<R, void, undefined> {
  const feed: Feed = { lastSeen: null, pauseMs: PAUSE_MS };
  while (!signal?.aborted) {
    const stream = await openOrEnd(
      () => open({ lastEventId: feed.lastSeen, offset: from }),
      signal,
    );
    if (stream === null) return;
    // A feed from the end of the log keeps its position when the first stream breaks before its first event.
    if (from === undefined)
      feed.lastSeen ??= integerHeader(stream.response.headers, "Quorate-Offset");
    yield* recordsOf<R>(stream, feed);
    await sleep(Math.min(feed.pauseMs, MAX_PAUSE_MS), signal);
  }
}

/** The position of a feed. */
interface Feed {
  /** The id of the last event; null before the first one. */
  lastSeen: number | null;
  /** The time to wait before the next stream is opened. */
  pauseMs: number;
}

/** The new records of one stream, until it ends or breaks. */
async function* recordsOf<R>(stream: OpenResponse, feed: Feed): AsyncGenerator<R, void, undefined> {
  const parser = new EventStreamParser();
  const chunks = chunksOf(stream, SILENCE_MS);
  void endWhenSuperseded(stream, feed);
  try {
    for (let chunk = await nextOf(chunks); chunk !== null; chunk = await nextOf(chunks)) {
      for (const { id, data } of parser.push(chunk)) {
        const offset = id === null || id === "" ? Number.NaN : Number(id);
        if (!Number.isSafeInteger(offset) || offset <= (feed.lastSeen ?? -1)) continue;
        feed.lastSeen = offset;
        if (data !== null) yield recordIn(data) as R;
      }
      feed.pauseMs = parser.retryMs ?? feed.pauseMs;
    }
  } finally {
    stream.timer.end();
    await chunks.return();
  }
}

/** A gateway that is cut off from the quorum keeps its stream open and sends only comments, so the stream itself never fails. */
async function endWhenSuperseded({ timer, isSuperseded }: OpenResponse, feed: Feed): Promise<void> {
  if (isSuperseded === null) return;
  for (;;) {
    const { lastSeen } = feed;
    await sleep(STALL_MS, timer.signal);
    if (timer.signal.aborted) return;
    if (feed.lastSeen === lastSeen && (await isSuperseded())) timer.end();
  }
}

/** The next chunk; null when the stream has ended or failed. A failure is no error: the next stream continues. */
async function nextOf(chunks: AsyncGenerator<Uint8Array, void>): Promise<Uint8Array | null> {
  try {
    return (await chunks.next()).value ?? null;
  } catch {
    return null;
  }
}

/** Opens a stream; null when the signal has aborted. */
async function openOrEnd(
  open: () => Promise<OpenResponse>,
  signal: AbortSignal | undefined,
): Promise<OpenResponse | null> {
  try {
    return await open();
  } catch (error) {
    if (signal?.aborted) return null;
    throw error;
  }
}

function recordIn(data: string): unknown {
  try {
    return JSON.parse(data);
  } catch (cause) {
    const facts = { status: null, errorCode: null, cause };
    throw new QuorateError("Cannot follow the log: an event is not JSON.", facts);
  }
}

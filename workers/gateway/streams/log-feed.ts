/**
 * Streams committed records as Server-Sent Events, once and in order across changes of the leader. Nothing is buffered: the
 * next records are read when the client has received the last ones.
 */

import { BoundedCache } from "../../../src/base/bounded-cache.ts";
import type { LogFilter } from "../../../src/controller/api/api.ts";
import type { LogRecordJson } from "../../../src/controller/api/log-record.ts";
import type { ApiReply } from "../../../src/controller/call-table.ts";
import { MEMORY } from "../../../src/limits/limits.ts";
import { wait } from "../../bindings/timers.ts";
import { HttpError } from "../http/kafka-error.ts";
import type { NextPart } from "../http/transfers.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";

const MAX_RECORDS = 500;
/** The longest time without an event or a heartbeat. */
const HEARTBEAT_MS = 10_000;
/** Below the platform's limit on calls per request. The client then reconnects with Last-Event-ID. */
const MAX_READS = 400;
const RETRY_MS = 1000;
/** The pause after a read that exceeded the request rate. */
const THROTTLED_MS = 1000;
/** The error code when the limit of waiting reads is reached. The stream ends, and the client reconnects later. */
const WAIT_LIMIT_REACHED = 42901;
const WAIT_LIMIT_RETRY_MS = 10_000;

interface FeedOptions {
  readonly fromOffset: number;
  readonly filter?: LogFilter;
  /** Must be the same function for all feeds, because they share encoded events. */
  toJson(record: LogRecordJson): object;
}

const encoder = new TextEncoder();

export function logFeed(quorumClient: QuorumClient, options: FeedOptions): NextPart {
  const { filter, toJson } = options;
  let nextOffset = options.fromOffset;
  let parts = 0;
  let isOver = false;

  /** The next bytes of the stream; never empty, because the platform would stop reading. */
  async function nextEvents(): Promise<Uint8Array> {
    try {
      const reply = await quorumClient.log({
        form: "records",
        fromOffset: nextOffset,
        maxRecords: MAX_RECORDS,
        maxWaitMs: HEARTBEAT_MS,
        together: true,
        ...(filter === undefined ? {} : { filter }),
      });
      nextOffset = reply.nextOffset;
      return eventsOf(reply, toJson);
    } catch (error) {
      return encoder.encode(await errorComment(error));
    }
  }

  async function errorComment(error: unknown): Promise<string> {
    if (!(error instanceof HttpError)) throw error;
    if (error.status === 503) return ": no active controller\n\n";
    if (error.errorCode === WAIT_LIMIT_REACHED) {
      // Other streams may have ended when the client reconnects.
      isOver = true;
      return `retry: ${WAIT_LIMIT_RETRY_MS}\n: ${error.message}\n\n`;
    }
    if (error.status === 429) {
      await wait(quorumClient.timers, THROTTLED_MS);
      return ": too many requests\n\n";
    }
    // The token has expired or the permission was revoked, so the stream ends.
    isOver = true;
    return `: ${error.status} ${error.message}\n\n`;
  }

  return () => {
    if (isOver || parts > MAX_READS) return null;
    parts += 1;
    return parts === 1 ? encoder.encode(`retry: ${RETRY_MS}\n\n`) : nextEvents();
  };
}

type LogReply = Extract<ApiReply, { kind: "log" }>;

/** The encoded events of a reply by its cache key: all feeds that wait for the same records send the same bytes. */
const encodedEvents = new BoundedCache<string, Uint8Array>(MEMORY.httpCacheBytes / 2);

function eventsOf(reply: LogReply, toJson: FeedOptions["toJson"]): Uint8Array {
  const { json } = reply;
  if (json === undefined) return encodeEvents(reply, toJson);
  const cached = encodedEvents.get(json);
  if (cached !== undefined) return cached;
  const events = encodeEvents(reply, toJson);
  return encodedEvents.set(json, events, json.length + events.length);
}

function encodeEvents({ records, nextOffset }: LogReply, toJson: FeedOptions["toJson"]) {
  const events = records.map(
    (record) => `id: ${record.offset}\ndata: ${JSON.stringify(toJson(record))}\n\n`,
  );
  const lastOffset = records.at(-1)?.offset ?? -1;
  // Moves the client's position past records that the filter left out, so that they are not read again after a reconnect.
  const position = lastOffset + 1 < nextOffset ? `: heartbeat\nid: ${nextOffset - 1}\n\n` : "";
  return encoder.encode(events.join("") + position || ": heartbeat\n\n");
}

/**
 * Streams committed records as Server-Sent Events, once and in order across changes of the leader. Nothing is buffered: the
 * next records are read when the client has received the last ones.
 */

import { BoundedCache } from "../../../src/base/bounded-cache.ts";
import type { LogFilter } from "../../../src/controller/api/api.ts";
import type { LogRecordJson } from "../../../src/controller/api/log-record.ts";
import type { ApiReply } from "../../../src/controller/call-table.ts";
import { MEMORY } from "../../../src/limits/limits.ts";
import type { NextPart } from "../http/transfers.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { eventStream, HEARTBEAT_MS } from "./event-stream.ts";

const MAX_RECORDS = 500;
const RETRY_MS = 1000;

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
  return eventStream(quorumClient.timers, {
    opening: encoder.encode(`retry: ${RETRY_MS}\n\n`),
    canEnd: () => true,
    async nextEvents() {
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
    },
  });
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

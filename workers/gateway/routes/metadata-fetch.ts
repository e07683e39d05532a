/**
 * The routes with which a client fetches the metadata and keeps its copy up to date. `GET updates`
 * first returns the current metadata, and then the changes. Each response contains a position,
 * which the client sends with its next request. `GET watch` repeats the same read in a loop, and
 * sends the results as Server-Sent Events. See docs/internals/watches.md.
 */

import * as v from "valibot";
import {
  isBehind,
  MAX_WATCH_WAIT_MS,
  MAX_WATCHED_TOPICS,
} from "../../../src/controller/call-data/watch.ts";
import { parsePosition } from "../../../src/controller/requests/reads/queries/watch/watch-position.ts";
import { isDev } from "../../bindings/host.ts";
import { badRequest } from "../http/kafka-error.ts";
import { admitted, responseBody } from "../routing/bodies.ts";
import { CLUSTER } from "../routing/cluster-path.ts";
import { integerText, text } from "../routing/input.ts";
import { brokerId, isTopicName } from "../routing/parameters.ts";
import { READ_CLUSTER, type Route, route } from "../routing/route.ts";
import type { Call } from "../routing/route-context.ts";
import { updatesJson, watchPosition } from "../routing/updates.ts";
import { LOG_SCHEMAS } from "../schemas/log-schemas.ts";
import { watchStream } from "../streams/watch-stream.ts";
import { eventResponse } from "./log.ts";

const filterQuery = {
  broker: v.optional(
    v.pipe(
      brokerId,
      v.description(
        "Send only brokers, features, the configs of this broker, and the partitions with a replica on it, with their topics and topic configs.",
      ),
    ),
  ),
  topics: v.optional(
    v.pipe(
      text(8000),
      v.description(
        `Send only brokers, features, and these topics with their partitions and configs: up to ${MAX_WATCHED_TOPICS} names, separated by commas.`,
      ),
    ),
  ),
};

interface FilterQuery {
  readonly broker?: number | undefined;
  readonly topics?: string | undefined;
}

const INVALID_TOPICS = {
  400: `topics has an invalid name, or more than ${MAX_WATCHED_TOPICS} names.`,
};

/** Throws 400 for an invalid list. */
function watchedTopics(list: string | undefined): string[] | null {
  const names = list?.split(",") ?? null;
  if (names === null || (names.length <= MAX_WATCHED_TOPICS && names.every(isTopicName)))
    return names;
  throw badRequest(
    `Invalid query parameter "topics". Allowed: 1 to ${MAX_WATCHED_TOPICS} topic names, separated by commas.`,
  );
}

/**
 * Returns a function that reads the events after a position. A client that has caught up waits for
 * the next change. A client that is behind may get a large response, so it waits for memory first.
 */
function readerOf({ context, quorumClient, query }: Call<unknown, FilterQuery, unknown>) {
  const filter = { brokerId: query.broker ?? null, topics: watchedTopics(query.topics) };
  return (position: string | null, maxWaitMs: number) => {
    if (!isBehind(position)) return quorumClient.call("watch", { filter, position, maxWaitMs });
    const read = () => quorumClient.call("watch", { filter, position, maxWaitMs: 0 });
    const start = position === null ? null : parsePosition(position);
    const changesOffset = start?.imagePage === null ? start.endOffset : undefined;
    return admitted(context, read, { isBrokerRead: filter.brokerId !== null, changesOffset });
  };
}

const updates = route({
  method: "GET",
  path: `${CLUSTER}/updates`,
  operationId: "readUpdates",
  client: null,
  tag: "Metadata",
  summary: "Fetch metadata updates (long poll)",
  description:
    "Returns the current metadata first, and then each change. Send the position from each " +
    "response with your next request. An IMAGE event starts a new copy of the metadata, an " +
    "event such as TOPIC adds or replaces an item, and DELETED removes an item. Collect " +
    "the events and apply them at the next COMMIT, which may arrive in a later response. " +
    "If you filter by topics, you only need DESCRIBE on the cluster, plus DESCRIBE and " +
    "DESCRIBE_CONFIGS on those topics.",
  query: {
    position: v.optional(watchPosition),
    wait_ms: v.optional(
      integerText(
        0,
        MAX_WATCH_WAIT_MS,
        "How long to wait for a change that matches the filter, in milliseconds.",
      ),
      "0",
    ),
    ...filterQuery,
  },
  responses: { 200: { description: "The next events.", schema: LOG_SCHEMAS.MetadataUpdates } },
  errors: {
    ...INVALID_TOPICS,
    41001: "The position is from a lost history: the cluster was restored or created again.",
    42901: "Too many reads are waiting. Retry later, or read without waiting.",
  },
  permission: READ_CLUSTER,
  async handle(call) {
    const part = await readerOf(call)(call.query.position || null, call.query.wait_ms);
    call.request.isRoutine = Boolean(call.query.position) && call.query.wait_ms > 0;
    const headers: Record<string, string> = { "Content-Type": "application/json" };
    // Miniflare would compress the body on the controllers' thread, although the client is local.
    if (isDev()) headers["Content-Encoding"] = "identity";
    return new Response(responseBody(call.context, updatesJson(part)), { headers });
  },
});

const watch = route({
  method: "GET",
  path: `${CLUSTER}/watch`,
  operationId: "watchMetadata",
  client: null,
  tag: "Metadata",
  summary: "Fetch metadata updates as a stream (Server-Sent Events)",
  description:
    "Sends the events of GET updates in one stream, with the same permissions. The stream can end at any time: keep the events so far, and reconnect with Last-Event-ID, as browsers do. A proxy that buffers responses holds the events back.",
  query: filterQuery,
  headers: {
    "Last-Event-ID":
      "The last event ID that you received, or the offset of your copy. The stream continues " +
      "from there. If the log no longer goes back that far, it begins with an image.",
  },
  responses: {
    200: {
      description: "A stream of events. The schema describes each event's data.",
      schema: LOG_SCHEMAS.WatchEvent,
      mediaType: "text/event-stream",
      headers: {
        "X-Accel-Buffering": "Always `no`, so that nginx does not buffer the stream.",
        "Content-Encoding": "Always `identity`: the stream is not compressed.",
      },
    },
  },
  errors: INVALID_TOPICS,
  permission: READ_CLUSTER,
  async handle(call) {
    const id = call.context.req.header("last-event-id") ?? "";
    if (!v.is(watchPosition, id))
      throw badRequest(
        "Invalid Last-Event-ID. Allowed: an event id from an earlier watch, or the offset of a COMMIT event.",
      );
    const parts = await watchStream(call.quorumClient.timers, readerOf(call), id || null);
    return eventResponse(call, parts);
  },
});

export const metadataFetchRoutes: readonly Route[] = [updates, watch];

/**
 * The metadata log, as decoded records, as binary batches and as a feed; and the metadata image,
 * read once or watched.
 */

import { type ImageItem, imageLines } from "../calls/image-lines.ts";
import { followLog } from "../calls/log-feed.ts";
import { type MetadataUpdate, RESPONSE_MS, type ReadUpdates, Watch } from "../calls/watch.ts";
import type {
  KafkaMetadataRecordList,
  LogRecord,
  LogRecordType,
  MetadataUpdates,
} from "../generated/types.ts";
import { type ApiResponse, integerHeader } from "../http/api-response.ts";
import type { CallOptions, ReadOptions } from "../http/call-options.ts";
import type { RequestParts } from "../http/endpoint.ts";
import { LogEndpoints } from "./generated.ts";

/** A part of the log in its binary format. */
export interface RawLog {
  /** Complete record batches (version 2). */
  readonly batches: Uint8Array;
  /** The offset from which to continue reading. */
  readonly nextOffset: number;
}

/** Records of the types `T`, and the offset at which to continue. */
export type LogPage<T extends LogRecordType = LogRecordType> = Omit<
  KafkaMetadataRecordList,
  "data"
> & {
  readonly data: readonly LogRecord<T>[];
};

/** Selects records. Absent fields select all. */
export interface LogFilter<T extends LogRecordType = LogRecordType> {
  /** Record types, such as TOPIC_RECORD. They also narrow the type of the result. */
  readonly types?: readonly T[] | undefined;
  /** The name of a topic. It also selects records that contain only the topic's id. */
  readonly topic?: string | undefined;
  /** The id of a broker. It also selects partition records with this broker as a replica. */
  readonly broker?: number | undefined;
}

interface LogPosition extends CallOptions {
  /** The first offset. Default: the start of the log. */
  readonly offset?: number | undefined;
  /** How long to wait for the next commit when there are no records at `offset`; 30 s at most. */
  readonly waitMs?: number | undefined;
}

export interface LogOptions<T extends LogRecordType> extends LogPosition, LogFilter<T> {
  /**
   * Reads the records below this offset, newest first. Beyond the log it stands for the end. Not
   * with `offset` or `waitMs`.
   */
  readonly before?: number | undefined;
  readonly maxRecords?: number | undefined;
}

export interface FeedOptions<T extends LogRecordType> extends CallOptions, LogFilter<T> {
  /** The first offset. Default: the end of the log. */
  readonly from?: number | undefined;
  /**
   * The last record of an earlier feed. Unlike `from`, which it overrides, it also reveals a
   * cluster that was created again.
   */
  readonly after?: Pick<LogRecord, "offset" | "timestamp_ms"> | undefined;
}

/**
 * Limits a watch to the brokers, the features, and some topics with their partitions and configs.
 * Absent fields select all.
 */
export interface WatchFilter {
  /**
   * Selects the partitions with a replica on this broker. Without `topics`, also its configs and
   * their cluster-wide defaults.
   */
  readonly brokerId?: number | undefined;
  /** The names of 1 to 100 topics, which need not exist yet. */
  readonly topics?: readonly string[] | undefined;
}

export interface WatchOptions extends CallOptions, WatchFilter {
  /**
   * The `id` of the last update of a watch with the same filter, or the offset of a copy. Default:
   * begin with an image.
   */
  readonly after?: string | number | undefined;
}

export interface UpdatesOptions extends CallOptions, WatchFilter {
  /** That of the previous response with the same filter. Default: begin with an image. */
  readonly position?: string | undefined;
  /** How long to wait for a selected change; 30 s at most. */
  readonly waitMs?: number | undefined;
}

const ONE_ATTEMPT = { maxTries: 1, tryTimeoutMs: RESPONSE_MS };

export class LogArea extends LogEndpoints {
  /** Committed records. Continue at `next_offset`. */
  read<T extends LogRecordType = LogRecordType>(
    options: LogOptions<T> = {},
  ): Promise<ApiResponse<LogPage<T>>> {
    const { query, ...rest } = positionOf(options);
    const input = {
      ...rest,
      query: {
        ...query,
        before: options.before,
        max_records: options.maxRecords,
        ...filterOf(options),
      },
    };
    const page: Promise<unknown> = this.calls.call("readLog", input, callOf(options));
    // The gateway applies the filter.
    return page as Promise<ApiResponse<LogPage<T>>>;
  }

  /**
   * Complete record batches. Concatenated from the start of the log on, they are a log segment that
   * Kafka's tools can read.
   */
  raw(options: LogPosition = {}): Promise<ApiResponse<RawLog>> {
    return this.calls.bytes(
      "readRawLog",
      positionOf(options),
      callOf(options),
      async (response) => ({
        batches: new Uint8Array(await response.arrayBuffer()),
        nextOffset: integerHeader(response.headers, "Quorate-Next-Offset") ?? 0,
      }),
    );
  }

  /**
   * Yields records as they are committed, each once and in order, until the signal aborts, which is
   * no error. When a stream ends or breaks, another one continues after the last record. Throws
   * when no stream can be opened for `timeoutMs`, when the client is no longer authorized, or when
   * the position is cleaned (400) or from a lost history (41001).
   */
  feed<T extends LogRecordType = LogRecordType>({
    from,
    after,
    signal,
    timeoutMs,
    ...filter
  }: FeedOptions<T> = {}): AsyncGenerator<LogRecord<T>, void, undefined> {
    return followLog<LogRecord<T>>(
      ({ lastEventId, offset }) => {
        const headers = lastEventId === null ? {} : { "Last-Event-ID": lastEventId };
        const input: RequestParts = { query: { offset, ...filterOf(filter) }, headers };
        return this.calls.open("followLog", input, { signal, timeoutMs });
      },
      { from, after: after ? `${after.offset}-${after.timestamp_ms}` : null, signal },
    );
  }

  /**
   * Yields the metadata and then the changes of each batch, until the signal aborts, which is no
   * error. It reconnects and throws as `feed` does. `MetadataCache` applies these updates to a
   * copy.
   */
  async *watch(options: WatchOptions = {}): AsyncGenerator<MetadataUpdate, void, undefined> {
    const { after, signal } = options;
    const read: ReadUpdates = (request) => this.updates({ ...options, ...request });
    const watch = new Watch(read, after?.toString());
    while (!signal?.aborted) yield* await watch.next(signal);
  }

  /**
   * One read of a watch: the next part of the image, or the next changes. A read with `waitMs` is
   * not retried.
   */
  updates(options: UpdatesOptions = {}): Promise<ApiResponse<MetadataUpdates>> {
    const { brokerId, topics, position, waitMs = 0 } = options;
    const query = { broker: brokerId, topics: topics?.join(","), position, wait_ms: waitMs };
    const attempts = waitMs > 0 ? ONE_ATTEMPT : { maxTries: Number.POSITIVE_INFINITY };
    return this.calls.download(
      "readUpdates",
      { query, waitMs },
      { ...callOf(options), ...attempts },
    );
  }

  /**
   * The complete metadata at one offset, which the first line contains. Throws when the stream is
   * incomplete.
   */
  async *image(options: ReadOptions = {}): AsyncGenerator<ImageItem, void, undefined> {
    yield* imageLines(await this.calls.open("getImage", {}, options));
  }
}

function positionOf({ offset, waitMs }: LogPosition): RequestParts {
  return { query: { offset, wait_ms: waitMs }, waitMs: waitMs ?? 0 };
}

function callOf({ signal, timeoutMs }: CallOptions): CallOptions {
  return { signal, timeoutMs };
}

function filterOf({ types, topic, broker }: LogFilter): RequestParts["query"] {
  return { type: types?.join(","), topic, broker };
}

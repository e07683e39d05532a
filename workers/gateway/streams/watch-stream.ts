/**
 * Streams the metadata and then its changes as Server-Sent Events. A controller authorizes each read again, so a revocation
 * ends the stream. Nothing is buffered: the next part is read when the client has received the last one.
 */

import type { ImageItem } from "../../../src/controller/api/read-result.ts";
import {
  type BatchChanges,
  effectOn,
  type WatchFilter,
} from "../../../src/controller/api/watch.ts";
import type { ChangePosition } from "../../../src/controller/history/read-changes.ts";
import { HttpError } from "../http/kafka-error.ts";
import type { NextPart } from "../http/transfers.ts";
import type { QuorumClient } from "../quorum/quorum-client.ts";
import { eventId, type StreamPosition } from "./event-id.ts";
import { eventStream, HEARTBEAT_MS } from "./event-stream.ts";
import { ITEMS_PER_PART, itemJson } from "./image-stream.ts";

/** A stream ends regularly, and a broker's copy is not current until it has the next one. */
const RETRY_MS = 100;

type WatchPosition = ChangePosition & StreamPosition;

interface WatchOptions {
  readonly clusterId: string;
  readonly filter: WatchFilter;
  /** With the end of the log by a linearizable read. Null to begin with an image. */
  readonly from: (StreamPosition & { readonly confirmedEndOffset: number }) | null;
}

/** An image of which the client has received a part. */
interface OpenImage {
  readonly offset: number;
  readonly timestampMs: number | null;
  /** The position of its next page. */
  readonly after: string;
}

const encoder = new TextEncoder();

function positionAfter(lastOffset: number, timestampMs: number | null): WatchPosition {
  return { offset: lastOffset + 1, index: 0, timestampMs };
}

/** Reads the first part before the response begins, so that errors get an HTTP status. */
export async function watchStream(
  quorumClient: QuorumClient,
  options: WatchOptions,
): Promise<NextPart> {
  const watch = new Watch(quorumClient, options);
  return eventStream(quorumClient.timers, {
    opening: encoder.encode(`retry: ${RETRY_MS}\n\n${await watch.next(0)}`),
    canEnd: () => watch.canEnd,
    async nextEvents() {
      const events = await watch.next(HEARTBEAT_MS);
      return watch.isAheadOfLog ? null : encoder.encode(events || ": heartbeat\n\n");
    },
  });
}

class Watch {
  readonly #quorumClient: QuorumClient;
  readonly #options: WatchOptions;
  /** What the client receives next: a new image, the rest of one, or changes. */
  #position: null | OpenImage | WatchPosition;
  #isInTransaction = false;
  /** Whether the client has received items since the last COMMIT. */
  #hasUncommitted = false;
  /** True when the controller's log has stayed shorter than the client's copy. The next stream finds out whether it was replaced. */
  isAheadOfLog = false;

  constructor(quorumClient: QuorumClient, options: WatchOptions) {
    this.#quorumClient = quorumClient;
    this.#options = options;
    this.#position = options.from && { ...options.from, index: 0 };
  }

  /** False inside an image, a batch or a transaction: a client could never get past one that is longer than a stream. */
  get canEnd(): boolean {
    const position = this.#position;
    return (
      position === null || ("index" in position && position.index === 0 && !this.#isInTransaction)
    );
  }

  /** The next events, possibly none. Throws an HttpError, and can then be called again. */
  async next(maxWaitMs: number): Promise<string> {
    const position = this.#position;
    if (position === null) return this.#imagePart(null);
    try {
      return await ("index" in position
        ? this.#changes(position, maxWaitMs)
        : this.#imagePart(position));
    } catch (error) {
      // The controller refuses an offset that it no longer retains.
      if (!(error instanceof HttpError) || error.status !== 400) throw error;
      this.#position = null;
      this.#isInTransaction = false;
      return maxWaitMs === 0 ? this.#imagePart(null) : "";
    }
  }

  async #imagePart(image: OpenImage | null): Promise<string> {
    const { clusterId, filter } = this.#options;
    const page = { after: image?.after ?? null, limit: ITEMS_PER_PART };
    const part = await this.#quorumClient.read(
      { what: "image", page, filter },
      image === null
        ? { kind: "committed" }
        : { kind: "at-offset", offset: image.offset, anywhere: false },
    );
    const { offset = 0, epoch = 0 } = this.#quorumClient.request.asOf ?? {};
    const { timestampMs } = image ?? part;
    const start =
      image === null ? event({ type: "IMAGE", cluster_id: clusterId, offset, epoch }) : "";
    const events = start + part.items.map((item) => event(itemJson(item))).join("");
    if (part.next !== null) {
      this.#position = { offset, timestampMs, after: part.next };
      return events;
    }
    this.#position = positionAfter(offset, timestampMs);
    return events + this.#commit(offset, timestampMs);
  }

  async #changes(position: WatchPosition, maxWaitMs: number): Promise<string> {
    const { offset: fromOffset, index, timestampMs } = position;
    const { from, filter } = this.#options;
    // Only the first read does not wait. The later ones must be equal for all watchers, so that they share a call.
    const resumption =
      from !== null && maxWaitMs === 0
        ? { confirmedEndOffset: from.confirmedEndOffset, brokerId: filter.brokerId }
        : undefined;
    const { batches = [], highWatermark } = await this.#quorumClient.log({
      ...{ form: "changes", fromOffset, index, timestampMs, topics: filter.topics },
      ...{ maxRecords: 1, maxWaitMs, together: true, resumption },
    });
    this.isAheadOfLog = maxWaitMs > 0 && highWatermark < fromOffset;
    let events = "";
    let next = position;
    for (const batch of batches) {
      events += this.#itemEvents(batch);
      if (batch.nextIndex !== null) {
        next = { ...next, index: batch.nextIndex };
        break;
      }
      next = positionAfter(batch.lastOffset, batch.timestampMs);
      this.#isInTransaction = batch.isInTransaction ?? this.#isInTransaction;
      // Batches without a selected change only advance the offset, for which the last one suffices.
      if (!this.#isInTransaction && (this.#hasUncommitted || batch === batches.at(-1)))
        events += this.#commit(batch.lastOffset, batch.timestampMs);
    }
    this.#position = next;
    return events;
  }

  #itemEvents({ changes }: BatchChanges): string {
    let events = "";
    for (const change of changes) {
      const effect = effectOn(this.#options.filter, change);
      if (effect === "put") events += `data: ${sharedJson(change.item)}\n\n`;
      if (effect === "delete")
        events += `data: {"type":"DELETED","item":${sharedJson(change.item)}}\n\n`;
    }
    this.#hasUncommitted ||= events !== "";
    return events;
  }

  #commit(offset: number, timestampMs: number | null): string {
    this.#hasUncommitted = false;
    return `id: ${eventId(offset, timestampMs)}\n${event({ type: "COMMIT", offset })}`;
  }
}

function event(data: object): string {
  return `data: ${JSON.stringify(data)}\n\n`;
}

/** The watchers that share a call get the same objects, so each item is serialized once for them. */
const serialized = new WeakMap<ImageItem, string>();

function sharedJson(item: ImageItem): string {
  const json = serialized.get(item) ?? JSON.stringify(itemJson(item));
  serialized.set(item, json);
  return json;
}

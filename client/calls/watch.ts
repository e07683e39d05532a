/** Watches the metadata over several event streams: when one ends or breaks, the next one continues after the last COMMIT. */

import type { WatchEvent } from "../generated/types.ts";
import { backoffMs, sleep } from "../http/backoff.ts";
import type { OpenResponse } from "../http/transport.ts";
import { eventsOf, jsonIn, openOrEnd } from "./event-stream.ts";

type ItemEvent = Exclude<WatchEvent, { readonly type: "IMAGE" | "COMMIT" }>;

/** An image, or the changes of one batch or transaction. */
export interface MetadataUpdate {
  /** With this update, a copy is complete up to this offset, inclusive. */
  readonly offset: number;
  /** The position at which another watch can continue. */
  readonly id: string;
  /** True when the items replace the whole copy. */
  readonly isImage: boolean;
  /** New or changed items, and deletions, to be applied in order. Empty when only the offset advances. */
  readonly events: readonly ItemEvent[];
}

/** Yields complete updates until the signal aborts. `open` opens a stream after an event id. Throws when it fails. */
export async function* watchMetadata(
  open: (lastEventId: string | null) => Promise<OpenResponse>,
  after: string | null,
  signal: AbortSignal | undefined,
): AsyncGenerator<MetadataUpdate, void, undefined> {
  const reconnection = { pauseMs: 0 };
  let lastEventId = after;
  for (let tries = 1; !signal?.aborted; tries += 1) {
    const stream = await openOrEnd(() => open(lastEventId), signal);
    if (stream === null) return;
    for await (const update of updatesOf(stream, reconnection)) {
      lastEventId = update.id;
      tries = 1;
      yield update;
    }
    await sleep(Math.max(reconnection.pauseMs, backoffMs(tries)), signal);
  }
}

/** Drops the events after the last COMMIT of the stream. */
async function* updatesOf(
  stream: OpenResponse,
  reconnection: { pauseMs: number },
): AsyncGenerator<MetadataUpdate, void, undefined> {
  let pending = { isImage: false, events: [] as ItemEvent[] };
  for await (const received of eventsOf(stream, reconnection)) {
    for (const { id, data } of received) {
      if (data === null) continue;
      const event = jsonIn(data) as WatchEvent;
      if (event.type === "IMAGE") pending = { isImage: true, events: [] };
      else if (event.type !== "COMMIT") pending.events.push(event);
      else {
        yield { offset: event.offset, id: id ?? String(event.offset), ...pending };
        pending = { isImage: false, events: [] };
      }
    }
  }
}

/** Reads the stored responses of idempotency keys, by key and by expiration. */

import { present } from "../../base/assert.ts";
import type { StoredResponse } from "../model/metadata-view.ts";
import { recordRow, storedResponseOf } from "./rows/record-row.ts";
import { KeyRanges, type RowKey, responseKeyOfExpiry, timestampOfExpiry } from "./rows/row-key.ts";
import type { VersionedStore } from "./versioned-store.ts";

type Store = Pick<VersionedStore, "get" | "scan">;

export function storedResponseAt(store: Store, key: RowKey, offset: number): StoredResponse | null {
  const row = store.get(key, offset);
  return row && { offset: row.offset, ...storedResponseOf(recordRow.decode(row.value)) };
}

/** The first expiration at `fromMs` or later; null without one. */
export function firstExpiryMs(store: Store, fromMs: number, offset: number): number | null {
  const [first] = store.scan(expiriesFrom(fromMs), offset, 1);
  return first === undefined ? null : timestampOfExpiry(first.key);
}

/** Each response is read when it is needed, because it can be large. */
export function* responsesExpiringFrom(
  store: Store,
  { fromMs, limit }: { readonly fromMs: number; readonly limit: number },
  offset: number,
): Iterable<StoredResponse> {
  for (const { key } of store.scan(expiriesFrom(fromMs), offset, limit)) {
    const response = storedResponseAt(store, responseKeyOfExpiry(key), offset);
    yield present(response, `Cannot read ${key}: its response is missing`);
  }
}

function expiriesFrom(fromMs: number) {
  return KeyRanges.responseExpiries(fromMs, Number.MAX_SAFE_INTEGER);
}

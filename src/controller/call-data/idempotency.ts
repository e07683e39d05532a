/**
 * A change's idempotency key (`Idempotency-Key`). The controller stores the response under this
 * key, so that a retry gets the same response instead of repeating the change.
 */

import * as v from "valibot";
import { flag, integer, sha256, shortText } from "../../limits/call-input.ts";

/** The longest time for which a response is stored. */
export const MAX_RETENTION_MS = 3_600_000;
/** How long a response is stored under a key that the gateway chose. This outlasts its retries. */
export const GATEWAY_RETENTION_MS = 20_000;

export const IDEMPOTENCY = v.object({
  key: shortText,
  /** SHA-256 of the request. The same key with another fingerprint is refused. */
  fingerprint: sha256,
  /** For how long the response is stored. */
  retentionMs: integer(0, MAX_RETENTION_MS),
  /**
   * True if no other attempt with this key can be in flight, and none will follow our reply. The
   * gateway knows this only for keys that it chose itself. If the request changes nothing, its
   * response then need not be stored.
   */
  isOnlyAttempt: flag,
});
export type Idempotency = v.InferOutput<typeof IDEMPOTENCY>;

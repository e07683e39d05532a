/**
 * The idempotency key of a change, under which the controllers store the response with the change
 * (`Idempotency-Key`).
 */

import * as v from "valibot";
import { flag, integer, sha256, shortText } from "../../limits/call-input.ts";

/** The longest time for which a response is stored. */
export const MAX_RETENTION_MS = 3_600_000;
/** For the gateway's own keys: longer than it retries a change. */
export const GATEWAY_RETENTION_MS = 20_000;

export const IDEMPOTENCY = v.object({
  key: shortText,
  /** SHA-256 of the request. The same key with another fingerprint is refused. */
  fingerprint: sha256,
  /** For how long the response is stored. */
  retentionMs: integer(0, MAX_RETENTION_MS),
  /**
   * True when no other attempt with this key can be in progress, and none follows a reply. Only the
   * gateway knows that, for its own keys. A response without a change is then not stored.
   */
  isOnlyAttempt: flag,
});
export type Idempotency = v.InferOutput<typeof IDEMPOTENCY>;

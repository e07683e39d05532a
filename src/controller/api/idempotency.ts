/** The idempotency key of a change, under which the controllers store the response with the change (`Idempotency-Key`). */
export interface Idempotency {
  readonly key: string;
  /** SHA-256 of the request. The same key with another fingerprint is refused. */
  readonly fingerprint: Uint8Array;
  /** For how long the response is stored. */
  readonly retentionMs: number;
  /**
   * True when no other attempt with this key can be in progress, and none follows a reply. Only the gateway knows that, for
   * its own keys. A success without a change is then not stored.
   */
  readonly isOnlyAttempt?: boolean;
}

/** The longest time for which a response is stored. */
export const MAX_RETENTION_MS = 3_600_000;
/** For the gateway's own keys: longer than it retries a change. */
export const GATEWAY_RETENTION_MS = 20_000;

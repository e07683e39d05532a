/**
 * Records why a batch was written, such as an expired session, for `quorate log` and `quorate why`.
 * The cause goes in the tagged fields of a NoOpRecord at the end of the batch. It does not change
 * the state, so it normally decodes as a plain NoOpRecord. `decodeCause` reads the fields.
 */

import { int32, schema, string } from "./schema/schema.ts";

export interface BatchCause {
  /** For example "session-expired". docs/reference/http-api.md#causes lists the reasons. */
  readonly reason: string;
  readonly brokerId?: number;
  /** The time since the last message of the broker, or of the previous leader. */
  readonly sinceContactMs?: number;
  readonly principal?: string;
  /** Kafka's name of the API. */
  readonly request?: string;
  /** For example "the decommission of broker 3". */
  readonly operation?: string;
}

/** A NoOpRecord to write with a cause. */
export interface CauseRecord {
  readonly type: "noOp";
  readonly version: number;
  readonly data: Record<never, never>;
  readonly cause: BatchCause;
}

/**
 * A NoOpRecord whose tagged fields are those of `BatchCause`. Tag 1000 belongs to extension
 * records.
 */
export const causeCarrier = schema("NoOpRecord", "0", "0+", {
  reason: string("0+", { tag: 1001 }),
  brokerId: int32("0+", { tag: 1002, default: -1 }),
  sinceContactMs: int32("0+", { tag: 1003, default: -1 }),
  principal: string("0+", { tag: 1004 }),
  request: string("0+", { tag: 1005 }),
  operation: string("0+", { tag: 1006 }),
});

export function causeRecord(cause: BatchCause): CauseRecord {
  return { type: "noOp", version: 0, data: {}, cause };
}

/**
 * The decision with its cause as the last record. A decision without records or without a cause
 * stays as it is.
 */
export function withCause<D extends { readonly records: readonly object[] }>(
  decision: D,
  cause: BatchCause | undefined,
): D {
  if (cause === undefined || decision.records.length === 0) return decision;
  return { ...decision, records: [...decision.records, causeRecord(cause)] };
}

/** Builds the `sinceContactMs` field, clamped to an int32. Omits it if the time is unknown. */
export function sinceContact(ms: number | null): Pick<BatchCause, "sinceContactMs"> {
  return ms === null ? {} : { sinceContactMs: Math.min(Math.max(Math.round(ms), 0), 2 ** 31 - 1) };
}

/**
 * Lets us store replies that have no Kafka equivalent under an idempotency key. The record can only
 * hold a Kafka response, so we wrap the reply's JSON in an Envelope response.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
import { Refusal } from "../../../../base/refusal.ts";
import type { ResponseOf } from "../../../../protocol/apis.ts";

type Envelope = ResponseOf<"envelope">;

/**
 * For a larger response we store only the key, so that the change still fits into one batch. It
 * takes results for thousands of partitions to get this large.
 */
const MAX_STORED_BYTES = 1_000_000;
/** The gateway reports this as an unknown outcome. */
const NOT_STORED = new Refusal(
  ErrorCode.REQUEST_TIMED_OUT,
  "An earlier attempt was executed, and its response was too large to be stored.",
);

/** The refusal of a change whose `If-Match` does not hold. */
export class FailedPrecondition {
  /** A hash of the ETags that the request has sent. */
  readonly expected: string;
  /** The ETag of the resource at the time of the refusal. */
  readonly etag: string;

  constructor(expected: string, etag: string) {
    this.expected = expected;
    this.etag = etag;
  }

  /** Returns null if the envelope holds some other response. */
  static fromEnvelope({ errorCode, responseData }: Envelope): FailedPrecondition | null {
    if (errorCode !== ErrorCode.INVALID_UPDATE_VERSION || responseData === null) return null;
    const value = JSON.parse(new TextDecoder().decode(responseData));
    return value?.etag === undefined ? null : new FailedPrecondition(value.expected, value.etag);
  }

  toEnvelope(): Envelope {
    return { ...toEnvelope(this), errorCode: ErrorCode.INVALID_UPDATE_VERSION };
  }
}

export function toEnvelope(response: object): Envelope {
  const isRefusal = response instanceof Refusal;
  const json = new TextEncoder().encode(JSON.stringify(isRefusal ? response.message : response));
  return {
    errorCode: isRefusal ? response.errorCode : ErrorCode.NONE,
    responseData: json.length > MAX_STORED_BYTES ? null : json,
  };
}

export function fromEnvelope({ errorCode, responseData }: Envelope): object {
  if (responseData === null) return NOT_STORED;
  const value = JSON.parse(new TextDecoder().decode(responseData));
  return errorCode === ErrorCode.NONE ? value : new Refusal(errorCode, value);
}

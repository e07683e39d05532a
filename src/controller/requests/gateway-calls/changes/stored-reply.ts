/**
 * The stored form of the response to a change that Kafka does not have. A stored response must be
 * one of a Kafka API, so it is JSON inside an Envelope response.
 */

import { ErrorCode } from "../../../../base/error-code.ts";
import { Refusal } from "../../../../base/refusal.ts";
import type { ResponseOf } from "../../../../protocol/apis.ts";

type Envelope = ResponseOf<"envelope">;

/**
 * Of a larger response only the key is stored, so that the change still fits into its batch. Only
 * the results for thousands of partitions are that large.
 */
const MAX_STORED_BYTES = 1_000_000;
/** The gateway reports this as an unknown outcome. */
const NOT_STORED = new Refusal(
  ErrorCode.REQUEST_TIMED_OUT,
  "An earlier attempt was executed, and its response was too large to be stored.",
);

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

/**
 * ControllerCall, the API that carries Quorate's own messages on a controller listener
 * (docs/internals/transport.md). A controller lists it in ApiVersions only for clients with the
 * software name `CONTROLLER_SOFTWARE_NAME`. Unlike Kafka's responses, its responses leave as soon
 * as they are ready, and the client matches them by correlation id.
 *
 *     request: Kafka's request header version 1 | node id of the sender int32 | kind int8 | payload
 *     response: correlation id int32 | error code int16 | payload, or the error message in UTF-8
 */

import { ByteReader } from "../base/byte-reader.ts";
import { encodeBytes } from "../base/byte-writer.ts";
import { ErrorCode } from "../base/error-code.ts";
import { MalformedError } from "../base/malformed-error.ts";
import { SIZE } from "../limits/limits.ts";
import { PREFIX_BYTES } from "./frame-splitter.ts";
import { readRequest } from "./request-frame.ts";

/** The key is far above those of Kafka, which are assigned in ascending order. */
export const CONTROLLER_CALL = { apiKey: 0x5151, minVersion: 0, maxVersion: 0 } as const;
export const CONTROLLER_SOFTWARE_NAME = "quorate-controller";

/** A call has to fit an HTTP request body, plus the defaults that the gateway adds. */
export const MAX_CALL_PAYLOAD_BYTES = 2 * SIZE.httpBodyBytes;

const MAX_GENERATION_BYTES = 10;

/**
 * The kinds of call. A kind's index is its number on the wire.
 * - `identify`: the generation of the sender as decimal text, or "empty". The response is a
 *   `ControllerIdentity`.
 * - `peer`: a ConfirmLeader request or a message of `peer-messages.ts`.
 * - `gateway`: a call of the gateway.
 */
const KINDS = ["identify", "peer", "gateway"] as const;

export interface ControllerCall {
  readonly correlationId: number;
  readonly senderId: number;
  readonly kind: (typeof KINDS)[number];
  readonly payload: Uint8Array;
}

export interface ControllerIdentity {
  readonly nodeId: number;
  /** Null while the controller does not know it. */
  readonly clusterId: string | null;
  /**
   * Which restore or recovery the log comes from (docs/internals/transport.md#generations). Null if
   * the controller has no log, and so can join any generation.
   */
  readonly generation: number | null;
  /** The `RestoreOrigin` of a generation above 0. */
  readonly origin?: unknown;
  /**
   * For a generation above 0: whether the log of this controller shows that it has elected a
   * leader.
   */
  readonly hasHadLeader?: boolean;
  /** Why the controller refuses the other calls of this sender; null if it accepts them. */
  readonly refusal: string | null;
}

/** The payload of `identify`. A null `generation` stands for a controller without a log. */
export function encodeGeneration(generation: number | null): Uint8Array {
  return new TextEncoder().encode(String(generation ?? "empty"));
}

/** Reverses `encodeGeneration`. An invalid payload counts as generation 0. */
export function decodeGeneration(payload: Uint8Array): number | null {
  const text = new TextDecoder().decode(payload.subarray(0, MAX_GENERATION_BYTES));
  return text === "empty" ? null : Number(text) || 0;
}

/** Whether a request, without its length prefix, has the API key of ControllerCall. */
export function isControllerCall(frame: Uint8Array): boolean {
  return (((frame[0] ?? 0) << 8) | (frame[1] ?? 0)) === CONTROLLER_CALL.apiKey;
}

/** Encodes a request without a length prefix. */
export function encodeControllerCall(call: ControllerCall): Uint8Array {
  return encodeBytes((writer) => {
    writer.int16(CONTROLLER_CALL.apiKey);
    writer.int16(CONTROLLER_CALL.maxVersion);
    writer.int32(call.correlationId);
    // A null client id.
    writer.int16(-1);
    writer.int32(call.senderId);
    writer.int8(KINDS.indexOf(call.kind));
    writer.raw(call.payload);
  });
}

/** Throws MalformedError. */
export function decodeControllerCall(frame: Uint8Array): ControllerCall {
  const { version, correlationId, body } = readRequest(frame);
  if (version !== CONTROLLER_CALL.maxVersion) {
    throw new MalformedError(`ControllerCall version ${version} is not supported`);
  }
  const senderId = body.int32();
  const kind = KINDS[body.int8()];
  if (kind === undefined) throw new MalformedError("ControllerCall has an unknown kind");
  if (body.remaining > MAX_CALL_PAYLOAD_BYTES) {
    throw new MalformedError(`ControllerCall with a payload of ${body.remaining} bytes`);
  }
  return { correlationId, senderId, kind, payload: body.take(body.remaining) };
}

/** Encodes a successful response with its length prefix. */
export function encodeCallResponse(correlationId: number, payload: Uint8Array): Uint8Array {
  return responseFrame(correlationId, ErrorCode.NONE, payload);
}

/** Encodes the response to a failed call with its length prefix. */
export function encodeCallError(
  correlationId: number,
  errorCode: number,
  message: string,
): Uint8Array {
  return responseFrame(correlationId, errorCode, new TextEncoder().encode(message));
}

function responseFrame(correlationId: number, errorCode: number, payload: Uint8Array): Uint8Array {
  return encodeBytes((writer) => {
    writer.int32(0);
    writer.int32(correlationId);
    writer.int16(errorCode);
    writer.raw(payload);
    writer.patchInt32(0, writer.length - PREFIX_BYTES);
  });
}

/** The payload of a response, or the error of a failed call. Throws MalformedError. */
export function decodeCallResponse(frame: Uint8Array): Uint8Array | Error {
  const reader = new ByteReader(frame);
  reader.int32();
  const errorCode = reader.int16();
  const payload = reader.take(reader.remaining);
  return errorCode === ErrorCode.NONE ? payload : new Error(new TextDecoder().decode(payload));
}

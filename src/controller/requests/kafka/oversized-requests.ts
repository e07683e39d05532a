/**
 * Refuses requests that exceed `quorate.client.buffer.max.bytes`. Like Apache, we close the
 * connection of a client that sends one directly. A broker that forwards one gets a response
 * instead. It would otherwise resend the request for a minute, while its other requests wait.
 */

import { ErrorCode } from "../../../base/error-code.ts";
import { attempt, LimitError, MalformedError } from "../../../base/malformed-error.ts";
import { Refusal } from "../../../base/refusal.ts";
import { APIS } from "../../../protocol/apis.ts";
import type { FrameTooLargeError } from "../../../protocol/frame-splitter.ts";
import { OversizedEnvelope } from "../../../protocol/oversized-envelope.ts";
import { apiOf, encodeResponseFrame, readRequest } from "../../../protocol/request-frame.ts";
import { CLIENT_BUFFER_PROPERTY } from "../../config/controller-config.ts";
import { mayActAsBroker } from "./broker-connections.ts";
import { logTooLarge } from "./handlers/too-large.ts";
import type { KafkaConnection } from "./kafka-connection.ts";
import { type FrameParts, openEnvelope } from "./kafka-requests.ts";

/** The first two bytes from a TLS client. Later ones can look like a Fetch. */
const TLS_HANDSHAKE = 0x1603;

/**
 * Handles the start of a frame that is too large. Returns the object that receives the frame if it
 * is a broker's Envelope, and null if the connection must be closed. The API key must have arrived
 * with the length. Brokers write both at once, and resend the request after a closed connection.
 */
export function beginOversized(
  parts: FrameParts,
  { client, maxRequestBytes }: KafkaConnection,
  { start, sizeBytes }: FrameTooLargeError,
): OversizedEnvelope | null {
  const api = apiOf(start);
  // HTTP and TLS also look like huge frames, but do not belong in the log.
  if (api === null || sizeBytes >>> 16 === TLS_HANDSHAKE || client.proof === "pending") return null;
  if (api === "envelope" && mayActAsBroker(parts.callers, client))
    return new OversizedEnvelope(sizeBytes);
  logTooLarge(parts, api, client, reasonOf(maxRequestBytes));
  return null;
}

/**
 * Logs a complete Envelope, and returns its response with the length prefix. Throws MalformedError
 * if its header is invalid.
 */
export function refuseOversized(
  parts: FrameParts,
  { client, maxRequestBytes }: KafkaConnection,
  oversized: OversizedEnvelope,
): Uint8Array {
  const { correlationId } = readRequest(oversized.head);
  const broker = parts.callers.ofConnection(client, { request: "", clientId: "" });
  const opened = attempt(() => openEnvelope(parts, broker, oversized.read()));
  const isKnown = !(opened instanceof Refusal || opened instanceof MalformedError);
  const { name, sender } = isKnown ? opened : { name: "envelope" as const, sender: broker };
  logTooLarge(parts, name, sender, reasonOf(maxRequestBytes));
  const response = { errorCode: ErrorCode.INVALID_REQUEST, responseData: null };
  return encodeResponseFrame(APIS.envelope, 0, correlationId, response);
}

function reasonOf(maxBytes: number): string {
  return new LimitError(maxBytes, `bytes (${CLIENT_BUFFER_PROPERTY})`).message;
}

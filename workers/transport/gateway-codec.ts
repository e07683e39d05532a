// The calls of the gateway and their replies on the network, in CBOR (RFC 8949), which has big integers and bytes.

import { decode, encode } from "cborg/extended";
import * as v from "valibot";
import type { RelayedCall } from "../bindings/env.ts";
import { API_REQUEST } from "./api-request-schema.ts";

/** Far more than the gateway sends in one call. */
const MAX_READS = 1024;

const CALL = v.variant("method", [
  v.object({ method: v.literal("api"), request: API_REQUEST }),
  v.object({
    method: v.literal("reads"),
    requests: v.pipe(v.array(API_REQUEST), v.maxLength(MAX_READS)),
  }),
]);

/** An exception in the gateway fails only its own request, so replies need no complete schema. */
const REPLY = v.looseObject({ kind: v.string() });
const REPLIES = v.object({ distinct: v.array(REPLY), indexes: v.array(v.number()) });

export function encodeCall(call: RelayedCall): Uint8Array {
  return encode(call);
}

/** Throws unless the bytes are a call that a controller can execute: an exception in its node would abort the object. */
export function decodeCall(bytes: Uint8Array): RelayedCall {
  return v.parse(CALL, decode(bytes), { abortEarly: true });
}

/** Replies to `reads` that are the same object are encoded once, as in a call between Durable Objects. */
export function encodeReply(method: RelayedCall["method"], reply: unknown): Uint8Array {
  if (method === "api") return encode(reply);
  const replies = reply as readonly unknown[];
  const distinct = [...new Set(replies)];
  return encode({ distinct, indexes: replies.map((one) => distinct.indexOf(one)) });
}

/** Throws for invalid bytes. */
export function decodeReply(method: RelayedCall["method"], bytes: Uint8Array): unknown {
  if (method === "api") return v.parse(REPLY, decode(bytes));
  const { distinct, indexes } = v.parse(REPLIES, decode(bytes));
  return indexes.map((index) => {
    const reply = distinct[index];
    if (reply === undefined) throw new Error(`Cannot decode replies: none has the index ${index}`);
    return reply;
  });
}

// The messages between a self-hosted gateway and the workerd process of its own controller. Both
// sides have the same build, and trust each other.
//
// A message is mostly JSON, which V8 reads and writes several times as fast as a library does CBOR.
// CBOR only wraps that text together with the few values that JSON cannot hold, such as bytes.

import { decode, encode } from "cborg/extended";
import { parseClientJson } from "../../src/base/client-json.ts";
import type { CallResult, GatewayReply, ProcessCall } from "../bindings/controller-rpc.ts";
import { isJsonValue } from "./gateway-codec.ts";

export type NumberedCall = readonly [id: number, call: ProcessCall | null];
export type NumberedResult = readonly [id: number, result: CallResult];

type Path = (string | number)[];
type Container = Record<string | number, unknown>;

export function encodeProcessCall(call: NumberedCall): Uint8Array {
  return encodeMessage(call);
}

export function decodeProcessCall(bytes: Uint8Array): NumberedCall {
  return decodeMessage(bytes) as NumberedCall;
}

/** Replies to `reads` that are the same object are sent once, and then named by their index. */
export function encodeResults(results: readonly NumberedResult[]): Uint8Array {
  return encodeMessage(
    results.map(([id, result]) => {
      if (!("reply" in result) || !Array.isArray(result.reply)) return [id, result];
      const reply = result.reply.map((one, index, all) =>
        all.indexOf(one) < index ? all.indexOf(one) : one,
      );
      return [id, { ...result, reply }];
    }),
  );
}

export function decodeResults(bytes: Uint8Array): NumberedResult[] {
  const results = decodeMessage(bytes) as NumberedResult[];
  for (const [, result] of results) {
    if (!("reply" in result) || !Array.isArray(result.reply)) continue;
    const replies: (GatewayReply | number)[] = result.reply;
    for (const [index, one] of replies.entries())
      if (typeof one === "number") replies[index] = replies[one] as GatewayReply;
  }
  return results;
}

function encodeMessage(message: object): Uint8Array {
  const paths: Path[] = [];
  const others: unknown[] = [];
  const path: Path = [];
  /** Puts null in the place of each value that JSON cannot hold. Copies only what it changes. */
  const jsonOf = (value: unknown): unknown => {
    if (isJsonValue(value))
      return typeof value === "object" && value !== null ? jsonOfParts(value as Container) : value;
    paths.push([...path]);
    others.push(value);
    return null;
  };
  const jsonOfParts = (original: Container): Container => {
    const isArray = Array.isArray(original);
    let copy = original;
    for (const key of isArray ? original.keys() : Object.keys(original)) {
      // JSON leaves out such a field, which reads the same.
      if (original[key] === undefined && !isArray) continue;
      path.push(key);
      const json = jsonOf(original[key]);
      path.pop();
      if (json === original[key]) continue;
      if (copy === original) copy = Object.assign(isArray ? [] : Object.create(null), original);
      copy[key] = json;
    }
    return copy;
  };
  return encode([JSON.stringify([jsonOf(message), paths]), ...others]);
}

function decodeMessage(bytes: Uint8Array): unknown {
  const [json, ...others] = decode(bytes) as [string, ...unknown[]];
  const [message, paths] = parseClientJson(json) as [Container, Path[]];
  for (const [index, path] of paths.entries()) {
    const last = path.pop() ?? "";
    path.reduce((parent, key) => parent[key] as Container, message)[last] = others[index];
  }
  return message;
}

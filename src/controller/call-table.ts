/**
 * The table of the calls that the gateway makes to a controller. The types of requests and replies, the schema of relayed calls
 * and the dispatch follow from it. The reads of metadata have a table of their own, `http/read-table.ts`.
 */

import * as v from "valibot";
import { type InputOf, inputOfAny } from "../limits/call-input.ts";
import type { ControllerParts } from "./controller-parts.ts";
import { writeCalls } from "./http/api-changes.ts";
import { brokerCalls } from "./http/broker-calls.ts";
import type { CallEntry } from "./http/call-entry.ts";
import { tokenCalls } from "./http/change-token.ts";
import { copyCalls } from "./http/copy-call.ts";
import { memberCalls } from "./http/member-state.ts";
import { operationCalls } from "./http/operation-call.ts";
import { policyCalls } from "./http/policy-call.ts";
import { readCalls } from "./http/read-calls.ts";
import { snapshotCalls } from "./http/snapshot-calls.ts";
import { transferCalls } from "./http/transfer-call.ts";
import { verifyCalls } from "./http/verify-call.ts";
import { type CalledNode, nodeCalls } from "./node-calls.ts";

const CALLS = {
  ...nodeCalls,
  ...memberCalls,
  ...copyCalls,
  ...readCalls,
  ...snapshotCalls,
  ...verifyCalls,
  ...writeCalls,
  ...tokenCalls,
  ...operationCalls,
  ...brokerCalls,
  ...policyCalls,
  ...transferCalls,
} satisfies Record<
  string,
  { execute: (parts: CalledNode & ControllerParts, ...rest: never[]) => void }
>;

type Calls = typeof CALLS;
export type CallKind = keyof Calls;
export type CallInput<K extends CallKind> = InputOf<Calls[K]["input"]>;
/** The replies to a call, with the failures. */
export type CallReply<K extends CallKind> = Parameters<Parameters<Calls[K]["execute"]>[2]>[0];

export type ApiRequest = { [K in CallKind]: { readonly kind: K } & CallInput<K> }[CallKind];
export type ApiReply = { [K in CallKind]: CallReply<K> }[CallKind];

export type AnyCallEntry = CallEntry<v.ObjectEntries, CalledNode | ControllerParts, ApiReply>;

export function callEntryOf({ kind }: ApiRequest): AnyCallEntry {
  return CALLS[kind] as unknown as AnyCallEntry;
}

/** Whether a request can append metadata records. */
export function isChange(request: ApiRequest): boolean {
  return callEntryOf(request).isChange === true;
}

/** How long a controller may hold a request until it has something to reply. */
export function maxWaitMsOf(request: ApiRequest): number {
  if (request.kind === "write") return request.watch?.maxWaitMs ?? 0;
  return "maxWaitMs" in request ? request.maxWaitMs : 0;
}

/** The request with what is left of its wait. */
export function afterWaiting(request: ApiRequest, waitedMs: number): ApiRequest {
  const maxWaitMs = Math.floor(maxWaitMsOf(request) - waitedMs);
  if (request.kind === "write" && request.watch !== undefined)
    return { ...request, watch: { ...request.watch, maxWaitMs } };
  return "maxWaitMs" in request ? { ...request, maxWaitMs } : request;
}

/** A request from the gateway of another process. The parser omits unknown fields, and can throw errors other than a ValiError. */
export const RELAYED_REQUEST = v.pipe(
  inputOfAny<ApiRequest>("kind", CALLS),
  v.transform((request) => (callEntryOf(request).checkRelayed?.(request) ?? request) as ApiRequest),
);

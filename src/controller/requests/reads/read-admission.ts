/** The input of a metadata read, and the functions that authenticate and authorize its caller. */

import * as v from "valibot";
import { flag, type InputOf } from "../../../limits/call-input.ts";
import { type ApiFailure, CONSISTENCY, type ResultReply } from "../../call-data/api.ts";
import { ApiRefusal } from "../../call-data/api-refusal.ts";
import type { Caller } from "../authorization/caller.ts";
import { SENDER_OR_GATEWAY, type Send } from "../dispatch/call-entry.ts";
import type { LogReadParts } from "./log-reads.ts";
import { METADATA_READ, type MetadataRead, type ReadResult, readDenial } from "./read-table.ts";
import type { AuthorizedRead } from "./view-reads.ts";

export const READ_INPUT = {
  sender: SENDER_OR_GATEWAY,
  read: METADATA_READ,
  consistency: v.optional(CONSISTENCY),
  /**
   * False for a read that shares its call with others: the controller then replies `behind` instead
   * of waiting for an offset.
   */
  waits: flag,
  /** Set by the readiness check. The leader then replies `stalled` if it cannot commit changes. */
  requiresProgress: flag,
};

export type ReadRequest = InputOf<typeof READ_INPUT>;
export type SendResult = Send<ResultReply<ReadResult>>;

type AdmissionParts = Pick<LogReadParts, "authentication" | "metadata" | "readSource">;

/** Authenticates and authorizes a new read, and counts it against the request rate. */
export function admitRead(
  { authentication }: AdmissionParts,
  { sender, read }: ReadRequest,
  nowMs: number,
): AuthorizedRead | ApiRefusal {
  const caller = authentication.admit(sender, { request: `Read ${read.what}`, nowMs });
  return authorize(caller, read, nowMs);
}

/**
 * Checks a read that has waited, because its token or permission may have been revoked meanwhile.
 * It does not count against the request rate again.
 */
export function authorizeAgain(
  { authentication }: AdmissionParts,
  { sender, read }: ReadRequest,
  nowMs: number,
): AuthorizedRead | ApiRefusal {
  const caller = authentication.authenticate(sender, { request: `Read ${read.what}`, nowMs });
  return authorize(caller, read, nowMs);
}

function authorize(
  caller: Caller | ApiRefusal,
  read: MetadataRead,
  nowMs: number,
): AuthorizedRead | ApiRefusal {
  if (caller instanceof ApiRefusal) return caller;
  return readDenial(read, caller) ?? { read, caller, nowMs };
}

/**
 * The reply to a refused caller. Only the active controller knows the newest tokens and ACLs, so
 * any other controller replies `behind`.
 */
export function refusalReply(parts: AdmissionParts, { reply }: ApiRefusal): ApiFailure {
  const isFinal = parts.readSource.isLeader || reply.kind === "throttled";
  return isFinal ? reply : behindReply(parts);
}

/** After this reply the gateway asks the active controller. */
export function behindReply({ metadata }: AdmissionParts): ApiFailure {
  return { kind: "behind", endOffset: metadata.committedEndOffset, epoch: metadata.epoch };
}

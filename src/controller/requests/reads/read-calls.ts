/**
 * The calls that read the metadata and the log, or only check the sender. `ApiReads` executes them.
 */

import type { ResultReply } from "../../call-data/api.ts";
import { WATCH_READ, type WatchReply } from "../../call-data/watch.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";
import { gatewayCall, SENDER_OR_GATEWAY, type Send } from "../dispatch/call-entry.ts";
import { type ApiReads, AUTHENTICATE_INPUT, type Authenticated } from "./api-reads.ts";
import { LOG_READ, type LogReply } from "./queries/read-log.ts";
import { READ_INPUT } from "./read-admission.ts";
import type { ReadResult } from "./read-table.ts";

interface ReaderParts {
  readonly reads: ApiReads;
  readonly scheduler: Scheduler;
}

export const readCalls = {
  /** Committed metadata, from the active controller unless `consistency` permits others. */
  read: gatewayCall({
    input: READ_INPUT,
    servedBy: "member",
    hasLargeReply: true,
    provesToken: true,
    execute({ reads, scheduler }: ReaderParts, request, reply: Send<ResultReply<ReadResult>>) {
      scheduler.whenApplied((nowMs) => reads.read(request, nowMs, reply));
    },
  }),
  /** The committed log from `fromOffset`. */
  log: gatewayCall({
    input: { sender: SENDER_OR_GATEWAY, ...LOG_READ },
    servedBy: "reader",
    hasLargeReply: true,
    provesToken: true,
    execute({ reads, scheduler }: ReaderParts, request, reply: Send<LogReply>) {
      scheduler.whenApplied((nowMs) => reads.log.read(request, nowMs, reply));
    },
  }),
  /** The next events of a watch. */
  watch: gatewayCall({
    input: { sender: SENDER_OR_GATEWAY, ...WATCH_READ },
    servedBy: "reader",
    provesToken: true,
    execute({ reads, scheduler }: ReaderParts, request, reply: Send<WatchReply>) {
      scheduler.whenApplied((nowMs) => reads.watches.read(request, nowMs, reply));
    },
  }),
  /** Authenticates the sender and checks a permission. */
  authenticate: gatewayCall({
    input: AUTHENTICATE_INPUT,
    servedBy: "reader",
    provesToken: true,
    execute({ reads, scheduler }: ReaderParts, request, reply: Send<Authenticated>) {
      scheduler.whenApplied((nowMs) => reads.authenticate(request, nowMs, reply));
    },
  }),
};

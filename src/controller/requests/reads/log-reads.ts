/**
 * Serves the gateway's reads of the committed log. If the requested records exist, the read is
 * queued at once. Otherwise it is a long poll, and waits in `WaitingLogReads` for a commit or its
 * timeout. `CommittedLog` builds the reply.
 */

import { BoundedCache } from "../../../base/bounded-cache.ts";
import type { Steps } from "../../../base/steps.ts";
import type { WorkBudget } from "../../../base/work-budget.ts";
import type { ObserverGuard } from "../../../raft/progress/observer-guard.ts";
import type { ApiFailure } from "../../call-data/api.ts";
import { ApiRefusal } from "../../call-data/api-refusal.ts";
import type { LogPosition } from "../../call-data/event-id.ts";
import type { IdleRuns } from "../../engine/metadata/idle-runs.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import type { ControllerMetrics } from "../../engine/reporting/controller-metrics.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";
import type { ApiAuthentication } from "../authorization/api-authentication.ts";
import type { Caller } from "../authorization/caller.ts";
import type { Send } from "../dispatch/call-entry.ts";
import { Past } from "./queries/history/past.ts";
import { lostPositionMessage } from "./queries/lost-position.ts";
import { CommittedLog, type LogRead, type LogReply } from "./queries/read-log.ts";
import { logDenial } from "./queries/read-permissions.ts";
import { scheduleRead } from "./read-scheduling.ts";
import type { ReadSource } from "./read-source.ts";
import { WaitingLogReads } from "./waiting-log-reads.ts";
import { NO_ROOM, type WaitingRoom } from "./waiting-room.ts";

type Reply = Send<LogReply>;

/** What the request is called in log messages. */
const READ_LOG = "Read log";
const MAX_LOG_WAIT_MS = 30_000;
const CACHED_TIMESTAMPS = 64;
const MAX_UNINDEXED_RECORDS = 2000;
/** This many scans take about half a second, during which other reads wait. */
const MAX_SCANS_PER_READ = 128;

export interface LogReadParts {
  readonly readSource: ReadSource;
  readonly guard: ObserverGuard;
  readonly metadata: LocalMetadata;
  readonly scheduler: Scheduler;
  readonly authentication: ApiAuthentication;
  readonly budget: WorkBudget;
  readonly idleRuns: IdleRuns;
  readonly metrics: ControllerMetrics;
}

export class LogReads {
  readonly #parts: LogReadParts;
  readonly #source: ReadSource;
  readonly #log: CommittedLog;
  readonly #waitingLogReads: WaitingLogReads;
  /**
   * Batch timestamps by offset. A small cache is enough, since waiting streams share a few
   * positions.
   */
  readonly #timestampsMs = new BoundedCache<number, number>(CACHED_TIMESTAMPS);

  constructor(parts: LogReadParts, room: WaitingRoom) {
    this.#waitingLogReads = new WaitingLogReads(room);
    this.#parts = parts;
    this.#source = parts.readSource;
    this.#log = new CommittedLog(parts.metadata.log, parts.budget, parts.idleRuns);
  }

  /** The start of the idle batches at the end of the log. */
  get #idleOffset(): number {
    const { idleRuns, metadata } = this.#parts;
    return Math.max(
      idleRuns.rangeBelow(this.#source.highWatermark).endOffset,
      metadata.log.startOffset,
    );
  }

  read(request: LogRead, nowMs: number, reply: Reply): void {
    if (!this.#source.isServing) {
      reply(this.#source.redirection());
      return;
    }
    const context = { request: READ_LOG, nowMs };
    const caller = authorizeLog(request, this.#parts.authentication.admit(request.sender, context));
    if (caller instanceof ApiRefusal) {
      reply(caller.reply);
      return;
    }
    const waitMs = Math.min(Math.max(request.maxWaitMs, 0), MAX_LOG_WAIT_MS);
    // Most reads sleep through idle batches. Feeds (`together`) advance with every batch instead,
    // so that they stay at the same offset and can share their calls.
    const awaitsChange =
      request.form === "records" &&
      !request.together &&
      !request.filter?.types?.includes("NO_OP_RECORD");
    const endOffset = awaitsChange ? this.#idleOffset : this.#source.highWatermark;
    if (request.fromOffset < endOffset || waitMs === 0) {
      this.#schedule({ request, caller, reply });
      return;
    }
    if (
      this.#waitingLogReads.add({
        request,
        caller,
        deadlineMs: nowMs + waitMs,
        awaitsChange,
        reply,
      })
    )
      return;
    reply(NO_ROOM);
  }

  /** To be called after each event. */
  settle(nowMs: number): void {
    this.#settleWaitingLogReads(nowMs);
    this.#log.endEvent();
  }

  nextDeadlineMs(): number {
    return this.#waitingLogReads.nextDeadlineMs();
  }

  #settleWaitingLogReads(nowMs: number): void {
    if (!this.#source.isServing) {
      for (const { reply } of this.#waitingLogReads.takeAll()) {
        reply(this.#source.redirection());
      }
      return;
    }
    for (const read of this.#waitingLogReads.take(
      this.#source.highWatermark,
      nowMs,
      this.#idleOffset,
    )) {
      this.#schedule(read);
    }
  }

  #schedule({ request, caller, reply }: { request: LogRead; caller: Caller; reply: Reply }): void {
    scheduleRead(this.#parts, caller, reply, (startedMs) =>
      this.#needsIndex(request)
        ? this.#readAfterScans(request, reply)
        : this.#start(request, reply, startedMs),
    );
  }

  #start(request: LogRead, reply: Reply, nowMs: number): undefined {
    reply(this.#refusalAtStart(request, nowMs) ?? this.#readLog(request));
  }

  /**
   * Whether the read could run into many idle batches that are not indexed yet. That does not
   * happen to a client that follows the end of the log.
   */
  #needsIndex({ form, fromOffset, backwards }: LogRead): boolean {
    const { idleRuns } = this.#parts;
    if (form !== "records" || !idleRuns.hasWork) return false;
    const firstOffset = Math.max(idleRuns.scannedEndOffset, backwards ? 0 : fromOffset);
    return this.#source.highWatermark - firstOffset > MAX_UNINDEXED_RECORDS;
  }

  /**
   * Extends the index of idle batches before reading. Indexing passes over them far faster than a
   * read does, but after a start, a series of reads could leave it no time.
   */
  *#readAfterScans(request: LogRead, reply: Reply): Steps<void> {
    const { idleRuns, scheduler } = this.#parts;
    for (let i = 0; i < MAX_SCANS_PER_READ && idleRuns.hasWork; i++) {
      idleRuns.scan();
      yield;
    }
    this.#start(request, reply, scheduler.nowMs);
  }

  #refusalAtStart(request: LogRead, nowMs: number): ApiFailure | null {
    if (!this.#source.isServing) return this.#source.redirection();
    // Authorized again, because the token or the permission may have been revoked in the meantime.
    const context = { request: READ_LOG, nowMs };
    const caller = authorizeLog(
      request,
      this.#parts.authentication.authenticate(request.sender, context),
    );
    if (caller instanceof ApiRefusal) return caller.reply;
    const { fromOffset: endOffset, timestampMs = null, confirmedEndOffset } = request;
    return this.positionRefusal({ endOffset, timestampMs }, confirmedEndOffset);
  }

  /**
   * Refuses a position that comes from a different log (`lost-position.ts`). `barrierEndOffset` is
   * the end of our log as a read barrier has confirmed it.
   */
  positionRefusal(
    { endOffset, timestampMs }: LogPosition,
    barrierEndOffset?: number,
  ): Extract<ApiFailure, { kind: "offset-refused" }> | null {
    const { metadata } = this.#parts;
    // A read replica has no barrier, so a position beyond its log may just mean that it is behind.
    const confirmedEndOffset = this.#source.hasBarrier ? barrierEndOffset : undefined;
    const ownTimestampMs = timestampMs === null ? null : this.#timestampMsAt(endOffset - 1);
    const message = lostPositionMessage(
      metadata,
      { endOffset, timestampMs },
      { confirmedEndOffset, timestampMs: ownTimestampMs },
    );
    if (message === null) return null;
    // At the start of the log, our timestamp comes from a snapshot that another program may have
    // written. A mismatch there proves nothing, so treat the position as expired rather than lost.
    const isLost = endOffset !== metadata.log.startOffset;
    const { committedEndOffset, epoch } = metadata;
    return { kind: "offset-refused", message, isLost, offset: committedEndOffset - 1, epoch };
  }

  /** The time of the committed batch that contains an offset; null if it is unknown. */
  #timestampMsAt(offset: number): number | null {
    const cached = this.#timestampsMs.get(offset);
    if (cached !== undefined) return cached;
    const { metadata, budget } = this.#parts;
    const found = new Past(metadata, budget, metadata.committedEndOffset - 1).timestampMsAt(offset);
    return found === null ? null : this.#timestampsMs.set(offset, found);
  }

  #readLog(request: LogRead): LogReply | ApiFailure {
    const highWatermark = this.#source.highWatermark;
    const { epoch } = this.#parts.metadata;
    const { startOffset } = this.#parts.metadata.log;
    const fromOffset = request.fromOffset < 0 ? startOffset : request.fromOffset;
    if (fromOffset < startOffset && request.backwards !== true) {
      const message = `Offset ${fromOffset} is no longer in the log. The log starts at ${startOffset}.`;
      return { kind: "offset-refused", message, offset: highWatermark - 1, epoch };
    }
    const timestampMsAt = (offset: number) => this.#timestampMsAt(offset);
    return this.#log.read({ ...request, fromOffset, timestampMsAt }, { highWatermark, epoch });
  }
}

function authorizeLog(request: LogRead, caller: Caller | ApiRefusal): Caller | ApiRefusal {
  return caller instanceof ApiRefusal ? caller : (logDenial(request.form, caller) ?? caller);
}

/**
 * Serves the reads with which clients watch the metadata, including those in brokers' heartbeats
 * (docs/internals/watches.md).
 *
 * A `PartBuilder` collects the events after the client's position. If there are none, the read
 * waits here until a commit concerns it or its time is up. The client is authorized again just
 * before the response, so it never sees a change that followed the revocation of its access.
 */

import type { Steps } from "../../../base/steps.ts";
import { SIZE, WORK } from "../../../limits/limits.ts";
import type { Leadership } from "../../active/leadership.ts";
import type { ApiFailure } from "../../call-data/api.ts";
import { ApiRefusal } from "../../call-data/api-refusal.ts";
import type { RequestIdentity } from "../../call-data/request-identity.ts";
import { isBehind, type WatchRead, type WatchReply } from "../../call-data/watch.ts";
import type { Settings } from "../../config/settings.ts";
import type { Caller } from "../authorization/caller.ts";
import type { Send } from "../dispatch/call-entry.ts";
import type { LogReadParts, LogReads } from "./log-reads.ts";
import { Past } from "./queries/history/past.ts";
import { isBroker, permissionDenial, watchAction } from "./queries/read-permissions.ts";
import { ChangePages } from "./queries/watch/change-pages.ts";
import { ImagePages } from "./queries/watch/image-pages.ts";
import { type Committed, PartBuilder, type WatchSources } from "./queries/watch/part-builder.ts";
import { parsePosition, type WatchPosition } from "./queries/watch/watch-position.ts";
import { overloadHandler, ownerOf } from "./read-scheduling.ts";
import { NO_ROOM, WaitingRoom } from "./waiting-room.ts";

/** What log messages call this request. */
const WATCH = "Watch";
/**
 * Every broker learns about every other broker, so starting n brokers would cause n * n responses.
 * A read that has found only other brokers therefore lasts this long per broker in the cluster.
 * That limits such responses to 50 per second in total.
 */
const LINGER_MS_PER_BROKER = 20;
/** The work of checking the two permissions on a watched topic. */
const UNITS_PER_TOPIC = 3;

type Request = WatchRead & {
  readonly sender: RequestIdentity | null;
  /**
   * Set if the read is part of a heartbeat. Its response is then always small, and it does not
   * count towards the request rate, because the heartbeat already has.
   */
  readonly isInHeartbeat?: true;
};

interface Read {
  readonly request: Request;
  readonly caller: Caller;
  /** Whether a broker reads its own metadata. */
  readonly isFromBroker: boolean;
  readonly arrivedMs: number;
  readonly reply: Send<WatchReply>;
}

interface WaitingRead extends Read {
  readonly part: PartBuilder;
  leave(): void;
}

interface WatchParts extends LogReadParts {
  readonly settings: Settings;
  readonly leadership: Leadership;
}

/** What watches share with the other reads. */
interface SharedReading {
  readonly log: Pick<LogReads, "positionRefusal">;
  readonly room: WaitingRoom;
}

export class WatchReads {
  readonly images = new ImagePages();
  readonly #parts: WatchParts;
  readonly #shared: SharedReading;
  readonly #sources: WatchSources;
  readonly #roomOfBrokers = new WaitingRoom(WORK.waitingBrokerReads);
  /** The waiting reads, except those that are in the scheduler's queue for their next step. */
  readonly #waiting: WaitingRead[] = [];
  /** The lowest position and the earliest deadline of the waiting reads. */
  #lowestEndOffset = Number.POSITIVE_INFINITY;
  #earliestDueMs = Number.POSITIVE_INFINITY;
  /** The last roll call that `settle` has seen. Heartbeats from before it are due at once. */
  #rollCallMs = Number.NEGATIVE_INFINITY;

  constructor(parts: WatchParts, shared: SharedReading) {
    this.#parts = parts;
    this.#shared = shared;
    const { budget, settings } = parts;
    const { clusterId } = settings.document;
    this.#sources = { clusterId, budget, images: this.images, changes: new ChangePages() };
  }

  read(request: Request, arrivedMs: number, reply: Send<WatchReply>): void {
    const caller = this.#authorize(request, request.isInHeartbeat ? "authenticate" : "admit");
    if (caller instanceof ApiRefusal) {
      reply(caller.reply);
      return;
    }
    const { brokerId, topics } = request.filter;
    const isFromBroker = brokerId !== null && topics === null && isBroker(caller);
    const read = { request, caller, isFromBroker, arrivedMs, reply };
    // The gateway has already checked that the position can be parsed.
    const position = request.position === null ? null : parsePosition(request.position);
    // A new or a replaced leader may know less than the client. So before we begin an image, or
    // judge a position beyond our log, a read barrier confirms that we are up to date.
    if (position === null || this.#isBeyondEnd(position))
      this.#scheduleAfterBarrier(read, position);
    else this.#schedule(read, position);
  }

  /**
   * Wakes the waiting reads that have new commits to examine or are due. Call it after each event.
   */
  settle(nowMs: number): void {
    const { metadata, scheduler, readSource } = this.#parts;
    const { isServing } = readSource;
    if (isServing && this.nextDeadlineMs() > nowMs) return;
    this.#rollCallMs = this.#newestRollCallMs();
    this.#lowestEndOffset = Number.POSITIVE_INFINITY;
    this.#earliestDueMs = Number.POSITIVE_INFINITY;
    for (const read of this.#waiting.splice(0)) {
      const isCurrent = read.part.position.endOffset >= metadata.committedEndOffset;
      if (!isServing) this.#end(read, readSource.redirection());
      else if (isCurrent && this.#dueMs(read, read.part) > nowMs) this.#keep(read);
      else scheduler.enqueue({ lane: "read", owner: queueOf(read), run: () => this.#step(read) });
    }
    if (isServing) scheduler.work();
  }

  nextDeadlineMs(): number {
    const hasCommits = this.#lowestEndOffset < this.#parts.metadata.committedEndOffset;
    return hasCommits || this.#newestRollCallMs() !== this.#rollCallMs ? 0 : this.#earliestDueMs;
  }

  #newestRollCallMs(): number {
    return this.#parts.leadership.active?.rollCallMs ?? this.#rollCallMs;
  }

  #isBeyondEnd({ endOffset, minCommitEndOffset }: WatchPosition): boolean {
    return Math.max(endOffset, minCommitEndOffset) > this.#parts.metadata.committedEndOffset;
  }

  #scheduleAfterBarrier(read: Read, position: WatchPosition | null): void {
    const { readSource, metrics } = this.#parts;
    readSource.readCommitted({
      owner: ownerOf(read.caller),
      onOverload: overloadHandler(metrics, read.caller, read.reply),
      describesQuorum: false,
      run: () => this.#schedule(read, position),
      onFailed: read.reply,
    });
  }

  #schedule(read: Read, position: WatchPosition | null): undefined {
    const { scheduler, metrics } = this.#parts;
    const { caller, request, reply } = read;
    scheduler.schedule({
      lane: "read",
      owner: queueOf(read),
      onOverload: request.isInHeartbeat ? undefined : overloadHandler(metrics, caller, reply),
      run: () => this.#start(read, position),
    });
  }

  *#start(read: Read, position: WatchPosition | null): Steps<void> {
    const { request, caller, isFromBroker, reply } = read;
    const { readSource } = this.#parts;
    if (!readSource.isServing) return reply(readSource.redirection());
    const start = position && this.#checked(read, position);
    if (start instanceof ApiRefusal) return reply(start.reply);
    const wasBehind = isBehind(request.position);
    const size =
      wasBehind && !request.isInHeartbeat ? SIZE.watchPartBytes : SIZE.smallWatchPartBytes;
    const part = new PartBuilder(this.#sources, request.filter, start, size);
    const committed = this.#committed();
    yield* part.advance(committed);
    if (wasBehind || part.isBehind(committed.past) || this.#dueMs(read, part) <= committed.nowMs)
      return reply(this.#replyOf(read, part, committed));
    const room = isFromBroker ? this.#roomOfBrokers : this.#shared.room;
    const leave = room.enter(caller.principal, request);
    if (leave === null) reply(NO_ROOM);
    else this.#keep({ ...read, part, leave });
  }

  /**
   * Returns the position at which the read continues, or null if it must begin with an image.
   * Returns a refusal if the client has seen changes that the cluster has since lost, for example
   * in a restore. For a broker, the `ObserverGuard` decides that, and reports the broker as ahead.
   */
  #checked({ request, caller }: Read, position: WatchPosition): WatchPosition | ApiRefusal | null {
    const { metadata, guard, scheduler } = this.#parts;
    const refusal = this.#shared.log.positionRefusal(position, metadata.committedEndOffset);
    if (refusal === null)
      return position.minCommitEndOffset > metadata.committedEndOffset ? null : position;
    const { brokerId } = request.filter;
    const isLost =
      refusal.isLost &&
      (brokerId === null ||
        !isBroker(caller) ||
        guard.withholdWatch(brokerId, position.endOffset, scheduler.nowMs));
    return isLost ? new ApiRefusal(refusal) : null;
  }

  /** Advances a waiting read by a few pages, and answers it if it is due. */
  *#step(read: WaitingRead): Steps<void> {
    const { part, request } = read;
    const { log } = this.#shared;
    const { readSource } = this.#parts;
    if (!readSource.isServing) return this.#end(read, readSource.redirection());
    const committed = this.#committed();
    // A read replica (`quorate follow`) lets a read wait at a position beyond its log, and can
    // check that position only once the log reaches it. If the check fails, we end this read
    // without advancing it, and the client's next read deals with the position.
    const isLost = log.positionRefusal(part.position) !== null;
    if (!isLost) yield* part.advance(committed);
    if (isLost || this.#dueMs(read, part) <= committed.nowMs)
      return this.#end(read, this.#replyOf(read, part, committed));
    const caller = part.hasSeenPermissionChange ? this.#authorize(request) : null;
    if (caller instanceof ApiRefusal) this.#end(read, caller.reply);
    else this.#keep(read);
  }

  #keep(read: WaitingRead): void {
    this.#waiting.push(read);
    this.#lowestEndOffset = Math.min(this.#lowestEndOffset, read.part.position.endOffset);
    this.#earliestDueMs = Math.min(this.#earliestDueMs, this.#dueMs(read, read.part));
  }

  #end(read: WaitingRead, reply: WatchReply | ApiFailure): void {
    read.leave();
    read.reply(reply);
  }

  #dueMs({ request, arrivedMs }: Read, { news, isFull }: PartBuilder): number {
    if (news === "own" || isFull) return 0;
    if (request.isInHeartbeat && arrivedMs <= this.#rollCallMs) return 0;
    if (news === "none") return arrivedMs + request.maxWaitMs;
    const brokers = this.#parts.leadership.active?.scope.sessions.size ?? 0;
    return arrivedMs + Math.min(request.maxWaitMs, brokers * LINGER_MS_PER_BROKER);
  }

  #replyOf(read: Read, part: PartBuilder, { past, epoch }: Committed): WatchReply | ApiFailure {
    const caller = this.#authorize(read.request);
    if (caller instanceof ApiRefusal) return caller.reply;
    return { kind: "watched", ...part.finish(past), offset: past.offset, epoch };
  }

  #committed(): Committed {
    const { metadata, budget, scheduler } = this.#parts;
    const past = new Past(metadata, budget, metadata.committedEndOffset - 1);
    return { past, epoch: metadata.epoch, nowMs: scheduler.nowMs };
  }

  #authorize(
    { sender, filter }: Request,
    check: "admit" | "authenticate" = "authenticate",
  ): Caller | ApiRefusal {
    const { authentication, scheduler, readSource, budget } = this.#parts;
    // A former leader would refuse every token, so send the client to the new leader instead.
    if (!readSource.isServing) return new ApiRefusal(readSource.redirection());
    const caller = authentication[check](sender, { request: WATCH, nowMs: scheduler.nowMs });
    if (caller instanceof ApiRefusal) return caller;
    budget.spend(UNITS_PER_TOPIC * (filter.topics?.length ?? 0));
    return permissionDenial(watchAction(filter.topics, caller), caller) ?? caller;
  }
}

/**
 * Names the queue in which a read waits for its turn. Brokers and heartbeats have separate queues,
 * so that they do not wait behind the images of other clients with the same principal.
 */
function queueOf({ caller, isFromBroker, request }: Read): string {
  const role = request.isInHeartbeat ? " heartbeat" : " broker";
  return ownerOf(caller) + (isFromBroker ? role : "");
}

/**
 * Executes the reads of the gateway: committed metadata at the active controller, the state at an offset at any controller,
 * and the log.
 */

import * as v from "valibot";
import { MessageTooLargeError } from "../../base/byte-writer.ts";
import { ErrorCode, errorName } from "../../base/error-code.ts";
import { isSteps, type Steps } from "../../base/steps.ts";
import { flag, type InputOf, int8, shortText } from "../../limits/call-input.ts";
import { WORK } from "../../limits/limits.ts";
import { type MemoryBudget, requestMemoryBytes } from "../../limits/memory-budget.ts";
import { MemoryPool } from "../../limits/memory-pool.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import { exceedsSize } from "../../state/model/text-size.ts";
import { idsOfBrokersAhead } from "../active/brokers-ahead.ts";
import { type ApiFailure, CONSISTENCY, type Consistency, type ResultReply } from "../api/api.ts";
import { ApiRefusal } from "../api/api-refusal.ts";
import type { OffsetAndEpoch } from "../api/offset-and-epoch.ts";
import type { RequestIdentity } from "../api/request-identity.ts";
import { AllowedNames } from "../authorization/allowed-names.ts";
import type { Caller } from "../authorization/caller.ts";
import { tokenIdOf } from "../authorization/caller.ts";
import type { Settings } from "../config/settings.ts";
import type { QuorumClock } from "../health/quorum-clock.ts";
import { LostOffsetError, Past, UnreadableOffsetError } from "../history/past.ts";
import type { ApachePeers } from "../quorum/apache-peers.ts";
import { notControllerReply } from "../quorum/not-controller.ts";
import type { QuorumParts } from "../quorum/quorum-description.ts";
import { describeQuorumForApi } from "../quorum/quorum-description.ts";
import { MinIsrGauge } from "../reads/min-isr-gauge.ts";
import { InvalidPositionError } from "../reads/page-position.ts";
import { PlanCache } from "../reads/plan-cache.ts";
import { metricsDenial, permissionDenial } from "../reads/read-permissions.ts";
import {
  hasOffset,
  type OffsetConsistency,
  type ViewAt,
  viewAtOffset,
} from "../reads/view-at-offset.ts";
import { SENDER, SENDER_OR_GATEWAY, type Send } from "./call-entry.ts";
import { type LogReadParts, LogReads } from "./log-reads.ts";
import { ownerOf, scheduleRead, timingOut } from "./read-scheduling.ts";
import {
  METADATA_READ,
  type MetadataRead,
  type ReadResult,
  readDenial,
  readEntryOf,
  readMetadata,
} from "./read-table.ts";
import { ResultCache } from "./result-cache.ts";
import { stalledReply } from "./stalled-changes.ts";
import { WaitingRoom } from "./waiting-room.ts";
import { WatchReads } from "./watch-reads.ts";

export const READ_INPUT = {
  sender: SENDER_OR_GATEWAY,
  read: METADATA_READ,
  consistency: v.optional(CONSISTENCY),
  /** False for a read that shares its call with others: the controller then replies `behind` instead of waiting for an offset. */
  waits: flag,
  /** True for the check of readiness: the active controller replies `stalled` while it cannot commit changes. */
  requiresProgress: flag,
};

export const AUTHENTICATE_INPUT = {
  sender: SENDER,
  right: v.nullable(v.object({ operation: int8, resourceType: int8, resourceName: shortText })),
};

export interface Authenticated extends OffsetAndEpoch {
  readonly kind: "authenticated";
  readonly principal: string;
  /** Null while authentication is off. */
  readonly tokenId: string | null;
}

type Read = InputOf<typeof READ_INPUT>;
type ReadReply = ResultReply<ReadResult> | ApiFailure;
type Reply = Send<ResultReply<ReadResult>>;

/** A read that waits until this controller has its offset. */
interface ParkedRead {
  readonly request: Read;
  readonly principal: string;
  readonly bytes: number;
  readonly consistency: OffsetConsistency;
  readonly deadlineMs: number;
  readonly reply: Reply;
}

interface Reader {
  readonly caller: Caller;
  readonly read?: MetadataRead;
}

interface AuthorizedRead {
  readonly read: MetadataRead;
  readonly caller: Caller;
  readonly nowMs: number;
}

const COMMITTED: Consistency = { kind: "committed" };
/** After this time the gateway asks the active controller: a follower may be cut off. */
const OFFSET_TIMEOUT_MS = 1000;

export interface ReadParts extends LogReadParts, QuorumParts {
  readonly settings: Settings;
  readonly clock: QuorumClock;
  readonly apachePeers: ApachePeers;
  readonly memory: MemoryBudget;
}

export class ApiReads {
  readonly #parts: ReadParts;
  readonly log: LogReads;
  readonly watches: WatchReads;
  readonly minIsrGauge: MinIsrGauge;
  readonly #results = new ResultCache();
  readonly #allowedNames: AllowedNames;
  readonly #plans: PlanCache;
  readonly #parkedMemory: MemoryPool;
  #parkedReads: ParkedRead[] = [];

  constructor(parts: ReadParts) {
    this.#parts = parts;
    this.#allowedNames = new AllowedNames(parts.settings, parts.metadata);
    this.#plans = new PlanCache(parts.budget);
    this.#parkedMemory = new MemoryPool(parts.memory.share("parkedReadBytes"));
    const room = new WaitingRoom(WORK.waitingLogReads, this.#parkedMemory);
    this.log = new LogReads(parts, room);
    this.watches = new WatchReads(parts, {
      log: this.log,
      room,
      afterBarrier: (caller, onFailed, run) =>
        this.#afterBarrier({ caller }, onFailed, () => void run()),
    });
    this.minIsrGauge = new MinIsrGauge(parts);
  }

  /** Whether this controller leads, or serves the reads of a leader that the gateway cannot call. */
  get isServing(): boolean {
    const { leadership, following, apacheLeader } = this.#parts;
    return leadership.isActive || following !== null || apacheLeader.isServing;
  }

  /** The end of the records by which a caller is authorized now. */
  get #checkedEndOffset(): number {
    const { leadership, metadata } = this.#parts;
    return leadership.isActive ? metadata.log.endOffset : metadata.committedEndOffset;
  }

  authenticate(
    { sender, right }: InputOf<typeof AUTHENTICATE_INPUT>,
    nowMs: number,
    reply: Send<Authenticated>,
  ): void {
    // The call may have waited. A former leader refuses every token, and a bridge does not try a refused one again.
    if (!this.isServing) {
      reply(notControllerReply(this.#parts.replica));
      return;
    }
    const context = { request: "Authenticate", nowMs };
    const caller = this.#parts.authentication.admit(sender, context);
    if (caller instanceof ApiRefusal) {
      reply(caller.reply);
      return;
    }
    const refusal = permissionDenial(right, caller);
    if (refusal !== null) {
      reply(refusal.reply);
      return;
    }
    const checkedEndOffset = this.#checkedEndOffset;
    this.#readCommitted<Authenticated>({ caller }, reply, (_, at) => {
      const isChecked = at.offset < checkedEndOffset;
      const current = isChecked ? caller : this.#parts.authentication.authenticate(sender, context);
      if (current instanceof ApiRefusal) return current.reply;
      const { principal } = current;
      const tokenId = tokenIdOf(current);
      const denial = permissionDenial(right, current);
      return denial?.reply ?? { kind: "authenticated", principal, tokenId, ...at };
    });
  }

  read(request: Read, nowMs: number, reply: Reply): void {
    const { consistency = COMMITTED } = request;
    const { leadership, replica } = this.#parts;
    if (leadership.isActive) this.#readAsActive(request, consistency, { nowMs, reply });
    else if (consistency.kind !== "committed" && consistency.anywhere)
      this.#readAsFollower(request, consistency, { nowMs, reply });
    else if (!this.isServing) reply(notControllerReply(replica));
    else this.#readAsActive({ ...request, requiresProgress: false }, consistency, { nowMs, reply });
  }

  #readAsActive(
    request: Read,
    consistency: Consistency,
    { nowMs, reply }: { readonly nowMs: number; readonly reply: Reply },
  ): void {
    const stalled = request.requiresProgress === true ? stalledReply(this.#parts, nowMs) : null;
    const authorized = stalled === null ? this.#admit(request, nowMs) : new ApiRefusal(stalled);
    if (authorized instanceof ApiRefusal) {
      reply(authorized.reply);
      return;
    }
    if (consistency.kind !== "committed" && hasOffset(this.#parts.metadata, consistency)) {
      this.#scheduleRead(authorized, consistency, reply);
      return;
    }
    const checkedEndOffset = this.#checkedEndOffset;
    // An offset that is not committed after the read barrier has not been written: `#readAtOffset` refuses it.
    this.#readCommitted<ReadReply>(authorized, reply, (view, at) => {
      // The state may be newer than the one by which the permissions were checked, so a revocation in between must apply.
      const isChecked = at.offset < checkedEndOffset;
      const current = isChecked ? authorized : this.#authorizeAgain(request, nowMs);
      if (current instanceof ApiRefusal) return current.reply;
      return consistency.kind === "committed"
        ? this.#readView(current, { view, ...at })
        : this.#readAtOffset(current, consistency);
    });
  }

  /** Reads at an offset without the leader, or waits until this controller has the offset. */
  #readAsFollower(
    request: Read,
    consistency: OffsetConsistency,
    { nowMs, reply }: { readonly nowMs: number; readonly reply: Reply },
  ): void {
    const isAvailable = hasOffset(this.#parts.metadata, consistency);
    if (!isAvailable && request.waits === false) {
      reply(this.#behind());
      return;
    }
    const authorized = this.#admit(request, nowMs);
    if (authorized instanceof ApiRefusal) reply(this.#refuse(authorized));
    else if (isAvailable) this.#scheduleRead(authorized, consistency, reply);
    else if (!this.#parkedMemory.hasRoom(authorized.caller.principal)) reply(this.#behind());
    else {
      const deadlineMs = nowMs + OFFSET_TIMEOUT_MS;
      const { principal } = authorized.caller;
      const bytes = requestMemoryBytes(request.read);
      this.#parkedMemory.add(principal, bytes);
      this.#parkedReads.push({ request, principal, bytes, consistency, deadlineMs, reply });
    }
  }

  /**
   * Only the active controller refuses a caller, because only it knows the newest tokens and ACLs. Another one replies
   * `behind`, and the gateway asks the active controller.
   */
  #refuse({ reply }: ApiRefusal): ApiFailure {
    const isFinal = this.#parts.leadership.isActive || reply.kind === "throttled";
    return isFinal ? reply : this.#behind();
  }

  /** Authenticates and authorizes a new read. */
  #admit({ sender, read }: Read, nowMs: number): AuthorizedRead | ApiRefusal {
    const context = { request: `Read ${read.what}`, nowMs };
    return authorizeRead(this.#parts.authentication.admit(sender, context), read, nowMs);
  }

  /** The same for a read that has waited. It does not count against the request rate again. */
  #authorizeAgain({ sender, read }: Read, nowMs: number): AuthorizedRead | ApiRefusal {
    const context = { request: `Read ${read.what}`, nowMs };
    return authorizeRead(this.#parts.authentication.authenticate(sender, context), read, nowMs);
  }

  /** The metrics of this controller, active or not. */
  metrics<T>(sender: RequestIdentity | null, nowMs: number, collect: () => T): T | ApiFailure {
    const caller = this.#parts.authentication.admit(sender, { request: "Read metrics", nowMs });
    const refusal = caller instanceof ApiRefusal ? caller : metricsDenial(caller);
    return refusal === null ? collect() : this.#refuse(refusal);
  }

  #behind(): ApiFailure {
    const { committedEndOffset: endOffset, epoch } = this.#parts.metadata;
    return { kind: "behind", endOffset, epoch };
  }

  /** A linearizable read: `createReply` runs after a read barrier. `quorate follow` has none, and reads its copy. */
  #readCommitted<T extends object>(
    reader: Reader,
    reply: Send<T>,
    createReply: (view: MetadataView, at: OffsetAndEpoch) => T | ApiFailure | Steps<T | ApiFailure>,
  ): void {
    this.#afterBarrier(reader, reply, (view, at) => {
      const created = createReply(view, at);
      if (isSteps<T | ApiFailure>(created)) return replying(created, reply);
      reply(created);
      return undefined;
    });
  }

  #afterBarrier(
    { caller, read }: Reader,
    reply: (failure: ApiFailure) => void,
    run: (view: MetadataView, at: OffsetAndEpoch) => Steps<void> | undefined,
  ): void {
    const { leadership, replica, metrics, metadata, following, apacheLeader } = this.#parts;
    const readCopy = (epoch: number | null): void =>
      scheduleRead(this.#parts, caller, reply, () => {
        const at = { offset: metadata.committedEndOffset - 1, epoch: metadata.epoch };
        if (epoch === null || (epoch === at.epoch && apacheLeader.isServing))
          return run(metadata.committedView(), at);
        return void reply(notControllerReply(replica));
      });
    if (leadership.active === null) {
      const onEnd = (refusal: ApiFailure | null) =>
        refusal === null ? readCopy(replica.epoch) : reply(refusal);
      if (following !== null) readCopy(null);
      else apacheLeader.awaitCommitted({ describes: read?.what === "quorum", onEnd });
      return;
    }
    leadership.active.pipeline.read({
      owner: ownerOf(caller),
      onOverload: timingOut(metrics, caller, reply),
      run,
      onFailed: (error, message) => {
        if (error === ErrorCode.NOT_CONTROLLER) reply(notControllerReply(replica));
        else reply({ kind: "refused", error: errorName(error), message });
      },
    });
  }

  /** Reads at an offset without a read barrier. */
  #scheduleRead(authorized: AuthorizedRead, consistency: OffsetConsistency, reply: Reply): void {
    const run = () => replying(this.#readAtOffset(authorized, consistency), reply);
    scheduleRead(this.#parts, authorized.caller, reply, run);
  }

  *#readAtOffset(authorized: AuthorizedRead, consistency: OffsetConsistency): Steps<ReadReply> {
    // A read of a missing offset gets here only after a read barrier, which `quorate follow` does not have.
    const isEndConfirmed = this.#parts.following === null;
    const view = viewAtOffset(this.#parts.metadata, consistency, { isEndConfirmed });
    return view instanceof ApiRefusal ? view.reply : yield* this.#readView(authorized, view);
  }

  *#readView(
    { read, caller, nowMs }: AuthorizedRead,
    { view, offset, epoch }: ViewAt,
  ): Steps<ReadReply> {
    const { settings, metadata, replica, leadership, budget, following } = this.#parts;
    const { apacheLeader, apachePeers, idleRuns } = this.#parts;
    const hasApacheBatches = following !== null || apachePeers.wasMixed;
    const past = () => new Past(metadata, budget, offset, { idleRuns, hasApacheBatches });
    const create = () => withinSizeLimit(steps());
    const steps = () =>
      readMetadata(read, view, {
        past,
        budget,
        images: this.watches.images,
        clusterId: settings.document.clusterId,
        leaderId: replica.leaderId,
        kraftVersion: replica.kraftVersion,
        authorizerEnabled: settings.config.authorizerEnabled,
        nowMs,
        timeMs: this.#parts.clock.timeMs(nowMs),
        caller,
        allowedNames: this.#allowedNames,
        plans: this.#plans,
        sessions: leadership.active?.scope.sessions,
        detector: leadership.active?.scope.detector,
        aheadIds: () => idsOfBrokersAhead(this.#parts, view, nowMs),
        counts() {
          metadata.log.counter.onCommit(metadata.committedEndOffset);
          return metadata.log.counter.countsAt(offset, () => metadata.committedView(), nowMs);
        },
        quorum: () =>
          (following ?? apacheLeader).quorum() ?? describeQuorumForApi(this.#parts, nowMs),
      });
    try {
      if (!readEntryOf(read).isCached)
        return { kind: "result", result: yield* create(), offset, epoch };
      const newest = { offset: metadata.committedEndOffset - 1, epoch: replica.epoch };
      const state = { ...newest, readOffset: offset, caller };
      const { result, json } = yield* this.#results.get(read, state, create);
      return { kind: "result", result, json, offset, epoch };
    } catch (error) {
      if (error instanceof UnreadableOffsetError) {
        const isLost = error instanceof LostOffsetError;
        return { kind: "offset-refused", message: error.message, isLost, offset, epoch };
      }
      if (error instanceof MessageTooLargeError)
        return { kind: "refused", error: "POLICY_VIOLATION", message: RESULT_TOO_LARGE };
      if (!(error instanceof InvalidPositionError)) throw error;
      return { kind: "refused", error: "INVALID_REQUEST", message: "Invalid page_token." };
    }
  }

  /** Replies to parked reads that can be executed now or have timed out. To be called after each event. */
  settle(nowMs: number): void {
    this.#parts.idleRuns.scan();
    this.#settleParkedReads(nowMs);
    this.#parts.apacheLeader.settle(nowMs);
    this.log.settle(nowMs);
    this.watches.settle(nowMs);
    this.#plans.settle(nowMs);
  }

  #settleParkedReads(nowMs: number): void {
    if (this.#parkedReads.length === 0) return;
    this.#parkedReads = this.#parkedReads.filter((parked) => {
      const { request, consistency, deadlineMs, reply } = parked;
      const isAvailable = hasOffset(this.#parts.metadata, consistency);
      if (!isAvailable && deadlineMs > nowMs) return true;
      this.#parkedMemory.remove(parked.principal, parked.bytes);
      // Authorized again, because the token or the permission may have been revoked in the meantime.
      const authorized = isAvailable ? this.#authorizeAgain(request, nowMs) : null;
      if (authorized === null) reply(this.#behind());
      else if (authorized instanceof ApiRefusal) reply(this.#refuse(authorized));
      else this.#scheduleRead(authorized, consistency, reply);
      return false;
    });
  }

  nextDeadlineMs(): number {
    const { idleRuns, apacheLeader } = this.#parts;
    if (idleRuns.hasWork) return 0;
    return this.#parkedReads.reduce(
      (earliest, { deadlineMs }) => Math.min(earliest, deadlineMs),
      Math.min(
        this.log.nextDeadlineMs(),
        this.watches.nextDeadlineMs(),
        apacheLeader.nextDeadlineMs(),
      ),
    );
  }
}

function* replying<T>(steps: Steps<T>, reply: (reply: T) => void): Steps<void> {
  reply(yield* steps);
}

function authorizeRead(
  caller: Caller | ApiRefusal,
  read: MetadataRead,
  nowMs: number,
): AuthorizedRead | ApiRefusal {
  if (caller instanceof ApiRefusal) return caller;
  return readDenial(read, caller) ?? { read, caller, nowMs };
}

/** A reply to the gateway of another machine contains a result twice, and has 32 MiB at most. */
const MAX_RESULT_BYTES = 12 * 1024 * 1024;
const RESULT_TOO_LARGE = `The response exceeds ${MAX_RESULT_BYTES} bytes. Divide the request.`;

/** Throws MessageTooLargeError before a result is serialized that repeats too many stored texts. */
function* withinSizeLimit(steps: Steps<ReadResult>): Steps<ReadResult> {
  const result = yield* steps;
  if (exceedsSize(result, MAX_RESULT_BYTES)) throw new MessageTooLargeError();
  return result;
}

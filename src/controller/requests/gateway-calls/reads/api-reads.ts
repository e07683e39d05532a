/**
 * Executes the reads of the gateway: committed metadata at the active controller, the state at an
 * offset at any controller, and the log.
 */

import * as v from "valibot";
import { isSteps, type Steps } from "../../../../base/steps.ts";
import { flag, type InputOf, int8, shortText } from "../../../../limits/call-input.ts";
import { WORK } from "../../../../limits/limits.ts";
import { type MemoryBudget, requestMemoryBytes } from "../../../../limits/memory-budget.ts";
import { MemoryPool } from "../../../../limits/memory-pool.ts";
import type { LeaderProgress } from "../../../../raft/replica-views.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import {
  type ApiFailure,
  CONSISTENCY,
  type Consistency,
  type ResultReply,
} from "../../../call-data/api.ts";
import { ApiRefusal } from "../../../call-data/api-refusal.ts";
import type { OffsetAndEpoch } from "../../../call-data/offset-and-epoch.ts";
import type { RequestIdentity } from "../../../call-data/request-identity.ts";
import { type Caller, tokenIdOf } from "../../authorization/caller.ts";
import { MinIsrGauge } from "../../queries/min-isr-gauge.ts";
import { metricsDenial, permissionDenial } from "../../queries/read-permissions.ts";
import { hasOffset, type OffsetConsistency, viewAtOffset } from "../../queries/view-at-offset.ts";
import { SENDER, SENDER_OR_GATEWAY, type Send } from "../call-entry.ts";
import { type LogReadParts, LogReads } from "./log-reads.ts";
import { ownerOf, scheduleRead, timingOut } from "./read-scheduling.ts";
import { METADATA_READ, type MetadataRead, type ReadResult, readDenial } from "./read-table.ts";
import { stalledReply } from "./stalled-changes.ts";
import {
  type AuthorizedRead,
  type ReadReply,
  type ViewReadParts,
  ViewReads,
} from "./view-reads.ts";
import { WaitingRoom } from "./waiting-room.ts";
import { WatchReads } from "./watch-reads.ts";

export const READ_INPUT = {
  sender: SENDER_OR_GATEWAY,
  read: METADATA_READ,
  consistency: v.optional(CONSISTENCY),
  /**
   * False for a read that shares its call with others: the controller then replies `behind` instead
   * of waiting for an offset.
   */
  waits: flag,
  /**
   * True for the check of readiness: the active controller replies `stalled` while it cannot commit
   * changes.
   */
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
type Reply = Send<ResultReply<ReadResult>>;

/** A read that waits until this controller has its offset. */
interface WaitingRead {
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

const COMMITTED: Consistency = { kind: "committed" };
/** After this time the gateway asks the active controller: a follower may be cut off. */
const OFFSET_TIMEOUT_MS = 1000;

export interface ReadParts extends LogReadParts, ViewReadParts {
  readonly replica: ViewReadParts["replica"] & LeaderProgress;
  readonly memory: MemoryBudget;
}

export class ApiReads {
  readonly #parts: ReadParts;
  readonly log: LogReads;
  readonly watches: WatchReads;
  readonly minIsrGauge: MinIsrGauge;
  readonly #views: ViewReads;
  readonly #waitingMemory: MemoryPool;
  #waitingReads: WaitingRead[] = [];

  constructor(parts: ReadParts) {
    this.#parts = parts;
    this.#waitingMemory = new MemoryPool(parts.memory.share("waitingReadBytes"));
    const room = new WaitingRoom(WORK.waitingLogReads, this.#waitingMemory);
    this.log = new LogReads(parts, room);
    this.watches = new WatchReads(parts, { log: this.log, room });
    this.#views = new ViewReads(parts, this.watches.images);
    this.minIsrGauge = new MinIsrGauge(parts);
  }

  authenticate(
    { sender, right }: InputOf<typeof AUTHENTICATE_INPUT>,
    nowMs: number,
    reply: Send<Authenticated>,
  ): void {
    const { readSource } = this.#parts;
    // The call may have waited. A former leader refuses every token, and a bridge does not try a
    // refused one again.
    if (!readSource.isServing) {
      reply(readSource.redirection());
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
    const checkedEndOffset = this.#parts.readSource.authorizedEndOffset;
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
    const { readSource } = this.#parts;
    const needsSource = consistency.kind === "committed" || !consistency.anywhere;
    if (!needsSource && !readSource.isLeader)
      this.#readAnywhere(request, consistency, { nowMs, reply });
    else if (readSource.isServing) this.#readAtSource(request, consistency, { nowMs, reply });
    else reply(readSource.redirection());
  }

  #readAtSource(
    request: Read,
    consistency: Consistency,
    { nowMs, reply }: { readonly nowMs: number; readonly reply: Reply },
  ): void {
    const checksProgress = request.requiresProgress === true && this.#parts.readSource.isLeader;
    const stalled = checksProgress ? stalledReply(this.#parts, nowMs) : null;
    const authorized = stalled === null ? this.#admit(request, nowMs) : new ApiRefusal(stalled);
    if (authorized instanceof ApiRefusal) {
      reply(authorized.reply);
      return;
    }
    if (consistency.kind !== "committed" && hasOffset(this.#parts.metadata, consistency)) {
      this.#scheduleRead(authorized, consistency, reply);
      return;
    }
    const checkedEndOffset = this.#parts.readSource.authorizedEndOffset;
    // An offset that is not committed after the read barrier has not been written: `#readAtOffset`
    // refuses it.
    this.#readCommitted<ReadReply>(authorized, reply, (view, at) => {
      // The state may be newer than the one by which the permissions were checked, so a revocation
      // in between must apply.
      const isChecked = at.offset < checkedEndOffset;
      const current = isChecked ? authorized : this.#authorizeAgain(request, nowMs);
      if (current instanceof ApiRefusal) return current.reply;
      return consistency.kind === "committed"
        ? this.#views.read(current, { view, ...at })
        : this.#readAtOffset(current, consistency);
    });
  }

  /** Reads at an offset without the leader, or waits until this controller has the offset. */
  #readAnywhere(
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
    else if (!this.#waitingMemory.hasRoom(authorized.caller.principal)) reply(this.#behind());
    else {
      const deadlineMs = nowMs + OFFSET_TIMEOUT_MS;
      const { principal } = authorized.caller;
      const bytes = requestMemoryBytes(request.read);
      this.#waitingMemory.add(principal, bytes);
      this.#waitingReads.push({ request, principal, bytes, consistency, deadlineMs, reply });
    }
  }

  /**
   * Only the active controller refuses a caller, because only it knows the newest tokens and ACLs.
   * Another one replies `behind`, and the gateway asks the active controller.
   */
  #refuse({ reply }: ApiRefusal): ApiFailure {
    const isFinal = this.#parts.readSource.isLeader || reply.kind === "throttled";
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

  /** Runs `createReply` on the newest committed state. See `ReadSource.readCommitted`. */
  #readCommitted<T extends object>(
    { caller, read }: Reader,
    reply: Send<T>,
    createReply: (view: MetadataView, at: OffsetAndEpoch) => T | ApiFailure | Steps<T | ApiFailure>,
  ): void {
    const { readSource, metrics } = this.#parts;
    readSource.readCommitted({
      owner: ownerOf(caller),
      onOverload: timingOut(metrics, caller, reply),
      describesQuorum: read?.what === "quorum",
      onFailed: reply,
      run(view, at) {
        const created = createReply(view, at);
        if (isSteps<T | ApiFailure>(created)) return replying(created, reply);
        reply(created);
        return undefined;
      },
    });
  }

  /** Reads at an offset without a read barrier. */
  #scheduleRead(authorized: AuthorizedRead, consistency: OffsetConsistency, reply: Reply): void {
    const run = () => replying(this.#readAtOffset(authorized, consistency), reply);
    scheduleRead(this.#parts, authorized.caller, reply, run);
  }

  *#readAtOffset(authorized: AuthorizedRead, consistency: OffsetConsistency): Steps<ReadReply> {
    // A read of a missing offset gets here only through `#readCommitted`.
    const isEndConfirmed = this.#parts.readSource.hasBarrier;
    const view = viewAtOffset(this.#parts.metadata, consistency, { isEndConfirmed });
    return view instanceof ApiRefusal ? view.reply : yield* this.#views.read(authorized, view);
  }

  /**
   * Replies to waiting reads that can be executed now or have timed out. To be called after each
   * event.
   */
  settle(nowMs: number): void {
    this.#parts.idleRuns.scan();
    this.#settleWaitingReads(nowMs);
    this.log.settle(nowMs);
    this.watches.settle(nowMs);
    this.#views.settle(nowMs);
  }

  #settleWaitingReads(nowMs: number): void {
    if (this.#waitingReads.length === 0) return;
    this.#waitingReads = this.#waitingReads.filter((parked) => {
      const { request, consistency, deadlineMs, reply } = parked;
      const isAvailable = hasOffset(this.#parts.metadata, consistency);
      if (!isAvailable && deadlineMs > nowMs) return true;
      this.#waitingMemory.remove(parked.principal, parked.bytes);
      // Authorized again, because the token or the permission may have been revoked in the
      // meantime.
      const authorized = isAvailable ? this.#authorizeAgain(request, nowMs) : null;
      if (authorized === null) reply(this.#behind());
      else if (authorized instanceof ApiRefusal) reply(this.#refuse(authorized));
      else this.#scheduleRead(authorized, consistency, reply);
      return false;
    });
  }

  nextDeadlineMs(): number {
    if (this.#parts.idleRuns.hasWork) return 0;
    return this.#waitingReads.reduce(
      (earliest, { deadlineMs }) => Math.min(earliest, deadlineMs),
      Math.min(this.log.nextDeadlineMs(), this.watches.nextDeadlineMs()),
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

/**
 * Where the gateway's reads arrive, from `read-calls.ts`. A normal metadata read is authorized,
 * waits for a read barrier (`ReadSource`), and is then computed from the committed state
 * (`ViewReads`).
 *
 * This class also owns the parts that serve the other kinds of read:
 * - `OffsetReads`, for a read that names an offset and so needs no barrier;
 * - `LogReads`, for the log itself;
 * - `WatchReads`, for metadata updates.
 */

import * as v from "valibot";
import { isSteps, type Steps } from "../../../base/steps.ts";
import { type InputOf, int8, shortText } from "../../../limits/call-input.ts";
import { WORK } from "../../../limits/limits.ts";
import type { MemoryBudget } from "../../../limits/memory-budget.ts";
import { MemoryPool } from "../../../limits/memory-pool.ts";
import type { LeaderStatus } from "../../../raft/replica-views.ts";
import type { MetadataView } from "../../../state/model/metadata-view.ts";
import type { ApiFailure, Consistency } from "../../call-data/api.ts";
import { ApiRefusal } from "../../call-data/api-refusal.ts";
import type { OffsetAndEpoch } from "../../call-data/offset-and-epoch.ts";
import type { RequestIdentity } from "../../call-data/request-identity.ts";
import { type Caller, tokenIdOf } from "../authorization/caller.ts";
import { SENDER, type Send } from "../dispatch/call-entry.ts";
import { BrokerTokenGauge } from "./broker-token-gauge.ts";
import { type LogReadParts, LogReads } from "./log-reads.ts";
import { OffsetReads } from "./offset-reads.ts";
import { MinIsrGauge } from "./queries/min-isr-gauge.ts";
import { metricsDenial, permissionDenial } from "./queries/read-permissions.ts";
import { hasOffset } from "./queries/view-at-offset.ts";
import {
  admitRead,
  authorizeAgain,
  type ReadRequest,
  refusalReply,
  type SendResult,
} from "./read-admission.ts";
import { overloadHandler, ownerOf, replying } from "./read-scheduling.ts";
import type { MetadataRead } from "./read-table.ts";
import { stalledReply } from "./stalled-changes.ts";
import { type ReadReply, type ViewReadParts, ViewReads } from "./view-reads.ts";
import { WaitingRoom } from "./waiting-room.ts";
import { WatchReads } from "./watch-reads.ts";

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

interface Reader {
  readonly caller: Caller;
  readonly read?: MetadataRead;
}

const COMMITTED: Consistency = { kind: "committed" };

export interface ReadParts extends LogReadParts, ViewReadParts {
  readonly replica: ViewReadParts["replica"] & LeaderStatus;
  readonly memory: MemoryBudget;
}

export class ApiReads {
  readonly #parts: ReadParts;
  readonly log: LogReads;
  readonly watches: WatchReads;
  readonly minIsrGauge: MinIsrGauge;
  readonly brokerTokenGauge: BrokerTokenGauge;
  readonly #views: ViewReads;
  readonly #offsets: OffsetReads;

  constructor(parts: ReadParts) {
    this.#parts = parts;
    const waitingMemory = new MemoryPool(parts.memory.share("waitingReadBytes"));
    const room = new WaitingRoom(WORK.waitingLogReads, waitingMemory);
    this.log = new LogReads(parts, room);
    this.watches = new WatchReads(parts, { log: this.log, room });
    this.minIsrGauge = new MinIsrGauge(parts);
    this.#views = new ViewReads(parts, this.watches.images, this.minIsrGauge);
    this.#offsets = new OffsetReads(parts, this.#views, waitingMemory);
    this.brokerTokenGauge = new BrokerTokenGauge(parts);
  }

  /** Checks a token, and optionally a permission, against the newest committed state. */
  authenticate(
    { sender, right }: InputOf<typeof AUTHENTICATE_INPUT>,
    nowMs: number,
    reply: Send<Authenticated>,
  ): void {
    const { readSource } = this.#parts;
    // We may have lost the leadership while this call waited. Redirect instead of refusing the
    // token, because a bridge treats a refusal as final.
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
      const isCheckCurrent = at.offset < checkedEndOffset;
      const current = isCheckCurrent
        ? caller
        : this.#parts.authentication.authenticate(sender, context);
      if (current instanceof ApiRefusal) return current.reply;
      const { principal } = current;
      const tokenId = tokenIdOf(current);
      const denial = permissionDenial(right, current);
      return denial?.reply ?? { kind: "authenticated", principal, tokenId, ...at };
    });
  }

  /** Reads the metadata, or redirects the gateway if this controller cannot serve the read. */
  read(request: ReadRequest, nowMs: number, reply: SendResult): void {
    const { consistency = COMMITTED } = request;
    const { readSource } = this.#parts;
    if (consistency.kind !== "committed" && consistency.anywhere && !readSource.isLeader)
      this.#offsets.readOrWait({ request, consistency, reply }, nowMs);
    else if (readSource.isServing) this.#readAtSource(request, nowMs, reply);
    else reply(readSource.redirection());
  }

  #readAtSource(request: ReadRequest, nowMs: number, reply: SendResult): void {
    const { consistency = COMMITTED } = request;
    const checksProgress = request.requiresProgress === true && this.#parts.readSource.isLeader;
    const stalled = checksProgress ? stalledReply(this.#parts, nowMs) : null;
    if (stalled !== null) {
      reply(stalled);
      return;
    }
    const authorized = admitRead(this.#parts, request, nowMs);
    if (authorized instanceof ApiRefusal) {
      reply(authorized.reply);
      return;
    }
    if (consistency.kind !== "committed" && hasOffset(this.#parts.metadata, consistency)) {
      this.#offsets.schedule(authorized, consistency, reply);
      return;
    }
    const checkedEndOffset = this.#parts.readSource.authorizedEndOffset;
    // A read for an offset that we do not have also comes here. That offset may have been written
    // just now, so we can refuse it only after a read barrier.
    this.#readCommitted<ReadReply>(authorized, reply, (view, at) => {
      // If records have been added since we checked the permissions, check again, in case one of
      // them is a revocation.
      const isCheckCurrent = at.offset < checkedEndOffset;
      const current = isCheckCurrent ? authorized : authorizeAgain(this.#parts, request, nowMs);
      if (current instanceof ApiRefusal) return current.reply;
      return consistency.kind === "committed"
        ? this.#views.read(current, { view, ...at })
        : this.#offsets.execute(current, consistency);
    });
  }

  /** The metrics of this controller, active or not. */
  metrics<T>(sender: RequestIdentity | null, nowMs: number, collect: () => T): T | ApiFailure {
    const caller = this.#parts.authentication.admit(sender, { request: "Read metrics", nowMs });
    const refusal = caller instanceof ApiRefusal ? caller : metricsDenial(caller);
    return refusal === null ? collect() : refusalReply(this.#parts, refusal);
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
      onOverload: overloadHandler(metrics, caller, reply),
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

  /** Continues the reads that have waited, or ends them. To be called after each event. */
  settle(nowMs: number): void {
    this.#parts.idleRuns.scan();
    this.#offsets.settle(nowMs);
    this.log.settle(nowMs);
    this.watches.settle(nowMs);
    this.#views.settle(nowMs);
  }

  nextDeadlineMs(): number {
    if (this.#parts.idleRuns.hasWork) return 0;
    return Math.min(
      this.#offsets.nextDeadlineMs(),
      this.log.nextDeadlineMs(),
      this.watches.nextDeadlineMs(),
    );
  }
}

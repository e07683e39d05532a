/**
 * Connects Raft and the metadata state: appends and applies the records of a decision, sends its response when they are
 * committed, and fails what is pending when leadership is lost. Knows neither sockets nor wire formats.
 */

import { assert } from "../../base/assert.ts";
import { ErrorCode } from "../../base/error-code.ts";
import type { Prng } from "../../base/prng.ts";
import { complete, type Steps } from "../../base/steps.ts";
import { type WorkBudget, WorkCost } from "../../base/work-budget.ts";
import { ChangeLimits } from "../../limits/change-limits.ts";
import type { BatchRecord } from "../../protocol/record-batch.ts";
import type { Replica } from "../../raft/replica.ts";
import type { BrokerDepartures } from "../../state/brokers/broker-departures.ts";
import { BrokerSessions } from "../../state/brokers/broker-sessions.ts";
import { TokenHmacs } from "../../state/credentials/token-hmacs.ts";
import type { Decision } from "../../state/model/decision.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import { MutationQuotas } from "../../state/quotas/mutation-quota.ts";
import type { FormatDocument } from "../api/api.ts";
import {
  controllerRegistrationRecords,
  electionRecords,
  missingBootstrapRecords,
} from "./activation.ts";
import { checkAdministrator } from "./administrator.ts";
import type { ApplyingLog, LogView } from "./applying-log.ts";
import { AuditLog } from "./audit-log.ts";
import { BrokerMonitor } from "./broker-monitor.ts";
import type { ControllerConfig } from "./controller-config.ts";
import type { ControllerMetrics } from "./controller-metrics.ts";
import { DenialLog } from "./denial-log.ts";
import { ElectionHistory } from "./election-history.ts";
import { EventLog } from "./event-log.ts";
import { logBrokerEvents, logRoleChanges } from "./log-events.ts";
import { notControllerMessage } from "./not-controller.ts";
import { type Operation, OperationQueue } from "./operation-queue.ts";
import { type PendingRead, PendingReads } from "./pending-reads.ts";
import { PendingWrites } from "./pending-writes.ts";
import { type PeriodicTask, PeriodicTasks } from "./periodic-tasks.ts";
import { Propagation } from "./propagation.ts";
import { batchRecords } from "./record-batching.ts";
import type { Responder } from "./responder.ts";
import type { WriteOptions } from "./write-options.ts";

interface QuorumControllerOptions {
  readonly document: FormatDocument;
  readonly replica: Replica;
  readonly log: ApplyingLog;
  readonly prng: Prng;
  readonly config: ControllerConfig;
  readonly metrics: ControllerMetrics;
  /** Limits the work of each event. The node resets it. */
  readonly budget: WorkBudget;
  /** Shared with the views of the log. */
  readonly departures: BrokerDepartures;
  /** Creates the periodic tasks of the active controller. */
  readonly tasksOf: (quorum: QuorumController) => readonly PeriodicTask[];
}

const TOO_LARGE_TO_WRITE = "The operation is too large for one batch.";
const TOO_LARGE_WITH_RESPONSE =
  "The operation and its response are too large for one batch: send it without an idempotency key or in parts.";
const READ_TIMEOUT_MS = 4000;
/** Below the gateway's timeout for one attempt, so that it gets the error and can retry at another controller. */
const READ_BARRIER_TIMEOUT_MS = 3000;

export class QuorumController {
  readonly document: FormatDocument;
  readonly replica: Replica;
  readonly log: ApplyingLog;
  readonly prng: Prng;
  readonly config: ControllerConfig;
  readonly metrics: ControllerMetrics;
  readonly sessions: BrokerSessions;
  readonly changeLimits: ChangeLimits;
  readonly mutationQuotas: MutationQuotas;
  /** Null when delegation tokens are switched off. */
  readonly tokenHmacs: TokenHmacs | null;
  readonly denials = new DenialLog();
  readonly audit = new AuditLog();
  readonly events = new EventLog();
  readonly elections = new ElectionHistory();
  /** Cached views: a new one reuses what the previous one has decoded. */
  #newest: LogView | null = null;
  #committed: LogView | null = null;
  readonly budget: WorkBudget;
  readonly #operations: OperationQueue;
  readonly #tasks: PeriodicTasks;
  readonly #brokers: BrokerMonitor;
  readonly #pendingWrites = new PendingWrites();
  readonly #pendingReads = new PendingReads();
  readonly #propagation: Propagation;
  /** The epoch in which this controller is active, or null. */
  #activeEpoch: number | null = null;
  /** Time of the current event. Operations that began earlier must not append records with an earlier time. */
  #nowMs = 0;
  #isWorking = false;

  constructor(options: QuorumControllerOptions) {
    this.document = options.document;
    this.replica = options.replica;
    this.#propagation = new Propagation(options.replica);
    this.log = options.log;
    this.prng = options.prng;
    this.config = options.config;
    this.metrics = options.metrics;
    this.sessions = new BrokerSessions(options.config.brokerSessionTimeoutMs, options.departures);
    const { quotaWindowNum, quotaWindowSizeMs, delegationTokenSecretKey } = options.config;
    this.mutationQuotas = new MutationQuotas({
      windowNum: quotaWindowNum,
      windowSizeMs: quotaWindowSizeMs,
    });
    this.changeLimits = new ChangeLimits(options.config);
    this.tokenHmacs =
      delegationTokenSecretKey === null ? null : new TokenHmacs(delegationTokenSecretKey);
    this.budget = options.budget;
    this.#operations = new OperationQueue(options.budget);
    this.#tasks = new PeriodicTasks(options.tasksOf(this));
    this.#brokers = new BrokerMonitor(this);
  }

  /** False as soon as Raft has lost leadership, even before `settle` has handled that. */
  get isActive(): boolean {
    const { isLeader, epoch } = this.replica;
    return this.#activeEpoch !== null && isLeader && epoch === this.#activeEpoch;
  }

  /** Requests without a response yet. */
  get pendingRequestCount(): number {
    return this.#pendingWrites.size + this.#pendingReads.size;
  }

  /** The pending writes, which are also part of `pendingRequestCount`. */
  get pendingWriteCount(): number {
    return this.#pendingWrites.size;
  }

  /** True when a change or read continues in a later event. */
  isInterrupted(kind: "change" | "read"): boolean {
    return this.#operations.isInterrupted(kind);
  }

  /** Completes the queued reads regardless of the work budget, because their state is about to be discarded. */
  finishReads(): void {
    while (this.#operations.runNext(this.#nowMs, false));
  }

  /** The newest state, committed or not. Decisions of the active controller are based on it. */
  view(): MetadataView {
    this.#newest = this.log.view(this.log.appliedEndOffset - 1, this.#newest);
    return this.#newest.reader;
  }

  /** End (exclusive) of the committed records that this controller knows and has applied; -1 while unknown. */
  get committedEndOffset(): number {
    const { isRebuilding, appliedEndOffset } = this.log;
    return isRebuilding ? -1 : Math.min(this.replica.highWatermark, appliedEndOffset);
  }

  /** Whether the applied state had every committed record lately (see `Replica.isCaughtUp`). */
  isCaughtUp(nowMs: number, contactMs?: number): boolean {
    const isApplied = this.committedEndOffset >= this.replica.highWatermark;
    return isApplied && this.replica.isCaughtUp(nowMs, contactMs);
  }

  /** The state at `committedEndOffset`. */
  committedView(): MetadataView {
    this.#committed = this.log.view(this.committedEndOffset - 1, this.#committed);
    return this.#committed.reader;
  }

  /**
   * Runs an operation on the metadata now, or in a later event when the work budget is spent or other operations are
   * waiting.
   */
  schedule(operation: Operation, nowMs: number): void {
    this.#operations.add(operation, nowMs);
    this.work(nowMs);
  }

  /** Whether `whenApplied` defers a read. */
  get mustReadsWait(): boolean {
    return this.isActive && !this.log.isApplied;
  }

  /**
   * Runs a short read now, or once the active controller has applied its log: it must authorize requests by every token and
   * ACL that was acknowledged before.
   */
  whenApplied(nowMs: number, read: (startedMs: number) => void): void {
    if (this.mustReadsWait) {
      this.schedule({ lane: "read", run: (startedMs) => void read(startedMs) }, nowMs);
    } else read(nowMs);
  }

  /** Continues what earlier events have left: applies records to the state and runs operations. */
  work(nowMs: number): void {
    this.#nowMs = nowMs;
    // An interrupted change must not go on after leadership was lost. `settle` aborts it at the end of the event.
    const isLossPending = this.#activeEpoch !== null && !this.isActive;
    if (this.#isWorking || isLossPending) return;
    this.#isWorking = true;
    do {
      this.log.apply();
      // A controller that is not active refuses changes, for which it needs no current state.
    } while (
      !this.budget.isSpent &&
      !this.#operations.isPaused &&
      this.#operations.runNext(nowMs, !this.isActive || this.log.isApplied)
    );
    this.#isWorking = false;
  }

  /**
   * Appends the records of a decision, and sends its response when the high watermark has passed them. A decision without
   * records is based on a state that may be outdated if another controller leads by now: when `linearizable`, its response
   * waits for a read barrier. Writes that are pending when leadership is lost fail in `#onLeadershipLost`.
   */
  write(decision: Decision<object>, responder: Responder, options: WriteOptions): void {
    complete(this.writing(decision, responder, options));
  }

  /** The same in steps, for a decision with many records. */
  *writing(
    decision: Decision<object>,
    responder: Responder,
    { deadlineMs, linearizable, nowMs: startedMs, responseRecords, onBatches }: WriteOptions,
  ): Steps<void> {
    const epoch = this.#activeEpoch;
    assert(epoch !== null, "Cannot write: this controller is not active");
    const isChanged = decision.records.length > 0;
    const records =
      responseRecords === undefined
        ? decision.records
        : [...decision.records, ...responseRecords(decision)];
    const batches = yield* batchRecords(records, decision.atomic);
    onBatches?.(batches ?? []);
    const nowMs = Math.max(startedMs, this.#nowMs);
    const endOffset = this.#appendBatches(batches, nowMs);
    if (endOffset === null) {
      const message = responseRecords === undefined ? TOO_LARGE_TO_WRITE : TOO_LARGE_WITH_RESPONSE;
      responder.refuse(ErrorCode.POLICY_VIOLATION, message);
      return;
    }
    const respond = (): void =>
      responder.respond(decision.response, { offset: endOffset - 1, epoch, isChanged });
    const isDelayed = isChanged && responder.awaitsBrokers === true;
    const needsBarrier = records.length === 0 && (linearizable || responseRecords !== undefined);
    this.#pendingWrites.add({
      endOffset,
      barrier: needsBarrier ? this.replica.requestReadBarrier(nowMs) : 0,
      // A response after the client's timeout does not mislead the client here: nothing was written.
      deadlineMs: needsBarrier ? Math.max(deadlineMs, nowMs + READ_BARRIER_TIMEOUT_MS) : deadlineMs,
      onCommitted: () =>
        isDelayed ? this.#propagation.delay(endOffset, this.#nowMs, respond) : respond(),
      onFailed: (error, message) => {
        const unconfirmed = "No majority has confirmed the leader.";
        if (needsBarrier) responder.refuse(ErrorCode.NOT_CONTROLLER, unconfirmed, true);
        else responder.refuse(error, message);
      },
    });
  }

  /** Appends records that no request waits for. Returns the end offset of the log, or null when they are too large. */
  append(decision: Pick<Decision<unknown>, "records" | "atomic">, nowMs: number): number | null {
    this.budget.spend(WorkCost.RECORD * decision.records.length);
    const batches = complete(batchRecords(decision.records, decision.atomic));
    return this.#appendBatches(batches, Math.max(nowMs, this.#nowMs));
  }

  #appendBatches(batches: readonly BatchRecord[][] | null, nowMs: number): number | null {
    if (batches === null) return null;
    for (const records of batches) {
      const { bytes } = this.replica.append(records, nowMs);
      this.budget.spend((WorkCost.LOG_KILOBYTE * bytes.length) / 1024);
    }
    return this.log.endOffset;
  }

  /** Runs a linearizable read: on committed metadata, after a read barrier that is requested now. */
  read(nowMs: number, read: Omit<PendingRead, "barrier" | "deadlineMs">): void {
    this.#pendingReads.add({
      barrier: this.replica.requestReadBarrier(nowMs),
      deadlineMs: nowMs + READ_TIMEOUT_MS,
      owner: read.owner,
      onOverload: read.onOverload,
      run: read.run,
      onFailed: read.onFailed,
    });
  }

  /**
   * To be called after each event: handles what Raft did in it. Leadership may have been lost or gained, the high watermark
   * may have advanced, and read barriers may be complete.
   */
  settle(nowMs: number): void {
    const { replica } = this;
    this.#nowMs = nowMs;
    logRoleChanges(replica, this.events);
    if (this.#activeEpoch !== null && !this.isActive) this.#onLeadershipLost();
    const canActivate = this.#activeEpoch === null && replica.isLeader && this.log.isApplied;
    if (canActivate) this.#onLeadershipGained(nowMs);
    logBrokerEvents(this.sessions.events, this.events);
    this.log.onCommit(replica.highWatermark);
    this.#pendingWrites.advance(replica.highWatermark, replica.completedReadBarrier);
    this.#propagation.settle(nowMs);
    this.#runConfirmedReads(nowMs);
  }

  onDeadline(nowMs: number): void {
    this.metrics.timedOutOperations += this.#pendingWrites.expire(nowMs);
    this.log.onDeadline(nowMs);
    this.#pendingReads.expire(nowMs);
    if (this.isActive) this.#queueDue(nowMs);
    // Requests that are handled as soon as they arrive must not starve those that wait.
    this.budget.reserveHalf();
    this.#operations.onDeadline();
    this.work(nowMs);
  }

  nextDeadlineMs(): number {
    if (!this.#operations.isEmpty || !this.log.isApplied) return 0;
    return Math.min(
      this.#pendingWrites.nextDeadlineMs(),
      this.#pendingReads.nextDeadlineMs(),
      this.#propagation.nextDeadlineMs(),
      this.#brokers.nextDeadlineMs(),
      this.#tasks.nextDeadlineMs(),
      this.log.nextDeadlineMs(),
    );
  }

  /** Queues the check of broker sessions and the periodic tasks that are due. */
  #queueDue(nowMs: number): void {
    const queue = (run: (nowMs: number) => void): void => {
      const ifActive = (startedMs: number) => (this.isActive ? void run(startedMs) : undefined);
      this.#operations.add({ lane: "background", run: ifActive }, nowMs);
    };
    this.#brokers.queueDue(nowMs, queue);
    this.#tasks.queueDue(nowMs, queue, (step) => this.append(step, this.#nowMs));
  }

  #onLeadershipGained(nowMs: number): void {
    this.#activeEpoch = this.replica.epoch;
    const bootstrap = missingBootstrapRecords(this.view(), this.document, {
      config: this.config,
      nowMs,
    });
    const first = bootstrap.length > 0 ? bootstrap : electionRecords(this.replica.lastLeaderChange);
    this.append({ records: first, atomic: true }, nowMs);
    this.log.applyAll();
    const voters = this.replica.voters();
    const controllers = controllerRegistrationRecords(this.view(), voters, this.prng);
    this.append({ records: controllers, atomic: true }, nowMs);
    this.log.applyAll();
    this.#brokers.start(nowMs);
    this.#tasks.start(nowMs);
    checkAdministrator(this, nowMs);
  }

  /**
   * Fails every pending write and read with NOT_CONTROLLER. The outcome of such a write is unknown to its client: the next
   * leader commits its records if it has them, and otherwise they are truncated (`ApplyingLog.truncate`).
   */
  #onLeadershipLost(): void {
    this.#activeEpoch = null;
    this.#operations.abortChanges();
    this.#tasks.stop();
    this.#brokers.stop();
    this.mutationQuotas.clear();
    // Without the id of the new leader, as in Kafka.
    const message = notControllerMessage(-1);
    this.#pendingWrites.failAll(ErrorCode.NOT_CONTROLLER, message);
    this.#pendingReads.failAll(ErrorCode.NOT_CONTROLLER, message);
  }

  /** Runs the reads whose barrier is complete, on a state that has every record committed before it. */
  #runConfirmedReads(nowMs: number): void {
    const { completedReadBarrier, highWatermark } = this.replica;
    const epoch = this.#activeEpoch;
    if (epoch === null || this.log.appliedEndOffset < highWatermark) return;
    const confirmed = this.#pendingReads.takeConfirmed(completedReadBarrier);
    if (confirmed.length === 0) return;
    const view = this.committedView();
    const at = { offset: highWatermark - 1, epoch };
    for (const read of confirmed) {
      const run = () =>
        view.offset >= this.log.oldestOffset
          ? read.run(view, at)
          : void read.onFailed(ErrorCode.REQUEST_TIMED_OUT, "The state of the read has expired.");
      this.#operations.add(
        { lane: "read", owner: read.owner, onOverload: read.onOverload, run },
        nowMs,
      );
    }
    this.work(nowMs);
  }
}

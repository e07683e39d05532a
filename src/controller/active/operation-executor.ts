/**
 * Executes the operation that moves replicas (docs/internals/operations.md). After a change of the
 * metadata it runs one round: a search for moves on a fixed state, during which other changes
 * continue, and a short decision on the newest state.
 */

import type { Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import { WorkCost } from "../../base/work-budget.ts";
import { withCause } from "../../protocol/batch-cause.ts";
import { isOfApache } from "../../state/features/metadata-version.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import { isInProgress, type OperationState } from "../../state/model/operation-state.ts";
import { decideOperationProgress } from "../../state/operations/decide-operation-progress.ts";
import { MoveQueue, type Selection } from "../../state/operations/move-queue.ts";
import { EPOCH_MARGIN } from "../migration/restore/takeover.ts";
import type { PipelineParts } from "./commit-pipeline.ts";
import type { DecisionScope } from "./decision-scope.ts";

/** Moves that end within this time share a batch. */
const MIN_REST_MS = 100;
/**
 * Four times the duration of a unit of work, so that searches take at most a fifth of the
 * controller's time.
 */
const REST_MS_PER_UNIT = 0.032;

const RESTORED = "The metadata was restored. Check the brokers before you resume the operation.";
const MIXED =
  "The quorum has had an Apache controller since the operation last ran. It can resume only when all voters are Quorate controllers.";

/** The phase between two rounds. It holds what the last round has seen. */
interface Resting {
  readonly kind: "resting";
  /** Only the request of an operator starts a round before this time. */
  readonly untilMs: number;
  readonly isInProgress: boolean;
  /** A later OperationRecord is the request of an operator. */
  readonly seenOffset: number;
  /** The value of `log.changes` when the last round began. */
  readonly seenChanges: number;
  /** Whether an operation in progress needs a round even if the metadata does not change. */
  readonly needsRound: boolean;
}

type Phase = Resting | { readonly kind: "searching" } | { readonly kind: "deciding" };

/** What the search of a round passes to its decision. */
interface SearchResult extends Pick<Resting, "seenChanges" | "needsRound"> {
  /** The moves to start; null if the round has not searched. */
  readonly selection: Selection | null;
  /** The cost of the search, in units of the work budget. */
  readonly units: number;
}

/** The planned moves of a running operation. They are kept from round to round. */
interface PlannedMoves {
  /** Identifies the goal for which the queue has planned. */
  readonly requestId: Uuid;
  readonly queue: MoveQueue;
}

export class OperationExecutor {
  readonly #parts: PipelineParts;
  readonly #scope: DecisionScope;
  readonly #epoch: number;
  /**
   * Whether this controller has taken over the log of an Apache controller since it last
   * registered.
   */
  readonly #followsApache: boolean;
  #phase: Phase;
  #planned: PlannedMoves | null = null;

  constructor(parts: PipelineParts, scope: DecisionScope) {
    const view = parts.metadata.view();
    const operation = view.operation();
    const hasOperation = operation !== null && isInProgress(operation);
    const controllers = hasOperation ? view.controllers() : [];
    const own = controllers.find((one) => one.controllerId === scope.settings.controllerId);
    this.#parts = parts;
    this.#scope = scope;
    this.#epoch = parts.replica.epoch;
    this.#followsApache = own !== undefined && isOfApache(own);
    this.#phase = {
      kind: "resting",
      untilMs: 0,
      isInProgress: hasOperation,
      seenOffset: view.offset,
      seenChanges: parts.metadata.log.changes,
      needsRound: true,
    };
  }

  /**
   * Infinity while the metadata does not change, so that a waiting operation does not keep a
   * cluster from parking.
   */
  nextDeadlineMs(): number {
    const phase = this.#phase;
    if (phase.kind !== "resting") return Number.POSITIVE_INFINITY;
    const { log } = this.#parts.metadata;
    // After a truncation the offset of the last change can be beyond the end of the log.
    const changeOffset = log.changeOffset("operation");
    const hasRequest = changeOffset > phase.seenOffset && changeOffset < log.appliedEndOffset;
    if (hasRequest) return 0;
    const mayAdvance = phase.needsRound || log.changes !== phase.seenChanges;
    return phase.isInProgress && mayAdvance ? phase.untilMs : Number.POSITIVE_INFINITY;
  }

  /** Queues the next round if it is due. */
  onDeadline(nowMs: number): void {
    if (nowMs >= this.nextDeadlineMs()) this.#enter("searching", this.#searching());
  }

  /** Queues the steps of a phase. Other tasks may run between the steps of a search only. */
  #enter(kind: "searching" | "deciding", steps: Steps<void>): void {
    const { replica, scheduler } = this.#parts;
    this.#phase = { kind };
    const run = () => (replica.isLeader && replica.epoch === this.#epoch ? steps : undefined);
    scheduler.enqueue({ lane: "background", isDivisible: kind === "searching", run });
  }

  *#searching(): Steps<void> {
    const { metadata, budget } = this.#parts;
    const view = metadata.view();
    const operation = view.operation();
    const seenChanges = metadata.log.changes;
    // An extension first reverts the moves to its brokers, so that the plan of the next round
    // includes these partitions.
    const isExtended = this.#planned !== null && operation?.requestId !== this.#planned.requestId;
    const needsRound = isExtended || this.#hasDepartingBroker;
    if (isExtended || operation?.state !== "running" || this.#pauseReason(operation) !== null) {
      this.#planned = null;
      const result = { seenChanges, needsRound, selection: null, units: 0 };
      this.#enter("deciding", this.#deciding(result));
      return;
    }
    this.#planned ??= { requestId: operation.requestId, queue: new MoveQueue() };
    const steps = this.#planned.queue.selecting(view, operation);
    let units = 0;
    while (view.offset >= metadata.log.oldestOffset) {
      const { spent } = budget;
      const { done, value } = steps.next();
      units += budget.spent - spent + WorkCost.STEP;
      if (done === true) {
        const result = { seenChanges, needsRound, selection: value, units };
        this.#enter("deciding", this.#deciding(result));
        return;
      }
      yield;
    }
    // The state of the search has been pruned.
    this.#enter("searching", this.#searching());
  }

  *#deciding(search: SearchResult): Steps<void> {
    const { metadata, scheduler } = this.#parts;
    const view = metadata.view();
    const operation = view.operation();
    const hasOperation = operation !== null && isInProgress(operation);
    if (hasOperation) yield* this.#advancing(operation, view, search.selection);
    const restMs = Math.max(MIN_REST_MS, Math.ceil(search.units * REST_MS_PER_UNIT));
    this.#phase = {
      kind: "resting",
      untilMs: scheduler.nowMs + restMs,
      isInProgress: hasOperation,
      seenOffset: metadata.log.endOffset - 1,
      seenChanges: search.seenChanges,
      needsRound: search.needsRound || this.#hasDepartingBroker,
    };
  }

  /** Appends the progress of the operation, and removes the started moves from the plan. */
  *#advancing(
    operation: OperationState,
    view: MetadataView,
    selection: Selection | null,
  ): Steps<void> {
    const decision = yield* decideOperationProgress(operation, view, {
      timeMs: this.#scope.clock.timeMs(this.#parts.scheduler.nowMs),
      epoch: this.#epoch,
      pauseReason: this.#pauseReason(operation),
      // The search for an earlier goal must not complete an extended one.
      selection: operation.requestId === this.#planned?.requestId ? selection : null,
    });
    this.#scope.pipeline.append(withCause(decision, decision.cause));
    const { startedIndexes, isRunning } = decision.response;
    if (!isRunning) this.#planned = null;
    for (const index of startedIndexes) this.#planned?.queue.remove(index);
  }

  /**
   * A departing broker gets no replica. It may stay after all, without a change of the metadata.
   */
  get #hasDepartingBroker(): boolean {
    return this.#scope.sessions.departures.hasWork;
  }

  /** Why the operation must pause; null if it may run. */
  #pauseReason({ epoch }: OperationState): string | null {
    const isFromEarlierEpoch = epoch < this.#epoch;
    if (isFromEarlierEpoch) {
      const gaps = this.#scope.metadata.view().logGaps();
      if (gaps.some(({ sourceEpoch }) => epoch <= sourceEpoch)) return RESTORED;
    }
    // An import skips these epochs, and every other leader has stored its own.
    if (this.#epoch - epoch >= EPOCH_MARGIN) return RESTORED;
    const wasApache = this.#followsApache && isFromEarlierEpoch;
    return wasApache || this.#scope.apachePeers.isMixed ? MIXED : null;
  }
}

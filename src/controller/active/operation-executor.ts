/**
 * Executes the operation that moves replicas (docs/internals/operations.md). After a change of the metadata it runs one round: a
 * search for moves on a fixed state, during which other changes continue, and a short decision on the newest state.
 */

import type { Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import { WorkCost } from "../../base/work-budget.ts";
import { withCause } from "../../protocol/batch-cause.ts";
import { isOfApache } from "../../state/features/metadata-version.ts";
import { isInProgress, type OperationState } from "../../state/model/operation-state.ts";
import { decideOperationProgress } from "../../state/operations/decide-operation-progress.ts";
import { MoveQueue, type Selection } from "../../state/operations/move-queue.ts";
import { EPOCH_MARGIN } from "../restore/takeover.ts";
import type { PipelineParts } from "./commit-pipeline.ts";
import type { DecisionScope } from "./decision-scope.ts";

/** Moves that end within this time share a batch. */
const MIN_REST_MS = 100;
/** Four times the duration of a unit of work, so that searches take at most a fifth of the controller's time. */
const REST_MS_PER_UNIT = 0.032;

const RESTORED = "The metadata was restored. Check the brokers before you resume the operation.";
const MIXED =
  "The quorum has had an Apache controller since the operation last ran. It can resume only when all voters are Quorate controllers.";

export class OperationExecutor {
  readonly #parts: PipelineParts;
  readonly #scope: DecisionScope;
  readonly #epoch: number;
  /** Whether this controller has taken over the log of an Apache controller since it last registered. */
  readonly #followsApache: boolean;
  #queue: MoveQueue | null = null;
  /** Of the goal for which the queue has planned. */
  #requestId: Uuid | null = null;
  #isInProgress: boolean;
  #isInRound = false;
  /** A later OperationRecord is the request of an operator. */
  #seenOffset: number;
  /** The value of `log.changes` when the last round began; null if another round is needed in any case. */
  #seenChanges: number | null = null;
  #restEndMs = 0;

  constructor(parts: PipelineParts, scope: DecisionScope) {
    const view = parts.metadata.view();
    const operation = view.operation();
    this.#parts = parts;
    this.#scope = scope;
    this.#epoch = parts.replica.epoch;
    this.#isInProgress = operation !== null && isInProgress(operation);
    const controllers = this.#isInProgress ? view.controllers() : [];
    const own = controllers.find((one) => one.controllerId === scope.settings.controllerId);
    this.#followsApache = own !== undefined && isOfApache(own);
    this.#seenOffset = view.offset;
  }

  /** Infinity while the metadata does not change, so that a waiting operation does not keep a cluster from parking. */
  nextDeadlineMs(): number {
    if (this.#isInRound) return Number.POSITIVE_INFINITY;
    const { log } = this.#parts.metadata;
    // After a truncation the offset of the last change can be beyond the end of the log.
    const changeOffset = log.changeOffset("operation");
    if (changeOffset > this.#seenOffset && changeOffset < log.appliedEndOffset) return 0;
    const isChanged = this.#isInProgress && log.changes !== this.#seenChanges;
    return isChanged ? this.#restEndMs : Number.POSITIVE_INFINITY;
  }

  /** Queues the next round if it is due. */
  onDeadline(nowMs: number): void {
    if (nowMs < this.nextDeadlineMs()) return;
    this.#isInRound = true;
    this.#enqueue(this.#searching(), true);
  }

  #enqueue(steps: Steps<void>, isDivisible: boolean): void {
    const { replica, scheduler } = this.#parts;
    const run = () => (replica.isLeader && replica.epoch === this.#epoch ? steps : undefined);
    scheduler.enqueue({ lane: "background", isDivisible, run });
  }

  *#searching(): Steps<void> {
    const { metadata, budget } = this.#parts;
    const view = metadata.view();
    const operation = view.operation();
    // A departing broker gets no replica. It may stay after all, without a change of the metadata.
    this.#seenChanges = this.#scope.sessions.departures.hasWork ? null : metadata.log.changes;
    // An extension first reverts the moves to its brokers, so that the plan of the next round includes these partitions.
    const isExtended = this.#queue !== null && operation?.requestId !== this.#requestId;
    if (isExtended) this.#seenChanges = null;
    if (isExtended || operation?.state !== "running" || this.#pauseReason(operation) !== null) {
      this.#queue = null;
      return this.#enqueue(this.#deciding(null, 0), false);
    }
    this.#queue ??= new MoveQueue();
    this.#requestId = operation.requestId;
    const steps = this.#queue.selecting(view, operation);
    let units = 0;
    while (view.offset >= metadata.log.oldestOffset) {
      const { spent } = budget;
      const { done, value } = steps.next();
      units += budget.spent - spent + WorkCost.STEP;
      if (done === true) return this.#enqueue(this.#deciding(value, units), false);
      yield;
    }
    // The state of the search has been pruned.
    this.#enqueue(this.#searching(), true);
  }

  *#deciding(selection: Selection | null, searchUnits: number): Steps<void> {
    const { metadata, scheduler } = this.#parts;
    const view = metadata.view();
    const operation = view.operation();
    this.#isInProgress = operation !== null && isInProgress(operation);
    if (operation !== null && this.#isInProgress) {
      const decision = yield* decideOperationProgress(operation, view, {
        timeMs: this.#scope.clock.timeMs(scheduler.nowMs),
        epoch: this.#epoch,
        pauseReason: this.#pauseReason(operation),
        // The search for an earlier goal must not complete an extended one.
        selection: operation.requestId === this.#requestId ? selection : null,
      });
      this.#scope.pipeline.append(withCause(decision, decision.cause));
      const { startedIndexes, isRunning } = decision.response;
      if (!isRunning) this.#queue = null;
      for (const index of startedIndexes) this.#queue?.remove(index);
    }
    if (this.#scope.sessions.departures.hasWork) this.#seenChanges = null;
    this.#seenOffset = metadata.log.endOffset - 1;
    this.#restEndMs =
      scheduler.nowMs + Math.max(MIN_REST_MS, Math.ceil(searchUnits * REST_MS_PER_UNIT));
    this.#isInRound = false;
  }

  #pauseReason({ epoch }: OperationState): string | null {
    if (epoch < this.#epoch) {
      const gaps = this.#scope.metadata.view().logGaps();
      if (gaps.some(({ sourceEpoch }) => epoch <= sourceEpoch)) return RESTORED;
    }
    // An import skips these epochs, and every other leader has stored its own.
    if (this.#epoch - epoch >= EPOCH_MARGIN) return RESTORED;
    const wasApache = this.#followsApache && epoch < this.#epoch;
    return wasApache || this.#scope.apachePeers.isMixed ? MIXED : null;
  }
}

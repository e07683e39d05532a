/**
 * Keeps the holds of min.insync.replicas (`min-isr-hold.ts`) in step with the metadata. It watches
 * the topics whose partitions are being copied, and decides a topic's hold again after each change.
 * A new leader finds those topics by a search, so a failover leaves no hold behind.
 */

import { isPause, type Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import { WorkCost } from "../../base/work-budget.ts";
import { withCause } from "../../protocol/batch-cause.ts";
import type { NewRecord } from "../../protocol/metadata-record.ts";
import { MIN_INSYNC_REPLICAS } from "../../state/features/cluster-min-isr.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import { decideHold } from "../../state/partitions/min-isr-hold.ts";
import type { PipelineParts } from "./commit-pipeline.ts";
import type { DecisionScope } from "./decision-scope.ts";

/**
 * How long changes are collected before a look. This is longer than an operation's rest between two
 * copies, so that it keeps its hold.
 */
const DELAY_MS = 150;
/**
 * A look at a large topic takes a while, and other changes wait for it. So it is followed by a
 * rest.
 */
const REST_FACTOR = 4;

export class MinIsrHolds {
  readonly #parts: PipelineParts;
  readonly #scope: Pick<DecisionScope, "pipeline" | "apachePeers">;
  readonly #watched = new Set<Uuid>();
  /** The watched topics that have changed since the last look. */
  readonly #changed = new Set<Uuid>();
  #dueMs = Number.POSITIVE_INFINITY;
  #restUntilMs = 0;
  #isQueued = false;
  #isMixed: boolean;

  constructor(parts: PipelineParts, scope: Pick<DecisionScope, "pipeline" | "apachePeers">) {
    this.#parts = parts;
    this.#scope = scope;
    this.#isMixed = scope.apachePeers.isMixed;
  }

  /** Finds the copies and holds of earlier leaders. */
  activate(): void {
    const run = () => (this.#scope.pipeline.isOpen ? this.#searching() : undefined);
    this.#parts.scheduler.enqueue({ lane: "background", isDivisible: true, run });
  }

  /** To be called with all records that this leader appends. */
  onAppended(records: readonly NewRecord[]): void {
    for (const { type, data } of records) {
      if (type === "config" && data.name === MIN_INSYNC_REPLICAS) this.#lookAtAll();
      if (type !== "partitionChange" && type !== "partition") continue;
      const { topicId = "", addingReplicas } = data;
      if (addingReplicas?.length || this.#watched.has(topicId)) this.#lookAt(topicId);
    }
  }

  /** To be called after each event. */
  settle(): void {
    const { isMixed } = this.#scope.apachePeers;
    if (isMixed !== this.#isMixed) this.#lookAtAll();
    this.#isMixed = isMixed;
  }

  nextDeadlineMs(): number {
    return this.#isQueued ? Number.POSITIVE_INFINITY : Math.max(this.#dueMs, this.#restUntilMs);
  }

  onDeadline(nowMs: number): void {
    if (nowMs < this.nextDeadlineMs()) return;
    this.#isQueued = true;
    const run = () => (this.#scope.pipeline.isOpen ? this.#deciding() : undefined);
    this.#parts.scheduler.enqueue({ lane: "background", run });
  }

  #lookAt(topicId: Uuid): void {
    this.#watched.add(topicId);
    this.#changed.add(topicId);
    this.#dueMs = Math.min(this.#dueMs, this.#parts.scheduler.nowMs + DELAY_MS);
  }

  #lookAtAll(): void {
    if (this.#changed.size === this.#watched.size) return;
    for (const topicId of this.#watched) this.#lookAt(topicId);
  }

  /** Reads the state at a fixed offset. `onAppended` sees what happens meanwhile. */
  *#searching(): Steps<void> {
    const { metadata } = this.#parts;
    const view = metadata.view();
    for (const topicId of candidates(view)) {
      if (topicId !== undefined) this.#lookAt(topicId);
      yield;
      // The state that we were reading has been pruned, so start again.
      if (view.offset < metadata.log.oldestOffset) return this.activate();
    }
  }

  /** Decides whole topics until the budget is spent. No other change runs in between. */
  *#deciding(): Steps<void> {
    const { metadata, budget, scheduler } = this.#parts;
    const view = metadata.view();
    const startMs = scheduler.nowMs;
    const records: NewRecord[] = [];
    // An Apache leader would never end a hold.
    const options = { mayHold: !this.#isMixed };
    for (const topicId of this.#changed) {
      const decision = yield* decideHold(view, topicId, undefined, options);
      records.push(...decision.records);
      this.#changed.delete(topicId);
      if (!decision.hasCopies) this.#watched.delete(topicId);
      if (budget.isSpentAfter(records.length * WorkCost.RECORD)) break;
      yield;
    }
    this.#isQueued = false;
    this.#restUntilMs = scheduler.nowMs + REST_FACTOR * (scheduler.nowMs - startMs);
    this.#dueMs = this.#changed.size > 0 ? scheduler.nowMs : Number.POSITIVE_INFINITY;
    const decision = withCause({ records, atomic: false }, { reason: "min-isr-hold" });
    yield* this.#scope.pipeline.appending(decision);
  }
}

/** The topics with a reassignment or a hold. Undefined stands for a step without a result. */
function* candidates(view: MetadataView): Iterable<Uuid | undefined> {
  for (const at of view.searchMarked("reassigning")) yield isPause(at) ? undefined : at.topicId;
  for (const held of view.searchHeldTopics())
    yield isPause(held) ? undefined : view.topicByName(held.name)?.topicId;
}

/**
 * Computes the reply to an authorized read from a view of the metadata, or takes it from the cache.
 */

import { MessageTooLargeError } from "../../../base/byte-writer.ts";
import type { Steps } from "../../../base/steps.ts";
import type { WorkBudget } from "../../../base/work-budget.ts";
import type { ObserverGuard } from "../../../raft/progress/observer-guard.ts";
import type { RoleStatus, VoterStatus } from "../../../raft/replica-views.ts";
import { exceedsSize } from "../../../state/model/text-size.ts";
import { idsOfBrokersAhead } from "../../active/brokers-ahead.ts";
import type { Leadership } from "../../active/leadership.ts";
import type { ApiFailure, ResultReply } from "../../call-data/api.ts";
import type { Settings } from "../../config/settings.ts";
import type { IdleRuns } from "../../engine/metadata/idle-runs.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import type { QuorumClock } from "../../quorum/peers/quorum-clock.ts";
import { areAclsServed } from "../authorization/acl-scope.ts";
import { AllowedNames } from "../authorization/allowed-names.ts";
import type { Caller } from "../authorization/caller.ts";
import { LostOffsetError, Past, UnreadableOffsetError } from "./queries/history/past.ts";
import type { MinIsrGauge } from "./queries/min-isr-gauge.ts";
import { InvalidPositionError } from "./queries/page-position.ts";
import { PlanCache } from "./queries/plan-cache.ts";
import type { ViewAt } from "./queries/view-at-offset.ts";
import type { ImagePages } from "./queries/watch/image-pages.ts";
import type { ReadSource } from "./read-source.ts";
import { type MetadataRead, type ReadResult, readEntryOf, readMetadata } from "./read-table.ts";
import { ResultCache } from "./result-cache.ts";

/** A reply to another machine's gateway contains the result twice, and must fit into 32 MiB. */
const MAX_RESULT_BYTES = 12 * 1024 * 1024;
const RESULT_TOO_LARGE = `The response exceeds ${MAX_RESULT_BYTES} bytes. Divide the request.`;

export interface AuthorizedRead {
  readonly read: MetadataRead;
  readonly caller: Caller;
  readonly nowMs: number;
}

export type ReadReply = ResultReply<ReadResult> | ApiFailure;

export interface ViewReadParts {
  readonly settings: Settings;
  readonly replica: RoleStatus & VoterStatus;
  readonly guard: ObserverGuard;
  readonly metadata: LocalMetadata;
  readonly idleRuns: IdleRuns;
  readonly leadership: Leadership;
  readonly readSource: ReadSource;
  readonly clock: QuorumClock;
  readonly budget: WorkBudget;
}

export class ViewReads {
  readonly #parts: ViewReadParts;
  readonly #images: ImagePages;
  readonly #minIsrGauge: MinIsrGauge;
  readonly #results = new ResultCache();
  readonly #allowedNames: AllowedNames;
  readonly #plans: PlanCache;

  /** `images` is shared with the watches, and `minIsrGauge` with the metrics. */
  constructor(parts: ViewReadParts, images: ImagePages, minIsrGauge: MinIsrGauge) {
    this.#parts = parts;
    this.#images = images;
    this.#minIsrGauge = minIsrGauge;
    this.#allowedNames = new AllowedNames(parts.settings, parts.metadata);
    this.#plans = new PlanCache(parts.budget);
  }

  *read(authorized: AuthorizedRead, at: ViewAt): Steps<ReadReply> {
    const { metadata, replica } = this.#parts;
    const { read, caller } = authorized;
    const { offset, epoch } = at;
    const create = () => this.#createResult(authorized, at);
    try {
      if (!readEntryOf(read).isCached)
        return { kind: "result", result: yield* create(), offset, epoch };
      const state = {
        offset: metadata.committedEndOffset - 1,
        epoch: replica.epoch,
        readOffset: offset,
        caller,
      };
      const { result, json } = yield* this.#results.get(read, state, create);
      return { kind: "result", result, json, offset, epoch };
    } catch (error) {
      return failureOf(error, at);
    }
  }

  /** To be called after each event. */
  settle(nowMs: number): void {
    this.#plans.settle(nowMs);
  }

  /**
   * Computes a result. If it is too large, throws a MessageTooLargeError before anyone serializes
   * it.
   */
  *#createResult(
    { read, caller, nowMs }: AuthorizedRead,
    { view, offset }: ViewAt,
  ): Steps<ReadResult> {
    const { settings, metadata, replica, leadership, budget, readSource, idleRuns } = this.#parts;
    const { hasApacheBatches } = readSource;
    const result = yield* readMetadata(read, view, {
      past: () => new Past(metadata, budget, offset, { idleRuns, hasApacheBatches }),
      budget,
      images: this.#images,
      clusterId: settings.document.clusterId,
      leaderId: replica.leaderId,
      kraftVersion: replica.kraftVersion,
      areAclsServed: areAclsServed(settings.config, caller),
      nowMs,
      timeMs: this.#parts.clock.timeMs(nowMs),
      caller,
      allowedNames: this.#allowedNames,
      plans: this.#plans,
      minIsrGauge: this.#minIsrGauge,
      sessions: leadership.active?.scope.sessions,
      detector: leadership.active?.scope.detector,
      aheadIds: () => idsOfBrokersAhead(this.#parts, view, nowMs),
      counts() {
        metadata.log.counter.onCommit(metadata.committedEndOffset);
        return metadata.log.counter.countsAt(offset, () => metadata.committedView(), nowMs);
      },
      quorum: () => readSource.describeQuorum(nowMs),
    });
    if (exceedsSize(result, MAX_RESULT_BYTES)) throw new MessageTooLargeError();
    return result;
  }
}

/** Turns an error that the read's input has caused into a reply. Rethrows any other error. */
function failureOf(error: unknown, { offset, epoch }: ViewAt): ApiFailure {
  if (error instanceof UnreadableOffsetError) {
    const isLost = error instanceof LostOffsetError;
    return { kind: "offset-refused", message: error.message, isLost, offset, epoch };
  }
  if (error instanceof MessageTooLargeError)
    return { kind: "refused", error: "POLICY_VIOLATION", message: RESULT_TOO_LARGE };
  if (error instanceof InvalidPositionError)
    return { kind: "refused", error: "INVALID_REQUEST", message: "Invalid page_token." };
  throw error;
}

/**
 * Counts the partitions at and under min ISR for the metrics. A scrape starts a new count if the
 * metadata has changed. If that takes a while, the scrape gets the previous result.
 *
 * `GET counts` needs the same numbers, but for an exact offset, and counts them in parts. The two
 * share their result, so that neither counts again until the metadata changes.
 */

import { isPause, type Steps } from "../../../../base/steps.ts";
import type { MetadataView } from "../../../../state/model/metadata-view.ts";
import {
  MinIsr,
  type MinIsrCounts,
  searchIncompleteIsrs,
} from "../../../../state/partitions/min-isr.ts";
import type { LocalMetadata } from "../../../engine/metadata/local-metadata.ts";
import type { Scheduler } from "../../../engine/scheduling/scheduler.ts";

interface GaugeParts {
  readonly metadata: LocalMetadata;
  readonly scheduler: Scheduler;
}

/** The counts of some partitions. `next` is the position of the rest, or null at the end. */
export interface MinIsrPart {
  readonly counts: MinIsrCounts;
  readonly next: string | null;
}

export class MinIsrGauge {
  readonly #parts: GaugeParts;
  #counts: MinIsrCounts | null = null;
  /** The sum from the first partition on, in the state that `log.changesAt` calls `changes`. */
  #sum: (MinIsrPart & { readonly changes: number }) | null = null;
  #isCounting = false;

  constructor(parts: GaugeParts) {
    this.#parts = parts;
  }

  /**
   * The result of the last complete count; null before the first one. There must be a committed
   * state.
   */
  read(): MinIsrCounts | null {
    const { metadata, scheduler } = this.#parts;
    const view = metadata.committedView();
    const marked = view.markedCounts();
    const total = this.#totalOf(metadata.log.changesAt(view.offset));
    if (marked.underReplicatedPartitions + marked.reassigningPartitions === 0) {
      this.#counts = { "at-min-isr": 0, "under-min-isr": 0 };
    } else if (total !== null) {
      this.#counts = total;
    } else if (!this.#isCounting) {
      this.#isCounting = true;
      scheduler.schedule({ lane: "read", isDivisible: true, run: () => this.#counting() });
    }
    return this.#counts;
  }

  /**
   * One part of the survey for `GET counts`. If the total is known, the first part is the only one.
   * Otherwise `count` computes the part, and we add it to the sum.
   */
  *surveying(
    view: MetadataView,
    from: string | null,
    count: () => Steps<MinIsrPart>,
  ): Steps<MinIsrPart> {
    const changes = this.#parts.metadata.log.changesAt(view.offset);
    const total = from === null ? this.#totalOf(changes) : null;
    if (total !== null) return { counts: total, next: null };
    const part = yield* count();
    if (changes === null) return part;
    // Several clients may be counting, so add only the part with which the sum continues.
    const sum = this.#sum;
    if (from === null && (sum === null || sum.changes < changes)) this.#sum = { ...part, changes };
    else if (from !== null && sum?.changes === changes && sum.next === from)
      this.#sum = { counts: added(sum.counts, part.counts), next: part.next, changes };
    return part;
  }

  #totalOf(changes: number | null): MinIsrCounts | null {
    return this.#sum?.changes === changes && this.#sum.next === null ? this.#sum.counts : null;
  }

  *#counting(): Steps<void> {
    const { metadata } = this.#parts;
    const { log } = metadata;
    const view = metadata.committedView();
    const changes = log.changesAt(view.offset);
    const minIsr = new MinIsr(view);
    const counts = { "at-min-isr": 0, "under-min-isr": 0 };
    try {
      for (const at of searchIncompleteIsrs(view)) {
        const state = isPause(at) ? null : minIsr.stateOf(at);
        if (state !== null) counts[state] += 1;
        yield;
        if (view.offset < log.oldestOffset) return;
      }
      this.#counts = counts;
      if (changes === log.changes) this.#sum = { counts, next: null, changes };
    } finally {
      this.#isCounting = false;
    }
  }
}

function added(a: MinIsrCounts, b: MinIsrCounts): MinIsrCounts {
  return {
    "at-min-isr": a["at-min-isr"] + b["at-min-isr"],
    "under-min-isr": a["under-min-isr"] + b["under-min-isr"],
  };
}

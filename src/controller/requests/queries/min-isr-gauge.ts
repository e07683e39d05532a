/**
 * Counts the partitions at and under min ISR for the metrics. A scrape starts a new count if the
 * metadata has changed. If that takes a while, the scrape gets the previous result.
 */

import { isPause, type Steps } from "../../../base/steps.ts";
import {
  MinIsr,
  type MinIsrCounts,
  searchIncompleteIsrs,
} from "../../../state/partitions/min-isr.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";

interface GaugeParts {
  readonly metadata: LocalMetadata;
  readonly scheduler: Scheduler;
}

export class MinIsrGauge {
  readonly #parts: GaugeParts;
  #counts: MinIsrCounts | null = null;
  /** The value of `log.changes` for which the counts are exact. */
  #countedChanges: number | null = null;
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
    const marked = metadata.committedView().markedCounts();
    if (marked.underReplicatedPartitions + marked.reassigningPartitions === 0) {
      this.#counts = { "at-min-isr": 0, "under-min-isr": 0 };
    } else if (!this.#isCounting && this.#countedChanges !== metadata.log.changes) {
      this.#isCounting = true;
      scheduler.schedule({ lane: "read", isDivisible: true, run: () => this.#counting() });
    }
    return this.#counts;
  }

  *#counting(): Steps<void> {
    const { metadata } = this.#parts;
    const { log } = metadata;
    const view = metadata.committedView();
    // `log.changes` includes uncommitted records, so it describes our view only if all are
    // committed.
    const changes = metadata.committedEndOffset === log.endOffset ? log.changes : null;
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
      this.#countedChanges = changes;
    } finally {
      this.#isCounting = false;
    }
  }
}

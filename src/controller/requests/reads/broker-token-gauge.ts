/**
 * Finds the brokers' access tokens that expire first, for the metrics. A scrape starts a new search
 * if the metadata has changed. Among hundreds of tokens the search continues in later events, and
 * the scrape gets the previous result.
 */

import { isPause, type Steps } from "../../../base/steps.ts";
import type { TokenExpiry } from "../../call-data/controller-facts.ts";
import type { LocalMetadata } from "../../engine/metadata/local-metadata.ts";
import type { Scheduler } from "../../engine/scheduling/scheduler.ts";
import { isBrokerPrincipal } from "../authorization/broker-principal.ts";

/** Each token is a series in Prometheus. */
const MAX_REPORTED = 20;
/** How many tokens the scrape itself reads. */
const MAX_READ_AT_ONCE = 100;

interface GaugeParts {
  readonly metadata: LocalMetadata;
  readonly scheduler: Scheduler;
}

export class BrokerTokenGauge {
  readonly #parts: GaugeParts;
  #expiries: readonly TokenExpiry[] = [];
  #searchedOffset: number | null = null;
  #isSearching = false;

  constructor(parts: GaugeParts) {
    this.#parts = parts;
  }

  /** The result of the last complete search, soonest first. There must be a committed state. */
  read(): readonly TokenExpiry[] {
    const { metadata, scheduler } = this.#parts;
    if (!this.#isSearching && this.#searchedOffset !== metadata.committedView().offset) {
      if (!this.#searching(MAX_READ_AT_ONCE).next().done) {
        this.#isSearching = true;
        scheduler.schedule({ lane: "read", isDivisible: true, run: () => this.#searching(0) });
      }
    }
    return this.#expiries;
  }

  /** Yields only after `firstCount` tokens, or after a window of the table. */
  *#searching(firstCount: number): Steps<void> {
    const { metadata } = this.#parts;
    const view = metadata.committedView();
    const found: TokenExpiry[] = [];
    let count = 0;
    try {
      for (const token of view.accessTokens()) {
        if (!isPause(token)) {
          const { tokenId, principal, expirationTimestampMs: expiryMs } = token;
          if (expiryMs !== -1 && isBrokerPrincipal(principal))
            found.push({ tokenId, principal, expiryMs });
        }
        count += 1;
        if (isPause(token) || count > firstCount) yield;
        if (view.offset < metadata.log.oldestOffset) return;
      }
      this.#expiries = found.sort((a, b) => a.expiryMs - b.expiryMs).slice(0, MAX_REPORTED);
      this.#searchedOffset = view.offset;
    } finally {
      this.#isSearching = false;
    }
  }
}

/** Caches the ranges of topic names on which callers have a permission, until an ACL changes. */

import { BoundedCache } from "../../base/bounded-cache.ts";
import type { Steps } from "../../base/steps.ts";
import { allowedTopicNames } from "../../state/acls/allowed-topic-names.ts";
import { ALL_NAMES, type NameRange } from "../../state/model/topic-name.ts";
import { administratorOf } from "../quorum/administrator.ts";
import type { QuorumController } from "../quorum/quorum-controller.ts";
import { isBrokerPrincipal } from "./broker-principal.ts";
import type { Caller } from "./caller.ts";

const MAX_CACHED_CHARACTERS = 1_000_000;

export class AllowedNames {
  readonly #quorum: QuorumController;
  readonly #cache = new BoundedCache<string, readonly NameRange[]>(MAX_CACHED_CHARACTERS);

  constructor(quorum: QuorumController) {
    this.#quorum = quorum;
  }

  /** For the caller of an HTTP read, by the committed ACLs. This narrows a search; `Caller.authorize` decides on each topic. */
  *of(caller: Caller, operation: number): Steps<readonly NameRange[]> {
    const quorum = this.#quorum;
    const { config, log } = quorum;
    const { principal, host, tokenId } = caller;
    if (isBrokerPrincipal(principal)) return [];
    const isSuperUser = config.superUsers.has(principal) || principal === administratorOf(quorum);
    if (!config.authorizerEnabled || tokenId === null || isSuperUser) return [ALL_NAMES];
    const view = quorum.committedView();
    const key = `${Math.min(view.offset, log.aclOffset)} ${operation} ${host} ${principal}`;
    const cached = this.#cache.get(key);
    if (cached !== undefined) return cached;
    const ranges = yield* allowedTopicNames(view, config, caller, operation);
    const size = ranges.reduce(
      (sum, { start, end }) => sum + start.length + end.length,
      key.length,
    );
    return this.#cache.set(key, ranges, size);
  }
}

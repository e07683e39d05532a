/**
 * Applies topic policies to the active controller's decisions. `enforcing` runs a decision with a
 * guard that checks its changes, and then logs and counts the violations. This class also keeps the
 * topic and partition totals that policies can cap.
 */

import type { Steps } from "../../base/steps.ts";
import { LogThrottle } from "../../limits/log-throttle.ts";
import { AclOperation, ResourceType } from "../../protocol/acl-vocabulary.ts";
import type { AuthorizedAction, PrincipalAndHost } from "../../state/acls/authorizer.ts";
import type { MetadataView } from "../../state/model/metadata-view.ts";
import type { PolicyGuard, TopicPolicy } from "../../state/model/topic-policy.ts";
import { PolicyCheck } from "../../state/policies/policy-check.ts";
import { lacksPolicies, readingPolicies } from "../../state/policies/policy-set.ts";
import { hasTotal, TopicTotals } from "../../state/policies/topic-totals.ts";
import type { LocalMetadata } from "../engine/metadata/local-metadata.ts";
import type { ControllerMetrics } from "../engine/reporting/controller-metrics.ts";
import { clipped } from "../engine/reporting/event-lines.ts";
import type { EventLog } from "../engine/reporting/event-log.ts";
import type { QuorumClock } from "../quorum/peers/quorum-clock.ts";

interface EnforcerParts {
  readonly clock: Pick<QuorumClock, "timeMs">;
  readonly events: EventLog;
  readonly metadata: LocalMetadata;
  readonly metrics: ControllerMetrics;
}

interface Requester {
  readonly caller: PrincipalAndHost & {
    authorize(action: AuthorizedAction, options: { readonly quiet: true }): boolean;
  };
  readonly nowMs: number;
}

type Decide<T> = (policies: PolicyGuard | undefined) => Steps<T>;

const DESCRIBE_TOPIC = { operation: AclOperation.DESCRIBE, resourceType: ResourceType.TOPIC };

export class PolicyEnforcer {
  readonly #parts: EnforcerParts;
  readonly #throttle = new LogThrottle();
  /** Null while no policy exists, because decisions then do not keep the totals up to date. */
  #totals: TopicTotals | null = null;
  /**
   * The count that `countAhead` has in progress, and the offset that it reads. Each decision
   * discards it, because the decision may change topics.
   */
  #count: { readonly offset: number; readonly steps: Steps<void> } | null = null;
  /** The policies whose totals are all counted. */
  #counted: readonly TopicPolicy[] | null = null;

  constructor(parts: EnforcerParts) {
    this.#parts = parts;
  }

  /**
   * Counts one step of the missing totals before a decision needs them, and returns true if more
   * steps remain. Other changes can run between these steps, which they cannot during a decision.
   */
  countAhead(): boolean {
    const { metadata } = this.#parts;
    if (this.#count === null || this.#count.offset < metadata.log.oldestOffset) {
      const view = metadata.view();
      this.#count = { offset: view.offset, steps: this.#countingAll(view) };
    }
    if (this.#count.steps.next().done === true) this.#count = null;
    return this.#count !== null;
  }

  /**
   * Runs a decision under the policies. Every decision that adds or removes topics or partitions
   * must go through here, or the totals would be wrong.
   */
  enforcing<T>(view: MetadataView, requester: Requester, decide: Decide<T>): Steps<T> {
    this.#count = null;
    if (!lacksPolicies(view)) return this.#checking(view, requester, decide);
    this.#totals = null;
    return decide(undefined);
  }

  *#countingAll(view: MetadataView): Steps<void> {
    const { policies } = yield* readingPolicies(view);
    if (policies === this.#counted) return;
    this.#totals ??= new TopicTotals();
    const totals = this.#totals;
    yield* totals.settling(view, policies);
    for (const policy of policies.filter(hasTotal)) yield* totals.counting(view, policy);
    this.#counted = policies;
  }

  *#checking<T>(view: MetadataView, requester: Requester, decide: Decide<T>): Steps<T> {
    const set = yield* readingPolicies(view);
    if (set.policies.length === 0) return yield* this.enforcing(view, requester, decide);
    const { clock, events, metrics } = this.#parts;
    const { caller, nowMs } = requester;
    this.#totals ??= new TopicTotals();
    const totals = this.#totals;
    yield* totals.settling(view, set.policies);
    const isHidden = (resourceName: string) =>
      !caller.authorize({ ...DESCRIBE_TOPIC, resourceName }, { quiet: true });
    const check = new PolicyCheck(view, set, { totals, timeMs: clock.timeMs(nowMs), isHidden });
    const decision = yield* decide(check);
    metrics.policyViolations.block += check.counts.block;
    metrics.policyViolations.warn += check.counts.warn;
    const client = { principal: clipped(caller.principal), host: caller.host };
    for (const { policy, action, topic, problem } of check.violations) {
      const fields = { policy, action, topic: topic ?? "", problem: clipped(problem), ...client };
      // Clients retry automatic topic creation several times a second, so do not log every
      // violation.
      const admitted = this.#throttle.admitUnlessRepeated(client.principal, fields, nowMs);
      if (admitted !== null) events.add("policy-violated", admitted);
    }
    return decision;
  }
}

/**
 * Gives the decisions of the active controller their guard of policies, and logs and counts the
 * violations.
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
  /** Null while there is no policy: then the decisions do not report their changes. */
  #totals: TopicTotals | null = null;
  /**
   * The count of `countAhead`, and the offset at which it reads. A decision ends it, because it can
   * change topics.
   */
  #count: { readonly offset: number; readonly steps: Steps<void> } | null = null;
  /** The policies whose totals are all counted. */
  #counted: readonly TopicPolicy[] | null = null;

  constructor(parts: EnforcerParts) {
    this.#parts = parts;
  }

  /**
   * Does one step of counting the totals that are not known yet, and returns whether more are
   * needed. Unlike in a decision, other changes may run between two steps.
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
   * Runs a decision on the newest state. Every decision that adds or removes topics or partitions
   * must run here, for the totals.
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
      // A client repeats the automatic creation of a topic several times per second.
      const admitted = this.#throttle.admitUnlessRepeated(client.principal, fields, nowMs);
      if (admitted !== null) events.add("policy-violated", admitted);
    }
    return decision;
  }
}

/**
 * Checks one request against the topic policies (docs/operating/policies.md). `PolicyEnforcer`
 * creates a `PolicyCheck` for the request, and the decision calls it for each topic or config that
 * it would change. A blocking policy refuses that change, while a warning policy lets it through.
 * Both kinds of violation are collected for the log.
 */

import { ErrorCode } from "../../base/error-code.ts";
import { Refusal } from "../../base/refusal.ts";
import { SeededMap } from "../../base/seeded-keys.ts";
import { countSteps, isPause, type Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import { ConfigResource, type MetadataView } from "../model/metadata-view.ts";
import { COMMANDS } from "../model/operator-commands.ts";
import type {
  ChangedConfig,
  ChangedResource,
  PolicyGuard,
  TopicPolicy,
  TopicShape,
} from "../model/topic-policy.ts";
import { nameProblem, sizeProblem } from "./bounds.ts";
import {
  type Configs,
  ConfigValues,
  changedDefaults,
  DEFAULT_NAMES,
  type Layers,
  limitsConfigs,
  NO_CONFIGS,
} from "./config-values.ts";
import { applyingPolicies } from "./exceptions.ts";
import { isInternal, type PolicySet, selectedTopics, selects } from "./policy-set.ts";
import { discardProblem } from "./retention.ts";
import { hasTotal, type TopicTotals } from "./topic-totals.ts";

export interface Violation {
  readonly policy: string;
  readonly action: TopicPolicy["action"];
  /** Null if the violation is a total over many topics (see `totalViolations`). */
  readonly topic: string | null;
  /** Names the value and the bound. */
  readonly problem: string;
}

interface CheckContext {
  /** `TopicTotals.settling` must already have run for this request. */
  readonly totals: TopicTotals;
  /** The time of the quorum, by which exemptions expire. */
  readonly timeMs: number;
  /**
   * Whether the caller may not see a topic. Changing a default can affect topics it never named.
   */
  isHidden(name: string): boolean;
}

interface Finding {
  readonly topic: string;
  readonly problem: string;
  /**
   * The kind of rule, which determines the remedy. An exemption lifts a protection, and a more
   * specific policy overrides a bound. Neither helps with a total.
   */
  readonly rule: "protection" | "bound" | "total";
  readonly isHidden?: boolean;
}

/** The layers of a topic on one broker, before and after a change. */
type Transition = readonly [before: Layers | null, after: Layers];

const MAX_LISTED_VIOLATIONS = 100;
/**
 * Long messages are truncated, so keep a long list of allowed values from pushing out the remedy.
 */
const MAX_PROBLEM_LENGTH = 300;
/**
 * The configs of two imaginary topics that inherit as much as possible. If a new default harms
 * neither, we need not scan the real topics. That shortcut does not hold for cleanup.policy.
 */
const MOST_EXPOSED: readonly Configs[] = [NO_CONFIGS, new Map([["cleanup.policy", "delete"]])];

export class PolicyCheck implements PolicyGuard {
  /** The request's first violations, up to `MAX_LISTED_VIOLATIONS`. */
  readonly violations: Violation[] = [];
  readonly counts = { block: 0, warn: 0 };
  readonly #view: MetadataView;
  readonly #set: PolicySet;
  readonly #context: CheckContext;
  readonly #configs: ConfigValues;
  /** Caches `checkingFactor`, so that the same change to many partitions counts only once. */
  readonly #factorResults = new SeededMap<string, Refusal | null>();

  constructor(view: MetadataView, set: PolicySet, context: CheckContext) {
    this.#view = view;
    this.#set = set;
    this.#context = context;
    this.#configs = new ConfigValues(view);
  }

  *checkingCreation(
    topic: string,
    { partitions, replicationFactor }: TopicShape,
    configs: ReadonlyMap<string, string>,
  ): Steps<Refusal | null> {
    if (isInternal(topic)) return null;
    const check = this;
    return yield* this.#judging(yield* this.#applying(topic), function* (policy) {
      const ofSize = yield* check.#checkingSize(policy, topic, null, partitions);
      const problem =
        nameProblem(policy, topic) ??
        sizeProblem(policy, "replication_factor", null, replicationFactor);
      if (problem !== null) return { topic, problem, rule: "bound" };
      if (ofSize !== null) return ofSize;
      if (!limitsConfigs(policy)) return null;
      const layers = yield* check.#configs.findingLayers(configs);
      const transitions = layers.map((after) => [null, after] as const);
      return yield* check.#comparing(policy, topic, transitions, false);
    });
  }

  *checkingPartitions(topic: string, before: number, after: number): Steps<Refusal | null> {
    if (isInternal(topic)) return null;
    return yield* this.#judging(yield* this.#applying(topic), (policy) =>
      this.#checkingSize(policy, topic, before, after),
    );
  }

  *checkingFactor(topic: string, before: number, after: number): Steps<Refusal | null> {
    if (before === after) return null;
    const key = `${topic}/${before}/${after}`;
    const known = this.#factorResults.get(key);
    if (known !== undefined) return known;
    const refusal = yield* this.#judging(yield* this.#applying(topic), function* (policy) {
      yield;
      const problem = sizeProblem(policy, "replication_factor", before, after);
      return problem === null ? null : { topic, problem, rule: "bound" };
    });
    this.#factorResults.set(key, refusal);
    return refusal;
  }

  checkingDeletion(topic: string, topicId: Uuid): Steps<Refusal | null> {
    return this.checkingDiscard(topic, topicId, "deleting it discards all its messages");
  }

  checkingDiscard(topic: string, topicId: Uuid, problem: string): Steps<Refusal | null> {
    const protecting = this.#set.policies.filter(
      (one) => selects(one, topic) && this.#protects(one, topicId),
    );
    return this.#judging(protecting, function* () {
      yield;
      return { topic, problem, rule: "protection" };
    });
  }

  *checkingConfigs(
    { resourceType: type, resourceName: name }: ChangedResource,
    changes: readonly ChangedConfig[],
  ): Steps<Refusal | null> {
    const isTopic = type === ConfigResource.TOPIC;
    const setsDefault =
      type === ConfigResource.BROKER &&
      changes.some((change) => DEFAULT_NAMES.has(change.name)) &&
      (name === "" || String(this.#view.broker(Number(name))?.brokerId) === name);
    if (!isTopic && !setsDefault) return null;
    const before = this.#configs.of(type, name);
    const after = new SeededMap(before);
    for (const change of changes) {
      if (change.value === null) after.delete(change.name);
      else after.set(change.name, change.value);
    }
    const refusal = isTopic
      ? yield* this.#checkingTopicConfigs(name, before, after)
      : yield* this.#checkingDefaults(name, before, after);
    if (refusal === null) this.#configs.set(type, name, after);
    return refusal;
  }

  onResized(name: string, before: number, after: number): void {
    this.#context.totals.assume(name, before, after);
  }

  *#checkingTopicConfigs(name: string, before: Configs, topic: Configs): Steps<Refusal | null> {
    const layers = yield* this.#configs.findingLayers(before);
    const transitions = layers.map((old) => [old, { ...old, topic }] as const);
    const topicId = this.#view.topicByName(name)?.topicId ?? "";
    const check = this;
    return yield* this.#judging(yield* this.#applying(name), function* (policy) {
      const isProtected = check.#protects(policy, topicId);
      const found = yield* check.#comparing(policy, name, transitions, isProtected);
      if (found !== null || !isProtected) return found;
      if (!(yield* check.#configs.mayBrokersDropDefaults())) return null;
      const dropped = { broker: NO_CONFIGS, cluster: NO_CONFIGS };
      const problem = discardProblem({ ...dropped, topic: before }, { ...dropped, topic });
      return problem === null ? null : { topic: name, problem, rule: "protection" };
    });
  }

  /**
   * Checks a change to the topic defaults of one broker, or of all brokers if `broker` is empty.
   * For each policy, it looks for the first topic that would violate it.
   */
  *#checkingDefaults(broker: string, before: Configs, after: Configs): Steps<Refusal | null> {
    const all = yield* this.#configs.findingLayers(NO_CONFIGS);
    const layers = broker === "" ? all : all.slice(0, 1).map((one) => ({ ...one, broker: before }));
    const names = changedDefaults(before, after);
    const changed = broker === "" ? { cluster: after } : { broker: after };
    const transitionsOf = (topic: Configs): Transition[] =>
      layers.map((old) => [
        { ...old, topic },
        { ...old, ...changed, topic },
      ]);
    const check = this;
    return yield* this.#judging(this.#set.policies, function* (policy) {
      let mayAffect = names.includes("cleanup.policy") && limitsConfigs(policy);
      for (const transitions of MOST_EXPOSED.map(transitionsOf)) {
        const found = yield* check.#comparing(policy, "", transitions, policy.deletionProtection);
        mayAffect ||= found !== null;
      }
      return mayAffect ? yield* check.#findingAffected(policy, names, transitionsOf) : null;
    });
  }

  /** The first topic that violates a policy when the defaults of the configs in `names` change. */
  *#findingAffected(
    policy: TopicPolicy,
    names: readonly string[],
    transitionsOf: (topic: Configs) => Transition[],
  ): Steps<Finding | null> {
    for (const topic of selectedTopics(this.#view, policy)) {
      yield;
      if (isPause(topic)) continue;
      const { name, topicId } = topic;
      if (names.every((config) => this.#configs.overrides(name, config))) continue;
      const rules = (yield* this.#applying(name)).find((one) => one.name === policy.name) ?? policy;
      const transitions = transitionsOf(this.#configs.of(ConfigResource.TOPIC, name));
      const isProtected = this.#protects(policy, topicId);
      const found = yield* this.#comparing(rules, name, transitions, isProtected);
      if (found !== null) return { ...found, isHidden: this.#context.isHidden(name) };
    }
    return null;
  }

  *#comparing(
    policy: TopicPolicy,
    topic: string,
    transitions: readonly Transition[],
    isProtected: boolean,
  ): Steps<Finding | null> {
    yield;
    for (const [before, after] of isProtected || limitsConfigs(policy) ? transitions : []) {
      yield* countSteps(policy.bounds.length + 1);
      const [problem] = this.#configs.boundProblems(policy, before, after);
      if (problem !== undefined) return { topic, problem, rule: "bound" };
      const discard = isProtected && before !== null ? discardProblem(before, after) : null;
      if (discard !== null) return { topic, problem: discard, rule: "protection" };
    }
    return null;
  }

  /** Checks a topic's partition count and the policy's totals. `before` is null for a new topic. */
  *#checkingSize(
    policy: TopicPolicy,
    topic: string,
    before: number | null,
    after: number,
  ): Steps<Finding | null> {
    yield;
    const { totals } = this.#context;
    const total = hasTotal(policy) ? yield* totals.counting(this.#view, policy) : null;
    const own = sizeProblem(policy, "partitions", before, after);
    if (own !== null) return { topic, problem: own, rule: "bound" };
    if (total === null) return null;
    const { topics, partitions } = total;
    const problem =
      sizeProblem(policy, "max_topics", topics, before === null ? topics + 1 : topics) ??
      sizeProblem(policy, "max_partitions", partitions, partitions + after - (before ?? 0));
    return problem === null ? null : { topic, problem, rule: "total" };
  }

  #applying(topic: string): Steps<TopicPolicy[]> {
    return applyingPolicies(this.#set.policies, topic);
  }

  #protects({ deletionProtection }: TopicPolicy, topicId: Uuid): boolean {
    return deletionProtection && (this.#set.exemptions.get(topicId) ?? 0) <= this.#context.timeMs;
  }

  /**
   * Runs `find` for each policy, and refuses at the first blocking policy that is violated. Warning
   * policies are checked only if none blocks.
   */
  *#judging(
    policies: readonly TopicPolicy[],
    find: (policy: TopicPolicy) => Steps<Finding | null>,
  ): Steps<Refusal | null> {
    for (const action of ["block", "warn"] as const) {
      for (const policy of policies) {
        const finding = policy.action === action ? yield* find(policy) : null;
        if (finding === null) continue;
        const { topic, problem } = finding;
        this.counts[action] += 1;
        if (this.violations.length < MAX_LISTED_VIOLATIONS)
          this.violations.push({ policy: policy.name, action, topic, problem });
        if (action === "block") return refusalOf(policy.name, finding);
      }
    }
    return null;
  }
}

function refusalOf(policy: string, finding: Finding): Refusal {
  const { rule, isHidden } = finding;
  const isLong = finding.problem.length > MAX_PROBLEM_LENGTH;
  const problem = isLong ? `${finding.problem.slice(0, MAX_PROBLEM_LENGTH)}..` : finding.problem;
  const topic = isHidden ? "<hidden>" : finding.topic;
  const message = {
    protection: `Policy ${policy} protects topic ${topic}: ${problem}. To allow this for an hour, run ${COMMANDS.unprotectTopic(topic)}.`,
    bound: `Policy ${policy} limits topic ${topic}: ${problem}. To allow this, replace the policy or add a more specific one with ${COMMANDS.setPolicy}.`,
    total: `Policy ${policy} limits topic ${topic}: ${problem}. To allow this, replace the policy with ${COMMANDS.setPolicy}, or run ${COMMANDS.deletePolicy(policy)}.`,
  }[rule];
  return new Refusal(ErrorCode.POLICY_VIOLATION, message);
}

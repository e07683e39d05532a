/**
 * Finds existing topics that violate a policy, for example because they are older than it. Also
 * finds protected topics that inherit their retention, and so could still lose messages.
 */

import { countSteps, isPause, type Steps } from "../../base/steps.ts";
import { ConfigResource, type MetadataView, type TopicState } from "../model/metadata-view.ts";
import type { TopicPolicy } from "../model/topic-policy.ts";
import { finalReplicas } from "../planning/rack-spread.ts";
import { boundOf, nameProblem, sizeProblem } from "./bounds.ts";
import { ConfigValues, limitsConfigs } from "./config-values.ts";
import { applyingPolicies } from "./exceptions.ts";
import type { Violation } from "./policy-check.ts";
import { isInternal, protects, selects } from "./policy-set.ts";
import { findingInherited, type InheritedConfig } from "./retention.ts";
import { hasTotal, type Total } from "./topic-totals.ts";

/** A protected topic that takes its retention or cleanup policy from the brokers. */
export interface InheritingTopic {
  readonly topic: string;
  readonly configs: readonly InheritedConfig[];
}

/** The result for one range of topics. */
export interface ViolationsPart {
  /** The first violations, up to `MAX_REPORTED_VIOLATIONS`. */
  readonly violations: Violation[];
  violationCount: number;
  /** The first topics that inherit their retention, up to the same limit. */
  readonly inheriting: InheritingTopic[];
  inheritingCount: number;
  /** The share of these topics in the totals, in the order of the policies. */
  readonly totals: Total[];
  /** The name after which the next part begins; null for the last part. */
  next: string | null;
}

export const MAX_REPORTED_VIOLATIONS = 1000;
/** A part ends after this many steps, so that other reads do not wait for all topics. */
const STEPS_PER_PART = 20_000;

/** Examines the topics after a name. */
export function* findingViolations(
  view: MetadataView,
  { policies, all }: Pick<Examination, "policies" | "all">,
  afterName: string,
): Steps<ViolationsPart> {
  const totals = policies.map(() => ({ topics: 0, partitions: 0 }));
  const part: ViolationsPart = {
    violations: [],
    violationCount: 0,
    inheriting: [],
    inheritingCount: 0,
    totals,
    next: null,
  };
  const configs = new ConfigValues(view);
  let steps = 0;
  for (const topic of policies.length === 0 ? [] : view.searchTopics(afterName)) {
    yield;
    if (isPause(topic)) continue;
    for (const _ of examining(view, configs, { policies, all, topic, part })) {
      steps += 1;
      yield;
    }
    steps += 1;
    if (steps >= STEPS_PER_PART) return { ...part, next: topic.name };
  }
  return part;
}

function* examining(
  view: MetadataView,
  configs: ConfigValues,
  { policies, all, topic, part }: Examination,
): Steps<void> {
  if (!policies.some((policy) => selects(policy, topic.name))) return;
  if (policies.some((policy) => protects(policy, topic.name)))
    yield* notingInherited(configs, topic.name, part);
  const applying = new Map(
    (yield* applyingPolicies(all, topic.name)).map((one) => [one.name, one]),
  );
  for (const [index, { name, action }] of policies.entries()) {
    const policy = applying.get(name);
    if (policy === undefined) continue;
    yield;
    const total = part.totals[index];
    if (total !== undefined && hasTotal(policy) && !isInternal(topic.name)) {
      total.topics += 1;
      total.partitions += topic.partitionCount;
    }
    for (const problem of yield* findingProblems(view, configs, policy, topic)) {
      if (problem === null) continue;
      part.violationCount += 1;
      if (part.violations.length === MAX_REPORTED_VIOLATIONS) continue;
      part.violations.push({ policy: name, action, topic: topic.name, problem });
    }
  }
}

function* notingInherited(values: ConfigValues, topic: string, part: ViolationsPart): Steps<void> {
  const configs = yield* findingInherited(values, values.of(ConfigResource.TOPIC, topic));
  if (configs.length === 0) return;
  part.inheritingCount += 1;
  if (part.inheriting.length < MAX_REPORTED_VIOLATIONS) part.inheriting.push({ topic, configs });
}

interface Examination {
  /** The policies to check. */
  readonly policies: readonly TopicPolicy[];
  /** All of the cluster's policies, because any of them may override a bound that we check. */
  readonly all: readonly TopicPolicy[];
  readonly topic: TopicState;
  readonly part: ViolationsPart;
}

function* findingProblems(
  view: MetadataView,
  configs: ConfigValues,
  policy: TopicPolicy,
  { name, topicId, partitionCount }: TopicState,
): Steps<Set<string | null>> {
  const problems = new Set(
    isInternal(name)
      ? []
      : [nameProblem(policy, name), sizeProblem(policy, "partitions", null, partitionCount)],
  );
  const limitsFactor = boundOf(policy, "replication_factor") !== undefined;
  for (const { partition } of limitsFactor ? view.partitions(topicId) : []) {
    problems.add(sizeProblem(policy, "replication_factor", null, finalReplicas(partition).length));
    yield;
  }
  if (!limitsConfigs(policy)) return problems;
  for (const layers of yield* configs.findingLayers(configs.of(ConfigResource.TOPIC, name))) {
    for (const problem of configs.boundProblems(policy, null, layers)) problems.add(problem);
    yield* countSteps(policy.bounds.length);
  }
  return problems;
}

/** Checks a policy's caps on the total number of topics and partitions. */
export function totalViolations(policy: TopicPolicy, { topics, partitions }: Total): Violation[] {
  return [
    sizeProblem(policy, "max_topics", null, topics),
    sizeProblem(policy, "max_partitions", null, partitions),
  ]
    .filter((problem) => problem !== null)
    .map((problem) => ({ policy: policy.name, action: policy.action, topic: null, problem }));
}

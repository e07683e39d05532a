/** Finds the topics that violate policies already, for example because they are older. */

import { countSteps, type Steps } from "../../base/steps.ts";
import { ConfigResource, type MetadataView, type TopicState } from "../model/metadata-view.ts";
import type { TopicPolicy } from "../model/topic-policy.ts";
import { finalReplicas } from "../planning/rack-spread.ts";
import { boundOf, nameProblem, sizeProblem } from "./bounds.ts";
import { ConfigValues, limitsConfigs } from "./config-values.ts";
import type { Violation } from "./policy-check.ts";
import { isInternal, selects } from "./policy-set.ts";
import { hasTotal, type Total } from "./topic-totals.ts";

/** The result for some topics. */
export interface ViolationsPart {
  /** The first ones. */
  readonly violations: Violation[];
  violationCount: number;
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
  policies: readonly TopicPolicy[],
  afterName: string,
): Steps<ViolationsPart> {
  const totals = policies.map(() => ({ topics: 0, partitions: 0 }));
  const part: ViolationsPart = { violations: [], violationCount: 0, totals, next: null };
  const configs = new ConfigValues(view);
  let steps = 0;
  for (const topic of policies.length === 0 ? [] : view.searchTopics(afterName)) {
    yield;
    if (topic === null) continue;
    for (const _ of examining(view, configs, { policies, topic, part })) {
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
  { policies, topic, part }: Examination,
): Steps<void> {
  for (const [index, policy] of policies.entries()) {
    if (!selects(policy, topic.name)) continue;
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
      const { name, action } = policy;
      part.violations.push({ policy: name, action, topic: topic.name, problem });
    }
  }
}

interface Examination {
  readonly policies: readonly TopicPolicy[];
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
  for (const layers of yield* configs.findingLayers(view.configs(ConfigResource.TOPIC, name))) {
    for (const problem of configs.boundProblems(policy, null, layers)) problems.add(problem);
    yield* countSteps(policy.bounds.length);
  }
  return problems;
}

/** The violations of a policy by its totals over all topics. */
export function totalViolations(policy: TopicPolicy, { topics, partitions }: Total): Violation[] {
  return [
    sizeProblem(policy, "max_topics", null, topics),
    sizeProblem(policy, "max_partitions", null, partitions),
  ]
    .filter((problem) => problem !== null)
    .map((problem) => ({ policy: policy.name, action: policy.action, topic: null, problem }));
}

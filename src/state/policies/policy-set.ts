/** All policies and exemptions of a view, and the topics that a policy selects. */

import { isPause, type Pause, type Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import {
  ConfigResource,
  type MetadataView,
  type TopicState,
  type ViewCache,
} from "../model/metadata-view.ts";
import { ALL_NAMES, INTERNAL_TOPICS } from "../model/topic-name.ts";
import type { TopicPolicy } from "../model/topic-policy.ts";
import { inheritedNames } from "./retention.ts";

export interface PolicySet {
  /** Sorted by name. */
  readonly policies: readonly TopicPolicy[];
  /** The expiration of each exemption in ms, by topic id. It may have passed. */
  readonly exemptions: ReadonlyMap<Uuid, number>;
}

export type Selection = Pick<TopicPolicy, "patternType" | "pattern">;

const POLICIES: ViewCache<{ set: PolicySet | null }> = {
  group: "policies",
  create: () => ({ set: null }),
};

/** Returns all policies and exemptions. They are cached until one of them changes. */
export function* readingPolicies(view: MetadataView): Steps<PolicySet> {
  const cached = view.cached(POLICIES);
  if (cached.set !== null) return cached.set;
  const policies: TopicPolicy[] = [];
  const exemptions = new Map<Uuid, number>();
  for (const row of view.searchPolicies()) {
    if ("topicId" in row) exemptions.set(row.topicId, row.expirationMs);
    else if (!isPause(row)) policies.push(row);
    yield;
  }
  cached.set = { policies, exemptions };
  return cached.set;
}

/** True if the cache shows that there are no policies. Never reads the table. */
export function lacksPolicies(view: MetadataView): boolean {
  return view.cached(POLICIES).set?.policies.length === 0;
}

export function selects({ patternType, pattern }: Selection, name: string): boolean {
  return patternType === "LITERAL" ? name === pattern : name.startsWith(pattern);
}

/** The selected topics after a name, in order. */
export function selectedTopics(
  view: MetadataView,
  { patternType, pattern }: Selection,
  afterName = "",
): Iterable<TopicState | Pause> {
  // No character of a name sorts before the space.
  const end = pattern + (patternType === "LITERAL" ? " " : ALL_NAMES.end);
  return view.searchTopics(afterName, { start: pattern, end });
}

/**
 * Brokers create these topics when they first need them, and cannot work without them. No policy
 * limits their creation or their partitions, and no total includes them.
 */
export function isInternal(name: string): boolean {
  return INTERNAL_TOPICS.includes(name) || name === "__remote_log_metadata";
}

/** Whether a policy refuses the deletion of a topic that has no exemption. */
export function protects(policy: TopicPolicy, name: string): boolean {
  return policy.deletionProtection && policy.action === "block" && selects(policy, name);
}

export interface TopicProtection {
  readonly isProtected: boolean;
  /** The blocking policies with deletion protection that select the topic. */
  readonly policyNames: readonly string[];
  /** When the topic's exemption ends, or null if it has none. */
  readonly exemptUntilMs: number | null;
  /** The configs that can discard messages, and that the topic does not set itself. */
  readonly inheritedConfigs: readonly string[];
}

/** Describes a topic's deletion protection at `timeMs`, by the quorum's clock. */
export function protectionOf(
  view: MetadataView,
  { policies, exemptions }: PolicySet,
  { name, topicId }: TopicState,
  timeMs: number,
): TopicProtection {
  const policyNames = policies.filter((one) => protects(one, name)).map((one) => one.name);
  const expirationMs = exemptions.get(topicId) ?? 0;
  const exemptUntilMs = expirationMs > timeMs ? expirationMs : null;
  const isProtected = policyNames.length > 0 && exemptUntilMs === null;
  const inheritedConfigs = inheritedNames(view.configs(ConfigResource.TOPIC, name));
  return { isProtected, policyNames, exemptUntilMs, inheritedConfigs };
}

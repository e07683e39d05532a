/**
 * Lets the most specific policy decide each bound of a topic, so that a general policy can have
 * exceptions.
 */

import type { Steps } from "../../base/steps.ts";
import type { TopicPolicy } from "../model/topic-policy.ts";
import { isTotal } from "./bounds.ts";
import { type Selection, selects } from "./policy-set.ts";

/** The name prefixes of a policy count as one bound. */
const NAME_PREFIXES = "name_prefixes";

/**
 * The policies that select a topic, each without the bounds that a more specific policy overrides.
 * Deletion protection and totals cannot be overridden. A policy that only warns is a trial, so it
 * never overrides a blocking policy.
 */
export function* applyingPolicies(
  policies: readonly TopicPolicy[],
  topic: string,
): Steps<TopicPolicy[]> {
  const selecting = policies.filter((policy) => selects(policy, topic));
  if (new Set(selecting.map(specificity)).size <= 1) return selecting;

  const highest = { block: new Map<string, number>(), warn: new Map<string, number>() };
  for (const policy of selecting) {
    const overruled = policy.action === "block" ? [highest.block, highest.warn] : [highest.warn];
    for (const name of overridingNames(policy)) {
      for (const byName of overruled)
        byName.set(name, Math.max(byName.get(name) ?? 0, specificity(policy)));
    }
    yield;
  }
  return selecting.map((policy) => {
    const decides = (name: string) =>
      specificity(policy) >= (highest[policy.action].get(name) ?? 0);
    return {
      ...policy,
      bounds: policy.bounds.filter(({ name }) => decides(name)),
      namePrefixes: decides(NAME_PREFIXES) ? policy.namePrefixes : [],
    };
  });
}

/** Of two policies that select a topic, the one with the higher value decides. */
export function specificity({ patternType, pattern }: Selection): number {
  return patternType === "LITERAL" ? Infinity : pattern.length;
}

function overridingNames({ bounds, namePrefixes }: TopicPolicy): string[] {
  const names = bounds.filter((bound) => !isTotal(bound)).map(({ name }) => name);
  return namePrefixes.length > 0 ? [...names, NAME_PREFIXES] : names;
}

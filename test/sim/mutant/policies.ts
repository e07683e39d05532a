/** Planted bugs in topic policies. */

import { NO_RATES } from "../world/network.ts";
import type { Mutant } from "./mutant.ts";

const withoutFaults: NonNullable<Mutant["favour"]> = (plan) => ({
  ...plan,
  hasPolicies: true,
  faults: [],
  rates: NO_RATES,
  faultyEvents: 25_000,
});

export const POLICY_MUTANTS: readonly Mutant[] = [
  {
    name: "protection-ignored",
    detectedBy: "policies-enforced",
    description: "a topic that was never exempted counts as exempt",
    favour: withoutFaults,
    patches: [
      {
        file: "src/state/policies/policy-check.ts",
        find: "this.#set.exemptions.get(topicId) ?? 0",
        replace: "this.#set.exemptions.get(topicId) ?? Infinity",
      },
    ],
  },
  {
    name: "totals-counted-once",
    knownSeed: 4,
    detectedBy: "policies-enforced",
    description: "the totals of a policy miss the topics that are created after the first count",
    // Each new active controller counts again.
    favour: withoutFaults,
    patches: [
      {
        file: "src/state/policies/topic-totals.ts",
        find: "if (this.#counts.size === 0 || isInternal(name)) return;",
        replace: "return;",
      },
    ],
  },
  {
    name: "exception-lifts-every-bound",
    detectedBy: "policies-enforced",
    description: "a narrower policy also lifts the bounds that it does not have",
    favour: withoutFaults,
    patches: [
      {
        file: "src/state/policies/exceptions.ts",
        find: "(highest[policy.action].get(name) ?? 0)",
        replace: "Math.max(...selecting.map(specificity))",
      },
    ],
  },
];

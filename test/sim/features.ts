/**
 * The plan of a seed: its base plan, and features that are drawn independently of each other, so
 * that every combination occurs (swarm testing; Groce et al., ISSTA 2012).
 */

import { Prng } from "../../src/base/prng.ts";
import { withDamage } from "./damage/damage-plan.ts";
import { withDoubleFault } from "./damage/double-fault-plan.ts";
import { withDeployments } from "./deployments/deployments.ts";
import { withReplacedDisks, withReturningDisks, withSiteOutage } from "./disks/disk-plan.ts";
import { withFencingRules } from "./fencing/fencing-plan.ts";
import { withUnevenTopics } from "./min-isr/min-isr-plan.ts";
import { withParking } from "./parking/parking-plan.ts";
import { pick } from "./pick.ts";
import { drawBasePlan, type Plan } from "./plan.ts";
import { withPreferredLeaders } from "./preference/preference-plan.ts";
import { withRestores } from "./restore/restore-plan.ts";
import { drawSnapshotLimits } from "./snapshot-limits.ts";
import { withStaticQuorum, withVoterChanges } from "./voters/voter-plan.ts";

const FEATURE_STREAM = 27;
const DISK_MODE_STREAM = 28;

interface Feature {
  /** The share of the seeds that have it. */
  readonly percent: number;
  /** A sole controller cannot repair its log, and has no other controller to add. */
  readonly needsPeers?: boolean;
  add(plan: Plan): Plan;
}

/**
 * A feature adapts to those before it. The base plan draws administrators, idempotency keys,
 * write-behind and work limits.
 */
const FEATURES = {
  snapshots: {
    percent: 33,
    add: (plan) => ({ ...plan, snapshots: drawSnapshotLimits(plan.seed) }),
  },
  noOpRecords: { percent: 25, add: withNoOpRecords },
  moves: { percent: 30, add: (plan) => ({ ...plan, hasOperations: true }) },
  maintenance: { percent: 30, add: (plan) => ({ ...plan, hasMaintenance: true }) },
  policies: { percent: 30, add: (plan) => ({ ...plan, hasPolicies: true }) },
  earlyFencing: { percent: 20, add: withFencingRules },
  brokerDisks: { percent: 30, add: withBrokerDisks },
  damage: { percent: 25, needsPeers: true, add: withDamage },
  staticQuorum: { percent: 20, add: withStaticQuorum },
  voterChanges: { percent: 20, needsPeers: true, add: withVoterChanges },
  doubleFault: { percent: 8, needsPeers: true, add: withDoubleFault },
  parking: { percent: 15, add: withParking },
  restores: { percent: 20, add: withRestores },
  unevenTopics: { percent: 30, add: withUnevenTopics },
  preferredLeaders: { percent: 20, needsPeers: true, add: withPreferredLeaders },
  deployments: { percent: 20, add: withDeployments },
} satisfies Record<string, Feature>;

export type FeatureName = keyof typeof FEATURES;
export const FEATURE_NAMES = Object.keys(FEATURES) as readonly FeatureName[];

/** The features that the plan of a seed has. */
export function featuresOf(seed: number): FeatureName[] {
  const prng = Prng.fromNumber(seed * 4096 + FEATURE_STREAM);
  return FEATURE_NAMES.filter((name) => prng.below(100) < FEATURES[name].percent);
}

/** The plan of a seed, by default with the features that the seed draws. */
export function drawPlan(seed: number, names: readonly FeatureName[] = featuresOf(seed)): Plan {
  const features = FEATURE_NAMES.filter((name) => names.includes(name)).map(
    (name): Feature => FEATURES[name],
  );
  const base = drawBasePlan(seed, { needsPeers: features.some(({ needsPeers }) => needsPeers) });
  return features.reduce((plan, { add }) => add(plan), base);
}

/** The interval that Apache has by default. */
function withNoOpRecords(plan: Plan): Plan {
  return { ...plan, properties: { ...plan.properties, "metadata.max.idle.interval.ms": "500" } };
}

function withBrokerDisks(plan: Plan): Plan {
  const prng = Prng.fromNumber(plan.seed * 4096 + DISK_MODE_STREAM);
  const withDisks = pick(prng, [withReplacedDisks, withReturningDisks])(plan);
  return prng.below(3) === 0 ? withSiteOutage(withDisks) : withDisks;
}

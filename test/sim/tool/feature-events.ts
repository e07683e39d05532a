/** The events that show that the runs exercise a feature. */

import { DAMAGE_EVENTS } from "../damage/damage-plan.ts";
import type { FeatureName } from "../features.ts";
import { EPISODES } from "../fencing/fencing-phase.ts";
import { REASSIGNMENT_KINDS } from "../min-isr/uneven-reassignments.ts";
import { SNAPSHOT_EVENTS } from "../storage/owned-snapshots.ts";

function named(prefix: string, events: readonly (string | number)[]): string[] {
  return events.map((event) => `${prefix}: ${event}`);
}

/**
 * The few seeds of CI must reach the first event of each feature, and a large number of seeds all.
 */
export const FEATURE_EVENTS: Readonly<Record<FeatureName, readonly string[]>> = {
  snapshots: SNAPSHOT_EVENTS,
  noOpRecords: ["NoOpRecords in a row"],
  moves: named("operation", ["start", "pause", "resume", "cancel", "rate", "recommission"]),
  maintenance: named("maintenance", ["drained", "draining", "recovering", "enable", "disable"]),
  policies: [
    "createTopics: POLICY_VIOLATION",
    ...named("policy", ["set", "delete", "protect", "unprotect"]),
  ],
  earlyFencing: named("fencing", [
    ...["ISRs watched", "early", "wait for the last replica ends"],
    ...["hold ends at its limit", "hold ends with a registration"],
    ...new Set(EPISODES.map(({ name }) => `episode ${name}`)),
  ]),
  brokerDisks: [
    "broker: disks replaced",
    "messages: acknowledged",
    "messages: truncated",
    "fault site-outage",
  ],
  damage: DAMAGE_EVENTS,
  staticQuorum: ["static quorum"],
  voterChanges: named("voters", [3, 1, 2, 4, 5, "upgraded"]),
  doubleFault: named("double fault", ["waits", "resumed"]),
  parking: named("parking", [
    "parks and wakes after the faults",
    "down while parked",
    "follower parks",
    "health check of a parked cluster",
    "leader parks",
    "parks while a voter is down",
    "requests while the cluster parks",
    "woken by a connection",
    "woken by a peer",
    "woken by the gateway",
  ]),
  restores: named("restore", ["from a backup", "from a broker", "the same backup again"]),
  unevenTopics: [
    ...named("uneven topics", ["held", "hold written back", ...REASSIGNMENT_KINDS]),
    "fault power-failure",
    "messages lost: too-many-failures",
  ],
  preferredLeaders: named("preference", ["returns after the faults", "a voter keeps failing"]),
  deployments: named("deployment", ["missed", "new values", "rollback", "omission"]),
};

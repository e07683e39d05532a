/** Planted bugs in the repair without a leader. */

import type { DoubleFault, Mishap } from "../fault.ts";
import type { Plan } from "../plan.ts";
import { NO_RATES } from "../world/network.ts";
import type { Mutant } from "./mutant.ts";

const file = "src/controller/repair/recovery/leaderless-repair.ts";

/** A static quorum of three without any other fault. */
function after(survivor: DoubleFault["survivor"], ...mishaps: Mishap[]): (plan: Plan) => Plan {
  return (plan) => ({
    ...plan,
    doubleFault: { mishaps, survivor, downMs: 7000 },
    controllers: 3,
    isStatic: true,
    usesSql: true,
    skewMs: [0, 0, 0],
    olderBuilds: [],
    clients: 1,
    brokers: 3,
    faults: [],
    faultyEvents: 0,
    totalEvents: 0,
    rates: NO_RATES,
    speeds: { delayMs: 10, spreadMs: 30, tailPerMille: 0, tailMs: 0, syncMs: 0, busyMs: 0 },
  });
}

export const DOUBLE_FAULT_MUTANTS: readonly Mutant[] = [
  {
    name: "damaged-log-needs-leader",
    detectedBy: "progress-or-reason",
    description: "a voter with a damaged log waits for a leader that needs its vote",
    favour: after("leader", "index", "down"),
    patches: [{ file, find: "if (!isCovered ||", replace: "if (true ||" }],
  },
  {
    name: "older-copies-need-leader",
    detectedBy: "progress-or-reason",
    description: "two older copies wait although all voters respond",
    favour: after("leader", "copy", "copy"),
    patches: [{ file, find: "if (!survey.isComplete)", replace: "if (true)" }],
  },
  {
    name: "blocked-repair-not-reported",
    detectedBy: "progress-or-reason",
    description: "a repair that needs an operator reports no reason",
    favour: after("behind", "copy", "copy"),
    patches: [
      {
        file: "src/controller/node/node-storage.ts",
        find: "recovery.blockedReason !== null",
        replace: "false",
      },
    ],
  },
  {
    name: "rejoins-behind-own-log",
    description: "a voter with a damaged log votes for a log that lacks its acknowledged records",
    favour: after("behind", "down", "index"),
    patches: [{ file, find: "if (!isCovered ||", replace: "if (false ||" }],
  },
  {
    name: "rejoins-without-all-voters",
    description: "an older copy votes while the leader that it has elected is down",
    favour: after("replaced-leader", "copy", "down"),
    patches: [{ file, find: "if (!survey.isComplete)", replace: "if (false)" }],
  },
  {
    name: "rejoins-without-last-leader",
    description: "older copies take the log of a follower for the whole epoch",
    favour: after("behind", "copy", "copy"),
    patches: [{ file, find: "return hasWholeEpoch ?", replace: "return true ?" }],
  },
  {
    name: "rejoins-after-lost-majority",
    description: "two voters without their databases elect a leader that they had replaced",
    favour: after("replaced-leader", "database", "database"),
    patches: [{ file, find: "if (lostCount >= survey.majority &&", replace: "if (false &&" }],
  },
  {
    name: "rejoins-in-epoch-zero",
    detectedBy: "epoch-monotonic",
    description: "an older copy rejoins in an epoch before its lost votes",
    favour: after("leader", "copy", "copy"),
    patches: [{ file, find: "own.id, lastVotedEpoch,", replace: "own.id, 0," }],
  },
];

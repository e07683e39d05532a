/** Planted bugs in changes of the voters. */

import type { Mutant } from "./mutant.ts";

const VOTER_CHANGE = "src/raft/voter-change.ts";
const VOTER_SET = "src/raft/membership/voter-set.ts";
const IS_COMMITTED = "exposedHighWatermark(core, role) > core.voters.sourceOffset";

export const VOTER_MUTANTS: readonly Mutant[] = [
  {
    name: "voters-apply-at-commit",
    description: "a leader uses a new voter set only when its record is committed",
    detectedBy: "committed-on-majority",
    knownSeed: 1,
    patches: [
      {
        file: "src/raft/leading.ts",
        find: "core.voters.onAppend(batch);",
        replace:
          "if (!core.voters.isInLog) core.voters.onAppend(batch); else if (control) role.change = batch;",
      },
      {
        file: "src/raft/leading.ts",
        find: "completeReadBarriers(core, role);",
        replace:
          "if (role.change?.lastOffset < core.highWatermark) core.voters.onAppend(role.change); completeReadBarriers(core, role);",
      },
    ],
  },
  {
    name: "two-pending-voter-changes",
    description: "a leader changes the voters before its previous change is committed",
    detectedBy: "voter-sets",
    knownSeed: 1,
    patches: [
      { file: VOTER_CHANGE, find: IS_COMMITTED, replace: "exposedHighWatermark(core, role) >= 0" },
    ],
  },
  {
    name: "voter-change-before-commit",
    description: "a leader changes the voters before it has committed a record of its epoch",
    detectedBy: "voter-sets",
    knownSeed: 6,
    patches: [
      {
        file: VOTER_CHANGE,
        find: IS_COMMITTED,
        replace: "core.highWatermark > core.voters.sourceOffset",
      },
      // Otherwise the leader waits for the fetches that commit the start of its epoch.
      { file: VOTER_CHANGE, find: "lagRefusal(core, change, next) ?? next", replace: "next" },
    ],
  },
  {
    name: "removed-voter-counts",
    description: "a removed voter counts for the majority that commits its removal",
    detectedBy: "committed-on-majority",
    knownSeed: 6,
    patches: [
      {
        file: VOTER_CHANGE,
        find: "role.nextCheckAtMs = core.nowMs;",
        replace:
          'role.nextCheckAtMs = core.nowMs; core.voters.removed = kind === "remove" ? [voter] : [];',
      },
      {
        file: VOTER_SET,
        find: "const voter = this.byId(replica.id);",
        replace:
          "const voter = this.byId(replica.id) ?? this.removed?.find(({ id }) => id === replica.id);",
      },
      {
        file: "src/raft/leading.ts",
        find: "    core.voters.voters,\n    core.self,",
        replace:
          "[...core.voters.voters, ...(core.voters.removed ?? []).filter(({ id }) => !core.voters.byId(id))], core.self,",
      },
    ],
  },
];

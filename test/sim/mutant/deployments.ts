/** Planted bugs in keeping properties across deployments. */

import type { Mutant } from "./mutant.ts";

const KEEPER = "src/controller/active/property-keeper.ts";

export const DEPLOYMENT_MUTANTS: readonly Mutant[] = [
  {
    name: "leader-names-alone",
    description: "a leader that has missed a deployment writes its older values",
    detectedBy: "protections-are-kept",
    patches: [{ file: KEEPER, find: "majorityOf(voters.length)", replace: "1" }],
  },
  {
    name: "named-values-override-log",
    description: "a controller that has missed a deployment serves with its older values",
    detectedBy: "protections-are-kept",
    patches: [{ file: KEEPER, find: "...Object.fromEntries(taken)", replace: "...{}" }],
  },
  {
    name: "kept-values-never-change",
    description: "a leader writes only the first values that are named",
    detectedBy: "deployment-takes-effect",
    patches: [
      {
        file: KEEPER,
        find: "textOf(next) !== textOf(stored)",
        replace: "Object.keys(stored.values).length === 0",
      },
    ],
  },
];

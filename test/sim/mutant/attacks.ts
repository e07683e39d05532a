/** Planted bugs that an attacker exploits. */

import type { Mutant } from "./mutant.ts";

export const ATTACK_MUTANTS: readonly Mutant[] = [
  {
    name: "accepts-any-epoch",
    description: "a voter enters the epoch of a request, however far ahead it is",
    patches: [
      {
        file: "src/raft/transitions.ts",
        find: "Math.min(ownEpoch + MAX_EPOCH_JUMP, MAX_EPOCH)",
        replace: "2 ** 31",
      },
    ],
  },
  {
    name: "replaced-secret-rotates",
    description: "the previous secret of an access token can rotate it during the overlap",
    patches: [
      {
        file: "src/controller/requests/authorization/replaced-secrets.ts",
        find: " && isSameHash(token.secretHash, change.secretHash)",
        replace: "",
      },
    ],
  },
];

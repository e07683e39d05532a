// Ports for a quorum of three, or for one that grows.

import { freePortRange } from "../../host/ports.ts";

/** Finds a port that is free together with the two after it, or with `count` in all. */
export function freeTriple(count = 3): Promise<number> {
  return freePortRange(count);
}

// Ports for a quorum of three, or for one that grows.

import { freePorts } from "../../host/ports.ts";

/** Finds a port that is free together with the two after it, or with `count` in all. */
export async function freeTriple(count = 3): Promise<number> {
  for (;;) {
    const [first = 0, ...others] = await freePorts(count);
    if (others.at(-1) === first + count - 1) return first;
  }
}

/** A controller has a bounded number of peer calls in flight. */

import { type Invariant, InvariantBroken, type ReplicaView } from "../../world/observation.ts";

/**
 * To each of four peers: Vote, BeginQuorumEpoch, EndQuorumEpoch, ConfirmLeader, a comparison of
 * clocks, and a report or a digest, twice each.
 */
const MAX_CALLS = 48;

export class BoundedPeerCalls implements Invariant {
  readonly name = "bounded-peer-calls";

  onReplica({ id, openCalls }: ReplicaView): void {
    if (openCalls <= MAX_CALLS) return;
    throw new InvariantBroken(this.name, `${id} has ${openCalls} peer calls in flight`);
  }
}

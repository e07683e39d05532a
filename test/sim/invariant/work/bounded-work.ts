/**
 * The work of an event is bounded, however large the cluster is: a long task continues in later
 * events. Otherwise the followers replace a leader that is busy for too long, and the next one has
 * to do the same work.
 */

import { WorkCost } from "../../../../src/base/work-budget.ts";
import { type Invariant, InvariantBroken, type ReplicaView } from "../../world/observation.ts";

/**
 * The cleaner, the snapshot generator and a task each take a last step, and some requests are
 * handled at once.
 */
const MAX_EXCESS = 3 * WorkCost.WINDOW + 100;

export class BoundedWork implements Invariant {
  readonly name = "bounded-work";

  onReplica({ id, work, workBudget }: ReplicaView): void {
    if (work <= workBudget + MAX_EXCESS) return;
    const fact = `an event of ${id} accesses its storage ${Math.ceil(work)} times with a budget of ${workBudget}`;
    throw new InvariantBroken(this.name, fact);
  }
}

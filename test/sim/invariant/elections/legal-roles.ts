/**
 * Epoch, vote and leader fit the role, and a leader that has left its epoch does not lead it again
 * (KAFKA-10661).
 */

import { type Invariant, InvariantBroken, type ReplicaView } from "../../world/observation.ts";

export class LegalRoles implements Invariant {
  readonly name = "legal-roles";
  readonly #before = new Map<number, { instance: number; role: string; epoch: number }>();

  onReplica(view: ReplicaView): void {
    const problem = problemWith(view);
    if (problem !== null)
      this.#fail(`${view.id} is ${view.role} in epoch ${view.epoch} and ${problem}`);
    const { id, instance, role, epoch } = view;
    const before = this.#before.get(id);
    if (before?.instance === instance && before.epoch === epoch && before.role !== role) {
      if (!isLegalMove(before.role, role))
        this.#fail(`${id} goes from ${before.role} to ${role} in epoch ${epoch}`);
    }
    if (before?.instance !== instance || before.role !== role || before.epoch !== epoch) {
      this.#before.set(id, { instance, role, epoch });
    }
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}

function problemWith(view: ReplicaView): string | null {
  const { id, role, leaderId, votedId, voters, hasLostDisk } = view;
  switch (role) {
    case "leader":
      if (hasLostDisk) return "has lost its disk";
      if (!voters.includes(id)) return "has no vote";
      return leaderId === id ? null : `calls ${leaderId} the leader`;
    case "candidate":
      if (!voters.includes(id)) return "has no vote";
      if (leaderId !== -1) return `knows leader ${leaderId}`;
      return votedId === id ? null : `has voted for ${votedId}`;
    case "prospective":
      return voters.includes(id) ? null : "has no vote";
    case "follower":
      return leaderId >= 0 && leaderId !== id ? null : `follows ${leaderId}`;
    default:
      return null;
  }
}

/**
 * Whether the second role may follow the first within one instance and epoch, possibly through
 * roles that were not visible.
 */
function isLegalMove(from: string, to: string): boolean {
  // A candidate increments the epoch, so within an epoch no voter becomes a candidate after another
  // role.
  if (from === "resigned" || to === "candidate") return false;
  if (from === "leader") return to === "resigned";
  return from === "candidate" || (to !== "leader" && to !== "resigned");
}

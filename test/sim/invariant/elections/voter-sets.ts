/**
 * A controller uses the last voter set of its log. A leader changes one voter at a time, and only
 * after it has committed the previous set and a record of its own epoch (KIP-853; Ongaro's thesis,
 * 4.1, with its correction of 2015).
 */

import { nameOf } from "../../voters/voter-sets.ts";
import {
  type Invariant,
  InvariantBroken,
  type LoggedVoters,
  type ReplicaView,
} from "../../world/observation.ts";

export class VoterSets implements Invariant {
  readonly name = "voter-sets";

  onReplica(view: ReplicaView): void {
    const { id, role, voters, voterSets, highWatermark, epochStartOffset } = view;
    const last = voterSets.at(-1);
    if (last === undefined || last.offset < 0) return;
    const logged = last.voters.map((voter) => voter.id).join();
    if (logged !== voters.join())
      this.#fail(`${id} uses the voters ${voters}, its log has ${logged}`);
    if (role !== "leader") return;
    for (const [i, set] of voterSets.entries()) {
      const previous = voterSets[i - 1];
      if (previous === undefined || set.offset <= epochStartOffset) continue;
      const changes = `${id} changes the voters at offset ${set.offset}`;
      if (differenceOf(previous, set) > 1) this.#fail(`${changes} by more than one`);
      if (highWatermark <= epochStartOffset)
        this.#fail(`${changes} before it has committed in its epoch`);
      if (highWatermark <= previous.offset)
        this.#fail(`${changes} before those at ${previous.offset} are committed`);
    }
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}

/** The number of replicas that are in only one of the sets. */
function differenceOf(a: LoggedVoters, b: LoggedVoters): number {
  const all = new Set([...a.voters, ...b.voters].map(nameOf));
  return 2 * all.size - a.voters.length - b.voters.length;
}

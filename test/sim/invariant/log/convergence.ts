/**
 * After all faults all controllers have the same log and state, and replaying the log gives that
 * state.
 */

import { type FinalWorld, type Invariant, InvariantBroken } from "../../world/observation.ts";

export class Convergence implements Invariant {
  readonly name = "convergence";

  onEnd({ replicas }: FinalWorld): void {
    const leader = replicas.find(({ role }) => role === "leader");
    if (leader === undefined) this.#fail("there is no leader");
    for (const {
      id,
      epoch,
      role,
      logEndOffset,
      highWatermark,
      logDigest,
      rowsDigest,
      replayedRowsDigest,
    } of replicas) {
      if (epoch !== leader.epoch)
        this.#fail(`${id} is in epoch ${epoch}, leader ${leader.id} in ${leader.epoch}`);
      if (role !== "leader" && role !== "follower") this.#fail(`${id} is ${role}`);
      if (logEndOffset !== leader.logEndOffset || logDigest !== leader.logDigest) {
        this.#fail(
          `the log of ${id} ends at ${logEndOffset} and differs from that of leader ${leader.id}`,
        );
      }
      if (highWatermark !== logEndOffset) {
        this.#fail(`${id} has committed ${highWatermark} of ${logEndOffset}`);
      }
      if (rowsDigest !== leader.rowsDigest) this.#fail(`${id} has another state than ${leader.id}`);
      if (rowsDigest !== replayedRowsDigest)
        this.#fail(`${id} has another state than a replay of its log`);
    }
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}

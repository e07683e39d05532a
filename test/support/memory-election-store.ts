/** The election state of a replica in memory, for the tests of src/raft. */

import type { ElectionState, ElectionStore } from "../../src/raft/storage/election-store.ts";

export class MemoryElectionStore implements ElectionStore {
  #state: ElectionState | null = null;

  load(): ElectionState | null {
    return this.#state;
  }

  leaderEpoch(): number {
    return this.#state?.leaderEpoch ?? 0;
  }

  save(state: ElectionState): void {
    this.#state = state;
  }
}

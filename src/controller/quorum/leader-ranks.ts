/**
 * Which voters should lead (docs/internals/leadership.md#the-preferred-leader). Each voter has a
 * rank, and a lower rank is better. The ranks come from quorate.preferred.leaders, or else from the
 * host, which derives them from the regions.
 */

import type { Uuid } from "../../base/uuid.ts";
import type { Voter } from "../../raft/membership/voter-set.ts";

/** The ranks that the host knows, by node ID. They include that of this controller. */
export type RegionRanks = ReadonlyMap<number, number>;

export class LeaderRanks {
  /** The rank of this controller; null if no voter is preferred. */
  readonly own: number | null;
  readonly #configured: (id: number) => number | undefined;
  /** Only an added voter knows its region, so it has to tell us its rank. */
  readonly #reported = new Map<number, { readonly directoryId: Uuid; readonly rank: number }>();

  constructor(ownId: number, listedIds: readonly number[] | null, regionRanks?: RegionRanks) {
    this.#configured = (id) => {
      if (listedIds === null) return regionRanks?.get(id);
      return listedIds.includes(id) ? listedIds.indexOf(id) : listedIds.length;
    };
    this.own = listedIds?.length === 0 ? null : (this.#configured(ownId) ?? null);
  }

  /** Undefined for an added voter that has not reported its rank. */
  of({ id, directoryId }: Voter): number | undefined {
    const reported = this.#reported.get(id);
    const isSameVoter = reported?.directoryId === directoryId;
    return this.#configured(id) ?? (isSameVoter ? reported.rank : undefined);
  }

  onReport({ id, directoryId }: Voter, rank: number): void {
    this.#reported.set(id, { directoryId, rank });
  }

  /** The voter with the best known rank, if that is better than this controller's. */
  betterVoter(voters: readonly Voter[]): Voter | undefined {
    const rankOf = (voter: Voter): number => this.of(voter) ?? Number.POSITIVE_INFINITY;
    const better = voters.filter((voter) => rankOf(voter) < (this.own ?? 0));
    return better.sort((a, b) => rankOf(a) - rankOf(b))[0];
  }
}

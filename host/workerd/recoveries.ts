// Tracks which controllers of a local quorum are intact, so that `StorageGuard` can tell whether a
// damaged controller could get its data back from the others.

/**
 * - `starting`: its process is starting, and it has not reported anything yet.
 * - `intact`: it has a role in the quorum, and no repair is in progress.
 * - `repairing`: it is fetching its log again, or its database is about to be replaced.
 * - `closed`: it takes no part in the quorum until it has heard from a leader.
 */
export type Condition = "starting" | "intact" | "repairing" | "closed";

/** What the storage guard knows about the voters. */
export interface VoterConditions {
  /** Records the condition of a controller in the guarded process. */
  set(controllerId: number, condition: Condition): void;
  /** Whether a majority is intact without this controller. */
  canSpare(controllerId: number): boolean;
}

/** For a host that runs all voters. */
export class Recoveries implements VoterConditions {
  readonly #voterIds: readonly number[];
  readonly #conditions = new Map<number, Condition>();
  readonly #onMajorityLost: ((controllerIds: readonly number[]) => void) | undefined;

  /**
   * `onMajorityLost` is called when so many controllers are closed that the others cannot elect a
   * leader.
   */
  constructor(
    voterIds: readonly number[],
    onMajorityLost: ((controllerIds: readonly number[]) => void) | undefined,
  ) {
    this.#voterIds = voterIds;
    this.#onMajorityLost = onMajorityLost;
  }

  set(controllerId: number, condition: Condition): void {
    if (this.#conditions.get(controllerId) === condition) return;
    this.#conditions.set(controllerId, condition);
    const closed = this.#idsWith("closed");
    if (condition === "closed" && 2 * closed.length >= this.#voterIds.length)
      this.#onMajorityLost?.(closed);
  }

  canSpare(controllerId: number): boolean {
    const others = this.#idsWith("intact").filter((id) => id !== controllerId);
    return 2 * others.length > this.#voterIds.length;
  }

  #idsWith(condition: Condition): number[] {
    return this.#voterIds.filter((id) => this.#conditions.get(id) === condition);
  }
}

/**
 * Tells an operator how to continue when no leader is left from which damaged controllers could
 * recover.
 */
export function lostMajorityMessage(data: string, controllerIds: readonly number[]): string {
  const cause = `The storage of ${controllerIds.map((id) => `controller ${id}`).join(" and ")} is lost or damaged, and no majority is left to recover from.`;
  return `${cause} The remaining files are kept. Continue from the best copy: quorate recover --data ${data}. See docs/operating/recovery.md.`;
}

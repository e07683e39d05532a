/**
 * Counts the votes of one election. The candidate asks in rounds, and each round repeats the
 * request to the voters that have not granted their vote.
 */

export class Ballot {
  readonly granted = new Set<number>();
  readonly refused = new Set<number>();
  readonly #pending = new Set<number>();
  nextRoundAtMs: number;
  /** Whether vote requests have been sent. */
  hasStarted = false;

  constructor(nextRoundAtMs: number) {
    this.nextRoundAtMs = nextRoundAtMs;
  }

  /**
   * Begins a round. Returns the voters of `ids` to send a request to: those without a granted vote
   * or a request in flight.
   */
  startRound(ids: readonly number[]): number[] {
    this.hasStarted = true;
    const asked = ids.filter((id) => !this.granted.has(id) && !this.#pending.has(id));
    for (const id of asked) {
      this.#pending.add(id);
      this.refused.delete(id);
    }
    return asked;
  }

  record(id: number, granted: boolean): void {
    this.#pending.delete(id);
    (granted ? this.granted : this.refused).add(id);
  }

  onFailure(id: number): void {
    this.#pending.delete(id);
  }

  /**
   * Discards the votes and postpones the election until `untilMs`, in favour of another candidate.
   */
  postponeUntil(untilMs: number): void {
    this.granted.clear();
    this.refused.clear();
    this.#pending.clear();
    this.hasStarted = false;
    this.nextRoundAtMs = untilMs;
  }
}

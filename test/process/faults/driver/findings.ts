/** The violations and measurements of a run. */

export class Findings {
  readonly violations: string[] = [];
  /**
   * Failures that a machine without enough CPU time can cause, such as an election without a fault.
   */
  readonly delays: string[] = [];
  readonly counts: Record<string, number> = {};
  readonly durationsMs: Record<string, number[]> = {};

  addViolations(violations: readonly string[]): void {
    for (const violation of violations) this.violations.push(violation);
  }

  count(name: string, amount = 1): void {
    this.counts[name] = (this.counts[name] ?? 0) + amount;
  }

  measure(name: string, durationMs: number): void {
    this.durationsMs[name] ??= [];
    this.durationsMs[name].push(durationMs);
  }
}

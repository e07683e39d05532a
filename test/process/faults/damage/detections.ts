/** Reads the output of the controllers, and attributes the damage that they report to a flip. */

import { parseEvent } from "../../../../host/output/log-event.ts";
import type { Findings } from "../driver/findings.ts";

const FAULTS = [
  "state-damaged",
  "state-diverged",
  "log-damaged",
  "storage-lost",
  "storage-copied",
  "committed-records-lost",
];

export class Detections {
  readonly #findings: Findings;
  #victimId: number | null = null;
  #reported: string[] = [];

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  /** The faults that the victim has reported since `begin`. */
  get reported(): readonly string[] {
    return this.#reported;
  }

  begin(victimId: number): void {
    this.#victimId = victimId;
    this.#reported = [];
  }

  end(): void {
    this.#victimId = null;
  }

  /**
   * Returns whether a flip explains the line: an error of SQLite can abort a controller before its
   * host ends it.
   */
  onLine(controllerId: number, line: string): boolean {
    const { event = "", reason } = parseEvent(line) ?? { reason: "" };
    const isVictim = controllerId === this.#victimId;
    if (!FAULTS.includes(event)) {
      return isVictim && event === "controller-aborted" && String(reason).includes("SQLITE_");
    }
    if (isVictim) this.#reported.push(event);
    else this.#findings.violations.push(`the intact controller ${controllerId} printed ${line}`);
    return false;
  }
}

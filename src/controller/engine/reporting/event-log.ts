/**
 * Log lines about the quorum and the cluster, for example a change of role, a fenced broker or a
 * refused connection.
 */

import { LogThrottle } from "../../../limits/log-throttle.ts";
import { EventLines, type LogFields } from "./event-lines.ts";

interface EventLine {
  /** The kind of event, for example "role-changed". */
  readonly event: string;
  readonly fields: LogFields;
}

/**
 * Tells the host that the quorum has changed. `ControllerNode.knownQuorum` returns the new state.
 */
export type QuorumChange =
  /** The voters in the log or their endpoints have changed. The change need not be committed. */
  | { kind: "voters-changed" }
  /** This controller has another role, epoch or leader. */
  | { kind: "role-changed" };

const MAX_PER_KIND = 100;
const NO_LINES: readonly EventLine[] = [];
const NO_CHANGES: readonly QuorumChange[] = [];

export class EventLog {
  readonly #lines = new Map<string, EventLines<LogFields>>();
  readonly #throttle = new LogThrottle();
  readonly #changes: QuorumChange[] = [];

  /** Adds a line, or only counts it if this batch of events has already logged many of its kind. */
  add(event: string, fields: LogFields): void {
    let lines = this.#lines.get(event);
    if (lines === undefined) {
      lines = new EventLines(MAX_PER_KIND, (line) => line);
      this.#lines.set(event, lines);
    }
    lines.add(fields);
  }

  /**
   * Adds a line about a refused connection. Any client can cause such lines, so they are throttled.
   */
  addRefusal(event: string, fields: LogFields & { readonly host: string }, nowMs: number): void {
    const admitted = this.#throttle.admitUnlessRepeated(fields.host, fields, nowMs);
    if (admitted !== null) this.add(event, admitted);
  }

  /** Adds a change for the host, and a line with the same name for the operator. */
  addChange(kind: QuorumChange["kind"], fields: LogFields): void {
    this.#changes.push({ kind });
    this.add(kind, fields);
  }

  /** Removes and returns the changes, oldest first. */
  takeChanges(): readonly QuorumChange[] {
    return this.#changes.length === 0 ? NO_CHANGES : this.#changes.splice(0);
  }

  /** Removes and returns the lines, grouped by kind. */
  take(): readonly EventLine[] {
    if (this.#lines.size === 0) return NO_LINES;
    const taken = [...this.#lines].flatMap(([event, lines]) =>
      lines.take().map((fields) => ({ event, fields })),
    );
    this.#lines.clear();
    return taken;
  }
}

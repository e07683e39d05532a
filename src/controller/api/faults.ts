/** The faults that a controller can report about itself. docs/operating/faults.md has the cause and the remedy of each. */

export const FAULT_NAMES = [
  /** The state failed its verification, and is rebuilt from the snapshot and the log. */
  "state-damaged",
  /** The log or a snapshot failed its verification, and is fetched from the leader again. */
  "log-damaged",
  /** The vote, the format document or whole transactions are lost. The controller rejoins with the help of the others. */
  "storage-lost",
  /** The leader's log lacks records that this controller knew to be committed. */
  "committed-records-lost",
  /** The digest of the state differs from that of the majority, also after a repair. */
  "state-diverged",
  /** This controller cannot apply a record of the leader. */
  "record-rejected",
  /** This controller has resigned because it could not commit its records. */
  "commit-stalled",
  /** The clock is far from those of the other voters. */
  "clock-skewed",
] as const;

export type FaultName = (typeof FAULT_NAMES)[number];

export interface Fault {
  readonly name: FaultName;
  /** What the controller has observed, for example the damaged row. */
  readonly detail: string;
  readonly sinceMs: number;
}

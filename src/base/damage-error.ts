/**
 * The only error that a store throws when stored data fails its verification. The host discards the
 * writes of the event and creates the controller again with this damage, which starts the repair
 * (docs/internals/damage.md).
 */

/**
 * The stores of a controller; "database" for a file that is unusable or has lost transactions;
 * "committed-records" for a log with committed records that the leader lacks; "copy" for a database
 * that is valid in itself, but outdated or in use twice.
 */
export type StoragePart =
  | "state"
  | "log"
  | "snapshot"
  | "election"
  | "format"
  | "database"
  | "copy"
  | "committed-records";

export interface Damage {
  readonly part: StoragePart;
  /** What is wrong and where. Contains no stored values, which may be secrets. */
  readonly detail: string;
  /** For "committed-records": the offsets that the leader lacks. */
  readonly lostOffsets?: LostOffsets | undefined;
}

export interface LostOffsets {
  /** -1 if the leader has not revealed where its log differs. */
  readonly firstOffset: number;
  readonly endOffset: number;
}

export class DamageError extends Error implements Damage {
  override readonly name = "DamageError";
  readonly part: StoragePart;
  readonly detail: string;
  readonly lostOffsets: LostOffsets | undefined;

  constructor(part: StoragePart, detail: string, lostOffsets?: LostOffsets) {
    super(`Damaged ${part}: ${detail}`);
    this.part = part;
    this.detail = detail;
    this.lostOffsets = lostOffsets;
  }
}

/**
 * The only error that a store throws when stored data fails its verification. The host discards the
 * writes of the event and creates the controller again with this damage, which starts the repair
 * (docs/internals/damage.md).
 */

/**
 * What is damaged. Most values name one of the controller's stores. The others are:
 * - "database": the file is unusable, or has lost transactions.
 * - "copy": the database is valid, but is out of date or in use twice.
 * - "committed-records": this log has committed records that the leader lacks.
 */
export type StoragePart =
  "state" | "log" | "snapshot" | "election" | "format" | "database" | "copy" | "committed-records";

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

/**
 * Runs `read`, and returns a DamageError instead of throwing it. Nothing is rolled back, so `read`
 * must leave the stores consistent at every step, as opening them does.
 */
export function verified<T>(read: () => T): T | DamageError {
  try {
    return read();
  } catch (error) {
    if (error instanceof DamageError) return error;
    throw error;
  }
}

/**
 * Limits the work of one event, so that a controller always answers its peers in time. Work is
 * counted instead of measured: the platform's clock stands still while code runs, and the core must
 * be deterministic. One unit is about 8 microseconds. The stores count their reads and writes, and
 * `ApplyingLog` counts records.
 */

import { WORK } from "../limits/limits.ts";

/**
 * About 15 ms of work, so that an event takes less than 50 ms even with a garbage collection or
 * code that is not yet optimized.
 */
export const DEFAULT_UNITS: number = WORK.eventUnits;

/** What each kind of work costs, in units. */
export const WorkCost = {
  /** Reading one row, or looking for a row that does not exist. */
  READ_ROW: 1.6,
  /** Reading one row from the write-behind buffer. */
  READ_BUFFERED_ROW: 0.2,
  /** Stepping over one deleted row in a scan. */
  DELETED_ROW: 0.5,
  /** Starting a scan, which may run several statements. */
  SCAN: 4,
  /** Decoding one kilobyte of rows that were read. */
  ROW_KILOBYTE: 4,
  /** Copying one kilobyte of a list of pages, which a change does not decode. */
  LIST_KILOBYTE: 0.5,
  /** Changing one row in the write-behind buffer. */
  WRITE_ROW: 0.2,
  /** Writing one buffered row to the table, and the link to it. */
  FLUSH_ROW: 1.2,
  /** Scanning one window of the table, whose rows may all be deleted. */
  WINDOW: 300,
  /** The computation of one step of a task. */
  STEP: 1,
  /** Inspecting one partition of a page that was read. */
  PARTITION: 0.4,
  /** Encoding, appending or applying one record. */
  RECORD: 0.7,
  /** Reading or appending one kilobyte of the log. */
  LOG_KILOBYTE: 1,
  /** Finding a batch in the stored log, which loads its whole row. */
  LOG_SEEK: 20,
  /** Decoding one kilobyte of a request. */
  REQUEST_KILOBYTE: 3,
  /** Decoding one part of a large request of a broker, and collecting its response. */
  REQUEST_PART: 100,
  /** Describing one voter or observer. */
  REPLICA: 0.5,
  /** Receiving and answering a request that its client has sent before the previous response. */
  PIPELINED_REQUEST: 4,
  /** A pipelined request that is handled as it arrives, such as a fetch, including its own work. */
  PIPELINED_FETCH: 60,
  /** Encoding the error for one item of a refused request. */
  REFUSED_ITEM: 0.1,
} as const;

export class WorkBudget {
  readonly units: number;
  #spent = 0;
  #limit: number;
  #hasTakenHalf = false;

  constructor(units: number = DEFAULT_UNITS) {
    this.units = units;
    this.#limit = units;
  }

  /** Starts the next event. */
  reset(): void {
    this.#spent = 0;
    this.#limit = this.units;
    this.#hasTakenHalf = false;
  }

  /**
   * Whether a step that takes up to half the budget may start now. The first one of an event always
   * may, so that a flood of requests cannot starve such steps. A further one has to fit. If it
   * does not, the budget counts as spent, so that the work that depends on it waits too.
   */
  admitHalf(): boolean {
    const isAdmitted = !this.#hasTakenHalf || this.#spent <= this.units / 2;
    this.#hasTakenHalf = true;
    if (!isAdmitted) this.#limit = Math.min(this.#limit, this.#spent);
    return isAdmitted;
  }

  /** Leaves at least half of the budget for the rest of the event, whatever it has spent so far. */
  reserveHalf(): void {
    this.#limit = Math.max(this.#limit, this.#spent + this.units / 2);
  }

  spend(units: number): void {
    this.#spent += units;
  }

  /** Units that the current event has spent; can exceed the budget by one step. */
  get spent(): number {
    return this.#spent;
  }

  /** True when long tasks have to continue in a later event. */
  get isSpent(): boolean {
    return this.isSpentAfter(0);
  }

  /**
   * Whether the budget will be spent after `units` more, for work that this event must still do.
   */
  isSpentAfter(units: number): boolean {
    return this.#spent + units >= this.#limit;
  }
}

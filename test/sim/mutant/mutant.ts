/**
 * A planted bug: a small wrong change of the code that the simulator must detect (mutation
 * testing). Each rule of an invariant has one.
 */

import type { Plan } from "../plan.ts";
import type { Patch } from "../tool/build.ts";

export interface Mutant {
  readonly name: string;
  /** The wrong behavior. */
  readonly description: string;
  readonly patches: readonly Patch[];
  /**
   * The invariant that must detect the bug: seeds in which another invariant breaks first do not
   * count. Such a bug runs `WITHOUT_ASSERTIONS`.
   */
  readonly detectedBy?: string;
  /**
   * A seed whose plan favours the bug, for bugs that few seeds detect. The search starts with
   * variations of that plan.
   */
  readonly knownSeed?: number;
  /** Changes each plan so that it favours the bug. */
  readonly favour?: (plan: Plan) => Plan;
  /** The simulation of the HTTP path must detect it, with its ordinary seeds. */
  readonly isHttp?: boolean;
  /** Only requests of administrators can show it. */
  readonly needsAdministrators?: boolean;
  /** Only requests with idempotency keys can show it. */
  readonly needsIdempotencyKeys?: boolean;
  /** Only the write-behind store and the log tail can show it. */
  readonly needsWriteBehind?: boolean;
  /** Only a small work budget can show it. */
  readonly needsWorkLimits?: boolean;
  /** Only snapshots, cleaning or a rebuild can show it. */
  readonly needsSnapshots?: boolean;
  /** Only damaged storage or a stepped clock can show it. */
  readonly needsDamage?: boolean;
}

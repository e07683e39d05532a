/**
 * Limits the size of a broker's or controller's registration. Kafka has no such limit. We store a
 * registration in one row, and rewrite that row on every change, such as a fencing.
 */

import type { MetadataView } from "../model/metadata-view.ts";
import { exceedsSize } from "../model/text-size.ts";

/**
 * Enough for 100 listeners with long host names. Log directories have a limit of their own,
 * `MAX_LOG_DIRS`.
 */
const MAX_REGISTRATION_BYTES = 32 * 1024;
const LOG_DIRS_PER_UNIT = 128;

export const REGISTRATION_TOO_LARGE = `The listeners and features of a registration can have at most ${MAX_REGISTRATION_BYTES} bytes.`;

interface Registration {
  readonly listeners: readonly object[];
  readonly features: readonly object[];
  readonly rack?: string | null;
}

/** Whether the listeners, the features and the rack together exceed the limit. */
export function isRegistrationTooLarge({ listeners, features, rack }: Registration): boolean {
  return exceedsSize([listeners, features, rack], MAX_REGISTRATION_BYTES);
}

/**
 * The work of comparing the log directories of a registration with those of all brokers, in units
 * of the work budget.
 */
export function comparisonUnits(view: MetadataView): number {
  const count = view.brokers().reduce((sum, { logDirs }) => sum + logDirs.length, 0);
  return Math.floor(count / LOG_DIRS_PER_UNIT);
}

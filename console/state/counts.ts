/**
 * Loads the cluster's counts in two steps. For an old offset, or just after it starts, a controller
 * has to read every topic to count topics and partitions. Screens therefore show the quick, partial
 * counts first, and the exact totals when they arrive.
 */

import { sleep } from "../../client/http/backoff.ts";
import type { KafkaClusterCounts } from "../../client/quorate-client.ts";
import { whenActive } from "./activity.ts";
import type { Read } from "./query.ts";
import { api } from "./session.ts";

/**
 * Delays the full count so that the screen's other reads go first. If the user moves to another
 * offset meanwhile, the count is never requested.
 */
const FULL_COUNT_DELAY_MS = 700;

/**
 * Loads the counts that are cheap to get. The totals are lower bounds if `is_partial` is set, and
 * the min ISR counts are null if many ISRs are incomplete.
 */
export async function quickCounts(read: Read): Promise<KafkaClusterCounts> {
  return (await api().cluster.counts({ ...read, allowPartial: true })).value;
}

/**
 * Returns `value` with exact totals. If they need a full count, it passes `value` to `show` first.
 */
export async function withTotals<T extends { readonly counts: KafkaClusterCounts }>(
  value: T,
  read: Read,
  show: (value: T) => void,
): Promise<T> {
  if (!value.counts.is_partial && value.counts.at_min_isr_partitions !== null) return value;
  show(value);
  await sleep(FULL_COUNT_DELAY_MS, read.signal);
  await whenActive(read.signal);
  return { ...value, counts: (await api().cluster.counts(read)).value };
}

/**
 * The counts of the cluster. For an old offset, or after its start, a controller has to read all
 * topics for the totals of topics and partitions. No screen waits for that.
 */

import { sleep } from "../../client/http/backoff.ts";
import type { KafkaClusterCounts } from "../../client/quorate-client.ts";
import { whenActive } from "./activity.ts";
import type { Read } from "./query.ts";
import { api } from "./session.ts";

/**
 * The other reads of the screen go first. A change of the offset within this time cancels the full
 * count before it starts.
 */
const FULL_COUNT_DELAY_MS = 700;

/**
 * The totals are lower bounds if `is_partial` is set. The counts by min ISR are null if many ISRs
 * are incomplete.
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

// Measures the progress of reassignments by sampling replica sizes on the brokers. Two samples show
// whether a copy is catching up, or whether new messages alone use up the throttle.

import type { KafkaOperation, KafkaPartition, QuorateClient } from "../../client/quorate-client.ts";
import { sizeText } from "../../client/sentences/operations.ts";
import { counted } from "../../client/sentences/words.ts";
import { listed } from "../../src/base/name-list.ts";
import type { SizeOptions } from "./cluster-sizes.ts";
import { describeLogDirs } from "./describe-log-dirs.ts";
import {
  type LogDirs,
  type NamedPartition,
  partitionName,
  replicaBytes,
  sumOf,
} from "./log-dirs.ts";

type Reassignment = NamedPartition & Pick<KafkaPartition, "leader_id" | "isr" | "adding_replicas">;

interface Throttled extends Pick<KafkaOperation, "rate_bytes_per_second"> {
  readonly moves: readonly Pick<KafkaOperation["moves"][number], keyof NamedPartition>[];
}

export interface Sample {
  readonly timeMs: number;
  readonly partitions: readonly Reassignment[];
  readonly logDirs: LogDirs;
  readonly gaps: readonly string[];
}

export interface Copy extends Reassignment {
  readonly remainingBytes: number;
  /**
   * The change in `remainingBytes` per second, which is negative while the copy catches up. Null if
   * there is no earlier measurement.
   */
  readonly trendBytes: number | null;
  /** How many bytes per second producers add to the leader's log. */
  readonly writtenBytes: number;
}

export async function takeSample(client: QuorateClient, options: SizeOptions): Promise<Sample> {
  const partitions = await client.partitions.listByState("reassigning").all();
  const ids = new Set(partitions.flatMap((one) => [one.leader_id, ...one.adding_replicas]));
  const brokers = await client.brokers.list().all();
  const timeMs = performance.now();
  return { timeMs, partitions, ...(await describeLogDirs(brokers, options, ids)) };
}

/**
 * Compares two samples. A partition is left out unless its leader and new brokers have reported.
 */
export function copiesBetween(earlier: Sample | null, now: Sample): Copy[] {
  return now.partitions.flatMap((partition) => {
    const bytes = bytesOf(partition, now);
    if (bytes === null) return [];
    const before = earlier && bytesOf(partition, earlier);
    const perSecond = (change: number) => (1000 * change) / (now.timeMs - (earlier?.timeMs ?? 0));
    return {
      ...partition,
      remainingBytes: bytes.remaining,
      trendBytes: before && Math.round(perSecond(bytes.remaining - before.remaining)),
      // Retention and compaction can shrink the log of the leader.
      writtenBytes: Math.max(perSecond(bytes.leader - (before ?? bytes).leader), 0),
    };
  });
}

function bytesOf(partition: Reassignment, { logDirs }: Sample) {
  const name = partitionName(partition);
  const leader = replicaBytes(logDirs, partition.leader_id, name);
  if (leader === undefined || partition.adding_replicas.length === 0) return null;
  if (!partition.adding_replicas.every((id) => logDirs.has(id))) return null;
  const lags = partition.adding_replicas.map(
    (id) => leader - (replicaBytes(logDirs, id, name) ?? 0),
  );
  return { leader, remaining: sumOf(lags.map((lag) => Math.max(lag, 0))) };
}

/** Formats a trend, such as "shrinking by 2 MiB/s". */
export function trendText(bytesPerSecond: number): string {
  if (bytesPerSecond === 0) return "unchanged";
  return `${bytesPerSecond < 0 ? "shrinking" : "growing"} by ${sizeText(Math.abs(bytesPerSecond))}/s`;
}

/** The sum of the copies, and advice if the rate of the operation is too low for some. */
export function copyLines(copies: readonly Copy[], operation: Throttled): string[] {
  if (copies.length === 0) return [];
  const remaining = sizeText(sumOf(copies.map(({ remainingBytes }) => remainingBytes)));
  const trends = copies.flatMap(({ trendBytes }) => trendBytes ?? []);
  const trend = trends.length === 0 ? "" : `, ${trendText(sumOf(trends))}`;
  const total = `Remaining  ${remaining} of ${counted(copies.length, "copy", "copies")} in progress${trend}`;
  const needed = neededRate(copies, operation);
  if (needed === null) return [total];
  const names = listed(needed.copies.map((copy) => `${copy.topic_name}/${copy.partition_id}`));
  // Advise twice the needed rate. Just above that rate, almost nothing would be left for the copy.
  const advised = Math.ceil((2 * needed.rate) / 2 ** 20);
  return [
    total,
    `Falling behind ${names}: new messages alone need a rate of ${sizeText(needed.rate)}/s. Run \`quorate reassignment rate ${advised}MiB\`.`,
  ];
}

/**
 * The copies that cannot catch up at the rate of the operation, and the bytes per second that new
 * messages take; null if there are none. The throttle of a leader also counts what it sends to the
 * followers that are in sync (KIP-73).
 */
export function neededRate(
  copies: readonly Copy[],
  { moves, rate_bytes_per_second: rate }: Throttled,
): { readonly copies: readonly Copy[]; readonly rate: number } | null {
  const throttled = copies.filter(({ topic_name, partition_id }) =>
    moves.some((move) => move.topic_name === topic_name && move.partition_id === partition_id),
  );
  const followers = ({ isr, adding_replicas }: Copy) =>
    new Set([...isr, ...adding_replicas]).size - 1;
  const sentBy = (id: number) =>
    sumOf(throttled.map((one) => (one.leader_id === id ? one.writtenBytes * followers(one) : 0)));
  const receivedBy = (id: number) =>
    sumOf(throttled.map((one) => (one.adding_replicas.includes(id) ? one.writtenBytes : 0)));
  const needOf = (copy: Copy) =>
    Math.max(sentBy(copy.leader_id), ...copy.adding_replicas.map(receivedBy));
  const behind = throttled.filter((copy) => rate > 0 && needOf(copy) >= rate);
  if (behind.length === 0) return null;
  return { copies: behind, rate: Math.round(Math.max(...behind.map(needOf))) };
}

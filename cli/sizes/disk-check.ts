// Checks a plan against the disks of the brokers, and describes the result.

import { rateText, sizeText } from "../../client/sentences/operations.ts";
import { brokerList, duration } from "../../client/sentences/words.ts";
import { tableLines } from "../../host/output/table.ts";
import { listed } from "../../src/base/name-list.ts";
import type { ClusterSizes } from "./cluster-sizes.ts";
import { type Copies, type Move, predictCopies, sumArrivals } from "./copies.ts";
import { diskUse } from "./disk-use.ts";
import { type LogDir, replicaBytes, sumOf } from "./log-dirs.ts";

export interface DiskLimits {
  readonly maxDiskPercent: number;
  /** Bytes per second; 0 for no throttle. */
  readonly rate: number;
}

/**
 * Part of the `--json` output. A broker's percentages describe the log directory that `diskUse`
 * picks, and are null if a volume size is unknown.
 */
export interface DiskCheck {
  readonly copied_bytes: number;
  /** Null without a throttle. */
  readonly min_duration_ms: number | null;
  readonly brokers: readonly ReturnType<typeof brokerUse>[];
  /** The brokers that receive data and would exceed the limit at their peak. */
  readonly full_broker_ids: readonly number[];
  /** Sentences about what could not be checked. */
  readonly unchecked: readonly string[];
}

export function checkDisks(
  sizes: ClusterSizes,
  moves: readonly Move[],
  { maxDiskPercent, rate }: DiskLimits,
): DiskCheck {
  const copies = predictCopies(sizes.logDirs, moves, { backlog: sizes.backlog });
  const brokers = [...sizes.logDirs]
    .sort(([a], [b]) => a - b)
    .map(([id, directories]) => brokerUse(id, directories, sizes, copies));
  const received = [...copies.arrivals.values()].map(({ bytes }) => bytes);
  const busiest = Math.max(0, ...received, ...copies.sentBytes.values());
  return {
    copied_bytes: copies.bytes,
    min_duration_ms: rate === 0 ? null : Math.round((1000 * busiest) / rate),
    brokers,
    full_broker_ids: brokers
      .filter(({ broker_id }) => copies.arrivals.has(broker_id))
      .filter(({ disk_percent_peak }) => (disk_percent_peak ?? 0) > maxDiskPercent)
      .map(({ broker_id }) => broker_id),
    unchecked:
      sizes.logDirs.size === 0 && sizes.gaps.length > 0
        ? sizes.gaps
        : gapsOf(sizes, copies, brokers),
  };
}

/** Converts a fraction to percent. It rounds up, so that even a slight excess breaks the limit. */
export function percentOf(part: number): number {
  return Math.ceil(100 * part - 1e-9);
}

function brokerUse(
  id: number,
  directories: readonly LogDir[],
  { logDirs, backlog }: ClusterSizes,
  copies: Copies,
) {
  const arrivals = sumArrivals(copies.arrivals.get(id), backlog.arrivals.get(id));
  const departures = [copies, backlog].flatMap((one) => [...(one.departures.get(id) ?? [])]);
  const use = diskUse(directories, arrivals, departures);
  const bytes = sumOf(directories.map(({ replicas }) => sumOf(replicas.values())));
  const freed = sumOf(departures.map((name) => replicaBytes(logDirs, id, name) ?? 0));
  return {
    broker_id: id,
    bytes_before: bytes,
    bytes_after: bytes + arrivals.bytes - freed,
    disk_percent_before: use && percentOf(use.before),
    disk_percent_peak: use && percentOf(use.peak),
    disk_percent_after: use && percentOf(use.after),
  };
}

function gapsOf({ gaps }: ClusterSizes, copies: Copies, brokers: DiskCheck["brokers"]): string[] {
  const peaks = new Map(brokers.map((one) => [one.broker_id, one.disk_percent_peak]));
  const receivers = [...copies.arrivals.keys()].sort((a, b) => a - b);
  const silent = receivers.filter((id) => !peaks.has(id));
  const unbounded = receivers.filter((id) => peaks.get(id) === null);
  const names = copies.unknown.map((move) => `${move.topic_name}/${move.partition_id}`);
  return [
    ...gaps,
    names.length > 0 && `No broker has reported the size of ${listed(names)}.`,
    silent.length > 0 && `The plan copies to ${brokerList(silent)}, whose disk usage is unknown.`,
    unbounded.length > 0 &&
      `The size of the disks of ${brokerList(unbounded)} is unknown. Set it with --disk-size.`,
  ].filter((gap) => gap !== false);
}

/** The table of disk use. Empty if no broker has reported its sizes. */
export function diskLines(check: DiskCheck, { rate }: DiskLimits): string[] {
  const { brokers, min_duration_ms: durationMs } = check;
  if (brokers.length === 0) return [];
  const rows = brokers.map((broker) => [
    broker.broker_id,
    [...new Set([broker.bytes_before, broker.bytes_after].map(sizeText))].join(" -> "),
    ...[broker.disk_percent_before, broker.disk_percent_peak, broker.disk_percent_after].map(
      (percent) => (percent === null ? "-" : `${percent}%`),
    ),
  ]);
  return [
    "",
    ...tableLines(["BROKER", "DATA", "DISK BEFORE", "PEAK", "AFTER"], rows),
    "",
    `Bytes to copy         ${sizeText(check.copied_bytes)}`,
    ...(durationMs === null
      ? []
      : [`Duration              at least ${duration(durationMs)} at ${rateText(rate)}`]),
  ];
}

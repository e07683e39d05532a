// Holds the sizes of the brokers' log directories and replicas, and parses them from the output of
// kafka-log-dirs.sh. `describe-log-dirs.ts` gets the same data directly from the brokers.

import * as v from "valibot";
import { readTextFile } from "../../host/storage/text-files.ts";
import { usageError } from "../command/exit-status.ts";

/** A log directory that is online. */
export interface LogDir {
  /** The size of the directory's volume, or null if it was not reported. */
  readonly totalBytes: number | null;
  /**
   * The volume's size minus its usable space. If these are unknown, the total size of the replicas.
   */
  readonly usedBytes: number;
  readonly isCordoned: boolean;
  /** The bytes of each replica, by `partitionName`. */
  readonly replicas: ReadonlyMap<string, number>;
}

/** By broker id. A broker that has not reported is absent. */
export type LogDirs = ReadonlyMap<number, readonly LogDir[]>;

export interface NamedPartition {
  readonly topic_name: string;
  readonly partition_id: number;
}

const bytes = v.pipe(v.number(), v.minValue(0));
const REPLICA = v.object({ partition: v.string(), size: bytes, isFuture: v.optional(v.boolean()) });
const DIRECTORY = v.object({
  error: v.nullish(v.string(), null),
  partitions: v.array(REPLICA),
  totalBytes: v.optional(bytes),
  usableBytes: v.optional(bytes),
});
const FILE = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ brokers: v.array(v.object({ broker: v.number(), logDirs: v.array(DIRECTORY) })) }),
);

/** The name of a replica's folder, which kafka-log-dirs.sh prints. */
export function partitionName({ topic_name, partition_id }: NamedPartition): string {
  return `${topic_name}-${partition_id}`;
}

/** Undefined if the broker has not reported the replica. */
export function replicaBytes(logDirs: LogDirs, brokerId: number, name: string): number | undefined {
  return logDirs
    .get(brokerId)
    ?.find(({ replicas }) => replicas.has(name))
    ?.replicas.get(name);
}

/** The largest replica on these brokers; undefined if none has reported one. */
export function partitionBytes(
  logDirs: LogDirs,
  brokerIds: readonly number[],
  name: string,
): number | undefined {
  const sizes = brokerIds.flatMap((id) => replicaBytes(logDirs, id, name) ?? []);
  return sizes.length === 0 ? undefined : Math.max(...sizes);
}

/**
 * Builds a `LogDir`. `replicas` omits "future" replicas, which are moving between a broker's disks.
 */
export function logDirOf(
  { partitions, totalBytes = -1, usableBytes = -1 }: Omit<v.InferOutput<typeof DIRECTORY>, "error">,
  isCordoned = false,
): LogDir {
  const current = partitions.filter(({ isFuture }) => isFuture !== true);
  const hasVolume = totalBytes > 0 && usableBytes >= 0;
  return {
    totalBytes: hasVolume ? totalBytes : null,
    usedBytes: hasVolume ? totalBytes - usableBytes : sumOf(partitions.map(({ size }) => size)),
    isCordoned,
    replicas: new Map(current.map(({ partition, size }) => [partition, size])),
  };
}

/**
 * Reads the output of `kafka-log-dirs.sh --describe`, with or without lines of text around its
 * JSON. Throws if it is unreadable or invalid.
 */
export function readSizeFile(path: string): LogDirs {
  const invalid = (problem: string): Error =>
    usageError(
      `Cannot read ${path}. ${problem}. Expected the output of kafka-log-dirs.sh --describe.`,
    );
  const text = readTextFile(path);
  const start = text.search(/^[ \t]*\{/m);
  if (start < 0) throw invalid("It has no JSON");
  const parsed = v.safeParse(FILE, text.slice(start, text.lastIndexOf("}") + 1));
  if (!parsed.success) {
    const field = v.getDotPath(parsed.issues[0]);
    throw invalid(
      field === null
        ? "Its JSON is incomplete or invalid"
        : `The field ${field} is missing or invalid`,
    );
  }
  return new Map(
    parsed.output.brokers.map(({ broker, logDirs }) => [
      broker,
      logDirs.filter(({ error }) => error === null).map((one) => logDirOf(one)),
    ]),
  );
}

export function sumOf(numbers: Iterable<number>): number {
  let sum = 0;
  for (const number of numbers) sum += number;
  return sum;
}

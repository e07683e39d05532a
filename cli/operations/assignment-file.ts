// The JSON file of Apache Kafka's kafka-reassign-partitions.sh.

import { existsSync, statSync, writeFileSync } from "node:fs";
import * as v from "valibot";
import type { StartOperationRequest } from "../../client/quorate-client.ts";
import { readTextFile } from "../../host/storage/text-files.ts";
import { usageError } from "../command/exit-status.ts";

export type Assignment = NonNullable<StartOperationRequest["assignments"]>[number];

const EXAMPLE = '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[11,12]}]}';

const FILE = v.object({
  version: v.optional(v.literal(1)),
  partitions: v.array(
    v.object({
      topic: v.string(),
      partition: v.number(),
      replicas: v.array(v.number()),
      log_dirs: v.optional(v.array(v.string()), []),
    }),
  ),
});

export interface AssignmentFile {
  readonly assignments: Assignment[];
  /** The number of partitions for which the file names a log directory. */
  readonly withLogDirsCount: number;
}

/** Throws a usage error for an invalid file. */
export function readAssignmentFile(path: string): AssignmentFile {
  if (!existsSync(path))
    throw usageError(
      `${path} does not exist. \`quorate reassignment export\` prints a file to begin with.`,
    );
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), FILE), readTextFile(path));
  if (!parsed.success) {
    const [issue] = parsed.issues;
    const field = v.getDotPath(issue);
    const problem = field === null ? issue.message : `The field ${field} is missing or invalid`;
    throw usageError(`Cannot read ${path}. ${problem}. Expected a file such as ${EXAMPLE}`);
  }
  // Check for duplicates here. A large file takes several requests, which the controller checks
  // separately.
  const names = new Set<string>();
  const { partitions } = parsed.output;
  const assignments = partitions.map(({ topic, partition, replicas }) => {
    if (names.has(`${topic}/${partition}`))
      throw usageError(`${path} lists ${topic}/${partition} twice.`);
    names.add(`${topic}/${partition}`);
    return { topic_name: topic, partition_id: partition, replicas };
  });
  const withLogDirs = partitions.filter(({ log_dirs }) => log_dirs.some((one) => one !== "any"));
  return { assignments, withLogDirsCount: withLogDirs.length };
}

/** Throws instead of replacing a file of another kind, such as a backup or a token. */
export function writeAssignmentFile(path: string, assignments: readonly Assignment[]): void {
  const stats = statSync(path, { throwIfNoEntry: false });
  try {
    if (stats?.isFile() && stats.size > 0) readAssignmentFile(path);
  } catch {
    throw usageError(
      `${path} exists, and is not a plan. Choose another name. Nothing was changed.`,
    );
  }
  writeFileSync(path, `${assignmentFile(assignments).lines.join("\n")}\n`);
}

/** The content of a file, as an object and with one line for each partition. */
export function assignmentFile(assignments: readonly Assignment[]): {
  value: object;
  lines: string[];
} {
  const partitions = assignments.map(
    ({ topic_name: topic, partition_id: partition, replicas }) => ({ topic, partition, replicas }),
  );
  const rows = partitions.map(
    (one, index) => `  ${JSON.stringify(one)}${index < partitions.length - 1 ? "," : ""}`,
  );
  return {
    value: { version: 1, partitions },
    lines: ['{"version":1,"partitions":[', ...rows, "]}"],
  };
}

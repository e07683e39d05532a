// The JSON file of Apache Kafka's kafka-reassign-partitions.sh.

import { existsSync } from "node:fs";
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

/** Throws a usage error for an invalid file, and for one that names a log directory. */
export function readAssignmentFile(path: string): Assignment[] {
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
  return parsed.output.partitions.map(({ topic, partition, replicas, log_dirs }) => {
    if (names.has(`${topic}/${partition}`))
      throw usageError(`${path} lists ${topic}/${partition} twice.`);
    names.add(`${topic}/${partition}`);
    if (log_dirs.every((directory) => directory === "any"))
      return { topic_name: topic, partition_id: partition, replicas };
    throw usageError(
      `${path} names a log directory for ${topic}/${partition}, which a controller cannot choose. Remove log_dirs, or use kafka-reassign-partitions.sh.`,
    );
  });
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

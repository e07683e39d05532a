/** Records what Kafka's PartitionChangeBuilder writes for 3,000 random partitions and changes. */

import type { Release } from "../../harness/kafka/releases.ts";
import { kafkaFixture } from "../../support/kafka-fixtures.ts";
import { runProgram } from "./run-program.ts";

type Ids = readonly number[];

/** A partition, a change and the result, in a short form that keeps the fixture small. */
export type Row = readonly [
  replicas: Ids,
  directories: readonly number[],
  isr: Ids,
  elr: Ids,
  lastKnownElr: Ids,
  removing: Ids,
  adding: Ids,
  leader: number,
  leaderRecoveryState: number,
  mode: number,
  elrEnabled: number,
  minInsyncReplicas: number,
  acceptable: Ids,
  /** For the kind `revert`, Kafka adds whether the cancellation is unclean. */
  target: readonly [kind: string, what?: unknown, where?: number],
  /** From Kafka: the fields of the record, or 0 if there is none. */
  written: Readonly<Record<string, unknown>> | 0,
];

/** The fields of a PartitionChangeRecord that a row abbreviates. */
export const SHORT_NAMES: Readonly<Record<string, string>> = {
  removing: "removingReplicas",
  adding: "addingReplicas",
  recovery: "leaderRecoveryState",
  dirs: "directories",
  elr: "eligibleLeaderReplicas",
  last: "lastKnownElr",
};

/** The directory with this number. Numbers below 1000 are the IDs that Kafka reserves. */
export function directory(number: number): string {
  const bytes = Buffer.alloc(16);
  if (number >= 1000) bytes[7] = 7;
  bytes.writeUInt16BE(number % 1000, 14);
  return bytes.toString("base64url");
}

/** The directory of a new replica on this broker. */
export function defaultDirectory(brokerId: number): string {
  return directory(brokerId % 2 === 0 ? 1 : 1100 + brokerId);
}

export function partitionOf(row: Row) {
  return {
    replicas: row[0],
    directories: row[1].map(directory),
    isr: row[2],
    elr: row[3],
    lastKnownElr: row[4],
    removingReplicas: row[5],
    addingReplicas: row[6],
    leader: row[7],
    leaderRecoveryState: row[8],
    leaderEpoch: 5,
    partitionEpoch: 9,
  };
}

export function modeOf(row: Row) {
  return (["preferred", "online", "unclean"] as const)[row[9]]!;
}

export async function recordPartitionChanges(release: Release) {
  const rows = kafkaFixture<Row>("partition-changes");
  type Answer = readonly [record: object | null, isUnclean?: boolean];
  const answers = await runProgram<Answer>(release, "PartitionChanges.java", rows.map(questionOf));
  return rows.map((row, index) => {
    const [record, isUnclean] = answers[index]!;
    const target = isUnclean === undefined ? row[13] : ["revert", isUnclean];
    return [...row.slice(0, 13), target, record === null ? 0 : abbreviated(record)];
  });
}

function questionOf(row: Row): object {
  const [kind, what] = row[13];
  const brokers = kind === "reassign" ? [...row[0], ...(what as Ids)] : row[0];
  const change = { trigger: kind, mode: modeOf(row), acceptable: row[12], ...targetOf(row) };
  return {
    partition: partitionOf(row),
    hasElr: row[10] === 1,
    minIsr: row[11],
    defaultDirectories: Object.fromEntries(brokers.map((id) => [id, defaultDirectory(id)])),
    changes: kind === "revert" ? [change, { trigger: "is-cancellation-unclean" }] : [change],
  };
}

function targetOf(row: Row): object {
  const [kind, what, where] = row[13];
  const isr = row[2].filter((id) => id !== what);
  switch (kind) {
    case "without":
      return { isr };
    case "unclean":
      return { isr, uncleanShutdown: [what] };
    case "isr":
      return { isr: what, leaderRecoveryState: 0 };
    case "dir":
      return { assignment: { brokerId: what, directory: directory(where!) } };
    case "reassign":
      return { target: what };
    case "revert":
      return { trigger: "cancellation" };
    default:
      return {};
  }
}

function abbreviated(record: object): object {
  const fields = Object.entries(record)
    .filter(([name]) => name !== "topicId" && name !== "partitionId")
    .map(([name, value]) => [
      Object.keys(SHORT_NAMES).find((short) => SHORT_NAMES[short] === name) ?? name,
      name === "directories" ? (value as string[]).map(numberOf) : value,
    ]);
  return Object.fromEntries(fields);
}

function numberOf(id: string): number {
  const bytes = Buffer.from(id, "base64url");
  return (bytes[7] === 0 ? 0 : 1000) + bytes.readUInt16BE(14);
}

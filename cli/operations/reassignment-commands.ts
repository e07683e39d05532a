// `quorate rebalance` and `quorate reassignment`: move replicas, and control the operation that
// moves them.

import { setTimeout as sleep } from "node:timers/promises";
import { type Command, Option } from "commander";
import type {
  KafkaPartition,
  KafkaReassignment,
  QuorateClient,
} from "../../client/quorate-client.ts";
import { operationTitle, rateText, sizeText } from "../../client/sentences/operations.ts";
import { counted, duration, noneVisible } from "../../client/sentences/words.ts";
import { explain, UNKNOWN_TOPIC } from "../../host/output/explain.ts";
import { RISKS } from "../../src/state/planning/plan.ts";
import { HOLD_WARNING } from "../../src/state/planning/plan-warnings.ts";
import { brokerIdOf, integerOf, partitionOf, TOPIC_OR_PARTITION } from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { type ConfirmOptions, confirm, yesOption } from "../command/confirm.ts";
import { requestErrorOf, usageError } from "../command/exit-status.ts";
import {
  changeOutput,
  filteredListOutput,
  listOutput,
  note,
  type Output,
  report,
} from "../command/output.ts";
import { isUnreplicatedCopy } from "../sizes/copies.ts";
import {
  copiesBetween,
  copyLines,
  neededRate,
  takeSample,
  trendText,
} from "../sizes/copy-progress.ts";
import { assignmentFile, readAssignmentFile } from "./assignment-file.ts";
import { operationLines } from "./operation-lines.ts";
import {
  type ExecuteOptions,
  type PlanOptions,
  RATE_HELP,
  rateOf,
  withCommandConfig,
  withExecuteOptions,
  withTopicOptions,
} from "./operation-options.ts";
import { runPlan, runPlanBySize } from "./run-plan.ts";
import {
  checkProposal,
  controllerRisks,
  notStartedText,
  startOperation,
  validateRequest,
} from "./start-operation.ts";
import { waitForOperation } from "./wait-for-operation.ts";

/** The time between the two size measurements from which `reassignment list` computes a trend. */
const TREND_MS = 3000;

export function addReassignmentCommands(program: Command): void {
  withTopicOptions(
    addClientCommand(
      program,
      "rebalance",
      "spread replicas and leaders evenly across brokers and racks",
    ),
  )
    .addOption(
      new Option("--by <measure>", "what to even out: the number of replicas, or their bytes")
        .choices(["count", "size"])
        .default("count"),
    )
    .action(
      run((client, options: PlanOptions & { readonly by: string }) =>
        options.by === "size"
          ? runPlanBySize(client, options)
          : runPlan(client, { goal: "rebalance" }, options),
      ),
    );
  const parent = program
    .command("reassignment")
    .description("monitor and control replica moves, such as those of a decommission or rebalance");
  const add = (name: string, description: string) => addClientCommand(parent, name, description);
  withCommandConfig(
    add(
      "list",
      "show the latest operation (such as a rebalance) and the reassignments in progress",
    ),
  )
    .option("--wait", "show the progress until the operation has ended")
    .action(run(listReassignments));
  add("pause", "pause the running operation; moves in progress still finish").action(
    run(pauseOperation),
  );
  add("resume", "continue a paused operation").action(run(resumeOperation));
  add("rate", "change the replication throttle of the running operation")
    .argument("<size>", RATE_HELP, rateOf)
    .action(run(setRate));
  add("cancel", "cancel the running operation, or the reassignment of one partition")
    .argument("[topic]", `${TOPIC_OR_PARTITION}; omit it to cancel the running operation`)
    .argument("[partition]", "index of the partition", integerOf)
    .action(run(cancel));
  withTopicOptions(
    add("repair", "replace only the replicas that failed disks have taken offline"),
  ).action(run((client, options: PlanOptions) => runPlan(client, { goal: "repair" }, options)));
  add("export", "print the current replicas in the format of kafka-reassign-partitions.sh")
    .argument("[topic...]", "names of topics (default: all that you may describe)")
    .action(run(exportAssignments));
  withExecuteOptions(add("apply", "reassign partitions as listed in a JSON file"))
    .argument("<file>", "JSON in the format of kafka-reassign-partitions.sh")
    .action(run(applyFile));
  add("start", "reassign one partition to other brokers, without a throttle")
    .argument("<topic>", TOPIC_OR_PARTITION)
    .argument("[partition]", "index of the partition", integerOf)
    .requiredOption(
      "--replicas <id,...>",
      "the complete new list of replicas; the first is the preferred leader",
      (text, before: number[] = []) => [...before, ...text.split(",").map(brokerIdOf)],
    )
    .addOption(yesOption())
    .action(run(startReassignment));
}

/** In the JSON form, `kind` tells the operation from the reassignments. */
async function listReassignments(client: QuorateClient, options: ExecuteOptions): Promise<Output> {
  const { value: operation } = await client.operations.current();
  if (options.wait && operation !== null) return waitForOperation(client, operation, options);
  const agesMs = new Map(operation?.moves.map((move) => [nameOf(move), move.age_ms]));
  const ageOf = (one: KafkaReassignment) => {
    const ageMs = agesMs.get(nameOf(one));
    return ageMs === undefined ? "-" : duration(ageMs);
  };
  const { copies, notes } = await measureCopies(client, options);
  const byName = new Map(copies.map((copy) => [nameOf(copy), copy]));
  const reassignments = (await client.reassignments.list().all()).map((one) => ({
    ...one,
    remaining_bytes: byName.get(nameOf(one))?.remainingBytes ?? null,
    trend_bytes_per_second: byName.get(nameOf(one))?.trendBytes ?? null,
  }));
  const table = filteredListOutput(
    reassignments,
    {
      TOPIC: (one) => one.topic_name,
      PARTITION: (one) => one.partition_id,
      ADDING: (one) => one.adding_replicas.join() || "-",
      REMOVING: (one) => one.removing_replicas.join() || "-",
      AGE: ageOf,
      REMAINING: ({ remaining_bytes: bytes }) => (bytes === null ? "-" : sizeText(bytes)),
      TREND: ({ trend_bytes_per_second: trend }) => (trend === null ? "-" : trendText(trend)),
    },
    "No reassignment is in progress",
  );
  if (operation === null) return { ...table, notes: [...(table.notes ?? []), ...notes] };
  const needed_rate_bytes_per_second = neededRate(copies, operation)?.rate ?? null;
  return {
    value: [{ ...operation, needed_rate_bytes_per_second }, ...reassignments],
    lines: [...operationLines(operation), ...copyLines(copies, operation), "", ...table.lines],
    notes,
  };
}

async function measureCopies(client: QuorateClient, options: ExecuteOptions) {
  const first = await takeSample(client, options);
  if (copiesBetween(null, first).length === 0) return { copies: [], notes: first.gaps };
  await sleep(TREND_MS);
  const second = await takeSample(client, options);
  return { copies: copiesBetween(first, second), notes: second.gaps };
}

async function pauseOperation(client: QuorateClient): Promise<Output> {
  const { value } = await client.operations.pause();
  return changeOutput(
    `Paused the ${operationTitle(value)}. Moves in progress will finish, but no new moves will start.`,
    value,
  );
}

async function resumeOperation(client: QuorateClient): Promise<Output> {
  const { value } = await client.operations.resume();
  return changeOutput(`Resumed the ${operationTitle(value)}.`, value);
}

async function setRate(client: QuorateClient, bytesPerSecond: number): Promise<Output> {
  const { value } = await client.operations.setRate(bytesPerSecond);
  return changeOutput(
    `The rate of the ${operationTitle(value)} is now ${rateText(bytesPerSecond)}.`,
    value,
  );
}

async function cancel(
  client: QuorateClient,
  name: string | undefined,
  index: number | undefined,
): Promise<Output> {
  if (name === undefined) {
    const { value } = await client.operations.cancel();
    return changeOutput(
      `Cancelled the ${operationTitle(value)}. Finished moves stay, and those in progress are reverted where that is safe.`,
      value,
    );
  }
  const [topic, partition] = partitionOf(name, index);
  if (partition === undefined)
    throw usageError(
      "Pass both a topic and a partition to cancel one reassignment, or neither to cancel the running operation.",
    );
  // Read the partition first, for a better error if it does not exist. Ignore any other failure.
  await client.partitions.get(topic, partition).catch((error: unknown) => {
    if (requestErrorOf(error)?.errorCode === UNKNOWN_TOPIC) throw error;
  });
  await client.reassignments.cancel(topic, partition);
  const fields = { topic_name: topic, partition_id: partition };
  return changeOutput(`Cancelled the reassignment of ${topic}/${partition}.`, fields);
}

async function exportAssignments(
  client: QuorateClient,
  topics: readonly string[],
): Promise<Output> {
  const names =
    topics.length > 0
      ? topics
      : (await client.topics.list().all()).map((topic) => topic.topic_name);
  if (names.length === 0) note(noneVisible("There are no topics"));
  const partitions = await readPartitions(client, names);
  return assignmentFile(partitions.map((one) => ({ ...one, replicas: settledReplicas(one) })));
}

async function applyFile(
  client: QuorateClient,
  path: string,
  options: ExecuteOptions,
): Promise<Output> {
  const { assignments, withLogDirsCount } = readAssignmentFile(path);
  // Kafka's tool names the directory of every replica in the file that it prints for a rollback.
  if (withLogDirsCount > 0)
    note(
      `Warning: the log directories that the file names for ${counted(withLogDirsCount, "partition")} are ignored. The brokers will choose the directories of new replicas, and the others stay where they are. To move replicas between directories, use kafka-reassign-partitions.sh.`,
    );
  const request = { goal: "assignments", assignments } as const;
  await validateRequest(client, request, RISKS);
  const targets = new Map(assignments.map((one) => [nameOf(one), one.replicas]));
  const partitions = await readPartitions(
    client,
    assignments.map(({ topic_name }) => topic_name),
  );
  const moves = partitions.flatMap((partition) => {
    const { topic_name, partition_id } = partition;
    const from = settledReplicas(partition);
    const to = targets.get(nameOf(partition)) ?? from;
    if (to.join() === from.join()) return [];
    warnWithoutLeader(partition);
    return [{ topic_name, partition_id, from_replicas: from, to_replicas: to }];
  });
  const table = listOutput(
    moves,
    {
      TOPIC: (move) => move.topic_name,
      PARTITION: (move) => move.partition_id,
      REPLICAS: (move) => `${move.from_replicas.join()} -> ${move.to_replicas.join()}`,
    },
    "No partition needs to change.",
  );
  const lowered = moves.filter((move) => move.to_replicas.length < move.from_replicas.length);
  if (lowered.length > 0)
    note(
      `Warning: the file lowers the replication factor of ${counted(lowered.length, "partition")}.`,
    );
  const checked = await checkProposal(client, { request, moves }, options);
  const warnings = moves.some(isUnreplicatedCopy) ? ["", HOLD_WARNING] : [];
  const lines = [...table.lines, ...warnings, ...checked.lines];
  if (!options.execute) {
    await validateRequest(client, request, controllerRisks(options)).catch((error: unknown) =>
      note(`Warning: ${explain(error)}`),
    );
    return moves.length === 0
      ? table
      : { ...table, lines: [...lines, notStartedText(checked, options)] };
  }
  for (const line of lines) report(line);
  return startOperation(client, checked, options);
}

export async function startReassignment(
  client: QuorateClient,
  name: string,
  index: number | undefined,
  { replicas, yes }: ConfirmOptions & { readonly replicas: readonly number[] },
): Promise<Output> {
  const [topic, partition] = partitionOf(name, index);
  if (partition === undefined) throw usageError(`Name a partition, such as ${topic}/0.`);
  const { value } = await client.partitions.get(topic, partition);
  const before = settledReplicas(value);
  if (replicas.length < before.length) {
    await confirm(
      { yes },
      `This lowers the replication factor of ${topic}/${partition} from ${before.length} to ${replicas.length}. Its replicas are ${before.join()}.`,
    );
  }
  await client.reassignments.start(topic, partition, replicas);
  warnWithoutLeader(value);
  const { value: after } = await client.partitions.get(topic, partition);
  if (after.min_isr_state === "under_min_isr" && value.min_isr_state !== "under_min_isr")
    note(
      `Warning: ${topic}/${partition} is below min.insync.replicas until its copy ends, so it refuses acks=all, and consumers get no new messages. Lower or delete the topic's own value, or bring its other partitions back in sync.`,
    );
  return changeOutput(
    `Reassigning ${topic}/${partition} to ${replicas.join()}. \`quorate reassignment list\` shows it until the new replicas are in the ISR.`,
    { topic_name: topic, partition_id: partition, replicas },
  );
}

function warnWithoutLeader({
  topic_name: topic,
  partition_id: index,
  leader_id,
}: KafkaPartition): void {
  if (leader_id >= 0) return;
  note(
    `Warning: ${topic}/${index} has no leader, so new replicas cannot copy it until it has one. See \`quorate why ${topic} ${index}\`.`,
  );
}

async function readPartitions(
  client: QuorateClient,
  topics: readonly string[],
): Promise<KafkaPartition[]> {
  const partitions: KafkaPartition[] = [];
  for (const topic of new Set(topics)) {
    for await (const partition of client.partitions.list(topic)) partitions.push(partition);
  }
  return partitions;
}

/** A partition's replicas, without those that a reassignment is still adding. */
function settledReplicas({ replica_ids, adding_replicas }: KafkaPartition): number[] {
  return replica_ids.filter((id) => !adding_replicas.includes(id));
}

function nameOf(partition: { topic_name: string | null; partition_id: number | null }): string {
  return `${partition.topic_name}/${partition.partition_id}`;
}

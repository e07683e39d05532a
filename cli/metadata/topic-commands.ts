// `quorate topic`: lists, describes, creates, extends, protects and deletes topics.

import { type Command, Option } from "commander";
import { verdictOf } from "../../client/http/verdict.ts";
import type {
  KafkaPartition,
  KafkaTopicConfig,
  QuorateClient,
} from "../../client/quorate-client.ts";
import { configText, counted, factorText } from "../../client/sentences/words.ts";
import { MAX_REPLICATION_FACTOR } from "../../src/state/partitions/placement.ts";
import { addConfig, brokerIdOf, countUpTo, dryRunOption, integerOf } from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { type ConfirmOptions, confirm, yesOption } from "../command/confirm.ts";
import { usageError } from "../command/exit-status.ts";
import { changeOutput, filteredListOutput, type Output } from "../command/output.ts";
import { type PlanOptions, withPlanOptions } from "../operations/operation-options.ts";
import { runPlan } from "../operations/run-plan.ts";
import { inheritanceWarning, protectionText } from "./protection-lines.ts";

type ListedPartitionState = Parameters<QuorateClient["partitions"]["listByState"]>[0];

interface CreateOptions {
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly config?: Readonly<Record<string, string>>;
  readonly dryRun?: boolean;
}

const STATES = [
  "offline",
  "under-min-isr",
  "at-min-isr",
  "under-replicated",
  "non-preferred-leader",
  "reassigning",
];

export function addTopicCommands(program: Command): void {
  const topic = program.command("topic").description("list, create, change and delete topics");
  addClientCommand(topic, "list", "list topics")
    .option("--prefix <text>", "only topics whose name begins with this text")
    .action(run((client, { prefix }: { prefix?: string }) => listTopics(client, prefix)));
  addClientCommand(
    topic,
    "describe <topic>",
    "show a topic with its configs and partitions",
  ).action(run(describeTopic));
  addClientCommand(topic, "create <topic>", "create a topic")
    .option("--partitions <count>", "number of partitions (default: num.partitions)", integerOf)
    .option(
      "--replication-factor <count>",
      "replicas of each partition (default: default.replication.factor)",
      integerOf,
    )
    .option("--config <name=value>", "a config of the topic; repeatable", addConfig)
    .addOption(dryRunOption())
    .action(run(createTopic));
  const alter = addClientCommand(
    topic,
    "alter <topic>",
    "add partitions, or change the replication factor",
  )
    .addOption(
      new Option("--partitions <count>", "new total number of partitions; it can never be lowered")
        .argParser(integerOf)
        .conflicts([
          "replicationFactor",
          "execute",
          "rate",
          "movesPerBroker",
          "save",
          "to",
          "accept",
          "commandConfig",
          "sizes",
          "diskSize",
          "maxDiskPercent",
        ]),
    )
    .addOption(dryRunOption().conflicts("execute"))
    .option(
      "--replication-factor <count>",
      "new number of replicas of each partition; the options below control the moves",
      countUpTo(MAX_REPLICATION_FACTOR),
    );
  withPlanOptions(alter).action(run(alterTopic));
  addClientCommand(topic, "delete <topic>", "delete a topic and its messages")
    .addOption(yesOption())
    .action(run(deleteTopic));
  addClientCommand(
    topic,
    "protect <topic>",
    "protect a topic from deletion, and from config changes that would discard its messages",
  ).action(run(protectTopic));
  addClientCommand(
    topic,
    "unprotect <topic>",
    "lift the protection of a topic for an hour; `quorate policy delete` lifts it permanently",
  ).action(run(unprotectTopic));
  const partition = program.command("partition").description("find partitions that need attention");
  addClientCommand(partition, "list", "list partitions by state, such as offline, or by broker")
    .addOption(new Option("--state <state>", "the state to list").choices(STATES))
    .option("--broker <id>", "only partitions with a replica on this broker", brokerIdOf)
    .action(run(listPartitions));
}

/** The topics in name order. */
export async function listTopics(client: QuorateClient, prefix?: string): Promise<Output> {
  return filteredListOutput(
    await client.topics.list({ prefix, includeReplicationFactors: true }).all(),
    {
      TOPIC: (topic) => topic.topic_name,
      PARTITIONS: (topic) => topic.partitions_count,
      REPLICAS: (topic) => factorText(topic.replication_factors),
      ID: (topic) => topic.topic_id ?? "-",
    },
    "No topics",
  );
}

export async function describeTopic(client: QuorateClient, name: string): Promise<Output> {
  const { value: topic } = await client.topics.get(name);
  const partitions = await client.partitions.list(name).all();
  const { value: protection } = await client.topics.getProtection(name);
  const configs = await ownConfigs(client, name);
  const sizes = partitions.map((one) => one.replica_ids.length - one.adding_replicas.length);
  const factors = [...new Set(sizes)].sort((a, b) => a - b);
  const lines = [
    `Topic               ${topic.topic_name}`,
    `Id                  ${topic.topic_id}`,
    `Partitions          ${topic.partitions_count}`,
    `Replication factor  ${factorText(factors)}`,
    `Protected           ${protectionText(protection)}`,
    ...configLines(configs).map((line, i) => `${(i === 0 ? "Configs" : "").padEnd(20)}${line}`),
    "",
    ...partitionTable(partitions, "No partitions").lines,
  ];
  const value = { ...topic, replication_factors: factors, protection, configs, partitions };
  return { value, lines };
}

/** The configs that are set on the topic itself; null if the caller may not read them. */
async function ownConfigs(client: QuorateClient, name: string): Promise<KafkaTopicConfig[] | null> {
  try {
    const configs = await client.topicConfigs.list(name).all();
    return configs.filter(({ source }) => source === "DYNAMIC_TOPIC_CONFIG");
  } catch (error) {
    if (verdictOf(error) === 403) return null;
    throw error;
  }
}

function configLines(configs: readonly KafkaTopicConfig[] | null): string[] {
  if (configs === null) return ["unknown: you need DESCRIBE_CONFIGS on the topic"];
  if (configs.length === 0) return ["none"];
  return configs.map(({ name, value }) => `${name}=${configText(name, value)}`);
}

async function listPartitions(
  client: QuorateClient,
  { state, broker }: { state?: string; broker?: number },
) {
  if (state === undefined) {
    if (broker === undefined)
      throw usageError(`--state or --broker is required. States: ${STATES.join(", ")}.`);
    const partitions = await client.brokers.listPartitions(broker).all();
    return partitionTable(partitions, `Broker ${broker} has no partitions`);
  }
  const listed = client.partitions.listByState(state.replaceAll("-", "_") as ListedPartitionState);
  const partitions = (await listed.all()).filter(
    (one) => broker === undefined || one.replica_ids.includes(broker),
  );
  const place = broker === undefined ? "" : ` on broker ${broker}`;
  return partitionTable(partitions, `No partition${place} has the state ${state}`);
}

function partitionTable(partitions: readonly KafkaPartition[], none: string): Output {
  return filteredListOutput(
    partitions,
    {
      TOPIC: (one) => one.topic_name,
      PARTITION: (one) => one.partition_id,
      LEADER: (one) => (one.leader_id < 0 ? "none" : one.leader_id),
      REPLICAS: (one) => one.replica_ids.join(),
      ISR: (one) => one.isr.join() || "-",
      ELR: (one) => one.elr.join() || "-",
      ...(partitions.some((one) => one.min_isr_state) && {
        "MIN ISR": (one: KafkaPartition) => one.min_isr_state?.replace("_min_isr", "") ?? "-",
      }),
    },
    none,
  );
}

async function createTopic(client: QuorateClient, name: string, options: CreateOptions) {
  const { value } = await client.topics.create({
    topic_name: name,
    partitions_count: options.partitions,
    replication_factor: options.replicationFactor,
    configs: Object.entries(options.config ?? {}).map(([name, value]) => ({ name, value })),
    validate_only: options.dryRun,
  });
  // Kafka reports the sizes only to a caller with DESCRIBE_CONFIGS.
  const sizes =
    value.partitions_count > 0
      ? ` with ${counted(value.partitions_count, "partition")} and replication factor ${value.replication_factor}`
      : "";
  return changeOutput(
    `${options.dryRun ? "Would create" : "Created"} topic ${name}${sizes}.`,
    value,
  );
}

async function alterTopic(
  client: QuorateClient,
  name: string,
  {
    partitions,
    replicationFactor,
    dryRun,
    ...options
  }: Omit<CreateOptions, "config"> & PlanOptions,
): Promise<Output> {
  if (replicationFactor !== undefined) {
    const goal = {
      goal: "replication-factor",
      topic_name: name,
      replication_factor: replicationFactor,
    } as const;
    return runPlan(client, goal, options);
  }
  if (partitions === undefined)
    throw usageError("--partitions or --replication-factor is required.");
  const change = { partitions_count: partitions, validate_only: dryRun };
  const { value } = await client.topics.addPartitions(name, change);
  const verb = dryRun ? "would have" : "now has";
  return changeOutput(`Topic ${name} ${verb} ${counted(partitions, "partition")}.`, value);
}

export async function protectTopic(client: QuorateClient, name: string): Promise<Output> {
  const { value } = await client.topics.protect(name);
  const written = (value.written_configs ?? []).map((config) => `${config.name}=${config.value}`);
  const notes =
    written.length > 0
      ? [
          `Set ${written.join(", ")} on the topic. Later changes of these defaults do not apply to it.`,
        ]
      : [];
  const configs = value.inherited_configs.map((config) => ({ name: config, value: null }));
  if (configs.length > 0) notes.push(...inheritanceWarning(name, [{ topic_name: name, configs }]));
  const message = `Topic ${name} is protected by ${value.policy_names.join(", ")}.`;
  return { ...changeOutput(message, value), notes };
}

async function unprotectTopic(client: QuorateClient, name: string): Promise<Output> {
  const { value } = await client.topics.unprotect(name);
  const names = value.policy_names.join(", ");
  const until = new Date(value.exempt_until_timestamp_ms ?? 0).toISOString();
  const message =
    names === ""
      ? `No policy protects topic ${name}.`
      : `Topic ${name} can be deleted or shortened until ${until}. Then it is protected again by ${names}.`;
  return changeOutput(message, value);
}

async function deleteTopic(client: QuorateClient, name: string, options: ConfirmOptions) {
  let ifMatch: string | undefined;
  if (!options.yes) {
    const { value, etag } = await client.topics.get(name);
    const partitions = counted(value.partitions_count, "partition");
    await confirm(options, `This deletes topic ${name} with its ${partitions} and all messages.`);
    // Delete only the topic that the user confirmed, not a new topic that has since taken its name.
    ifMatch = etag ?? undefined;
  }
  await client.topics.delete(name, { ifMatch });
  return changeOutput(`Deleted topic ${name}.`, { topic_name: name });
}

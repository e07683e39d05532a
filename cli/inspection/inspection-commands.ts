// The commands that show the state of a cluster and its history: status, log, watch, why and diff.

import { type Command, Option } from "commander";
import type { LogRecordType, QuorateClient } from "../../client/quorate-client.ts";
import { UNKNOWN_TOPIC } from "../../host/output/explain.ts";
import {
  addNames,
  brokerIdOf,
  checkPrincipal,
  integerOf,
  partitionOf,
  TOPIC_OR_PARTITION,
} from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { requestErrorOf } from "../command/exit-status.ts";
import {
  firstOffsetFrom,
  logStartNotes,
  MOMENT_FORMS,
  momentOf,
  momentTextOf,
} from "../command/moment.ts";
import { isJson, note, show, write } from "../command/output.ts";
import { stopSignal } from "../command/stop-signal.ts";
import { diffLines, explainPartition, explainVoters, type WhyOptions } from "./history.ts";
import { logLines } from "./log.ts";
import { EXIT_STATUS, readPastStatus, readStatus, statusOutput } from "./status.ts";
import { statusScreens } from "./status-screens.ts";
import { printWatch } from "./watch.ts";

interface StatusOptions {
  readonly watch?: boolean;
  readonly at?: string;
}

interface LogOptions {
  readonly records?: boolean;
  readonly follow: boolean;
  readonly from?: string;
  readonly type?: string[];
  readonly topic?: string;
  readonly broker?: number;
  readonly principal?: string;
}

const REFRESH_INTERVAL_MS = 1000;

export function addInspectionCommands(program: Command): void {
  addClientCommand(
    program,
    "status",
    "show the leader, controllers, faults, brokers and offline partitions",
  )
    .addOption(
      new Option("--watch", "refresh every second, with the latest events").conflicts("at"),
    )
    .option("--at <moment>", `show an earlier state: ${MOMENT_FORMS}`, momentTextOf)
    .action(run(printStatus));
  addClientCommand(program, "log", "print the metadata log as sentences, one event per line")
    .option("--records", "print the individual records instead of sentences")
    .option("--follow", "keep printing records as they are committed", false)
    .option(
      "--from <moment>",
      `where to begin: ${MOMENT_FORMS} (default: the start of the log, or its end with --follow)`,
      momentTextOf,
    )
    .option("--type <types>", "only records of these types, separated by commas", addNames)
    .option("--topic <name>", "only records about this topic, or its ACLs, policies and defaults")
    .option("--broker <id>", "only records about this broker", brokerIdOf)
    .option("--principal <name>", "only changes made by this principal, such as User:alice")
    .action(run(printLog));
  addClientCommand(program, "watch", "print the metadata and then each change, one item per line")
    .option(
      "--broker <id>",
      "leave out the partitions that have no replica on this broker",
      brokerIdOf,
    )
    .option("--topics <names>", "only these topics, separated by commas", addNames)
    .option("--changes-only", "do not print the current metadata first", false)
    .action(run(printWatch));
  addHistoryCommands(program);
}

function addHistoryCommands(program: Command): void {
  addClientCommand(
    program,
    "why",
    "explain why a partition has its leader, or how the quorum got its voters",
  )
    .argument("<topic>", `${TOPIC_OR_PARTITION}; \`voters\` for the quorum`)
    .argument("[partition]", "index of the partition", integerOf)
    .option("--at <moment>", `explain an earlier state: ${MOMENT_FORMS}`, momentTextOf)
    .option("--limit <count>", "number of changes to print", integerOf, 10)
    .action(run(why));
  addClientCommand(program, "diff", "show how the metadata has changed between two points in time")
    .argument("<from>", MOMENT_FORMS, momentTextOf)
    .argument("[to]", "the point to compare with, in the same format (default: now)", momentTextOf)
    .option("--type <types>", "only items of these types, such as topic,config", addNames)
    .action(run(printDiff));
}

async function why(
  client: QuorateClient,
  name: string,
  index: number | undefined,
  { at, ...others }: Omit<WhyOptions, "at"> & { readonly at?: string },
  command: Command,
) {
  const [topic, partition] = partitionOf(name, index);
  if (partition === undefined && topic !== "voters")
    command.error("error: name a topic and a partition, such as orders/0");
  const options = { ...others, ...(at !== undefined && { at: await momentOf(client, at) }) };
  if (partition === undefined) return explainVoters(client, options);
  return explainPartition(client, topic, partition, options);
}

async function printDiff(
  client: QuorateClient,
  fromText: string,
  toText: string | undefined,
  { type }: { readonly type?: string[] },
): Promise<void> {
  const from = await momentOf(client, fromText);
  const to = toText === undefined ? {} : await momentOf(client, toText);
  for await (const line of diffLines(client, from, to, { type, json: isJson() })) write(line);
}

async function printStatus(client: QuorateClient, { watch, at }: StatusOptions): Promise<void> {
  if (watch === true) return refreshStatus(client);
  if (at !== undefined) return show(await readPastStatus(client, await momentOf(client, at)));
  const status = await readStatus(client);
  show(statusOutput(status));
  process.exitCode = EXIT_STATUS[status.health];
}

async function refreshStatus(client: QuorateClient): Promise<void> {
  void stopSignal().then(() => process.exit(0));
  for await (const screen of statusScreens(client, REFRESH_INTERVAL_MS)) {
    // Only a terminal is cleared. Elsewhere an empty line separates the screens.
    if (!isJson()) console.clear();
    show(statusOutput({ ...screen, lines: [...screen.lines, ""] }));
  }
}

async function printLog(client: QuorateClient, options: LogOptions): Promise<void> {
  const stop = new AbortController();
  void stopSignal().then(() => stop.abort());
  const { follow, records, topic, broker, principal } = options;
  if (principal !== undefined) checkPrincipal(principal);
  const start = options.from === undefined ? undefined : await momentOf(client, options.from);
  const first = start && (await firstOffsetFrom(client, start));
  const from =
    records || start?.offset === undefined ? first : await batchStart(client, start.offset);
  // The gateway refuses unknown types, and lists the valid ones.
  const types = options.type?.map((name) => name.toUpperCase() as LogRecordType);
  const json = isJson();
  const filter = { types, topic, broker, principal };
  const logOptions = { follow, records, json, from, ...filter, signal: stop.signal, note };
  for (const text of await logStartNotes(client, start ?? (follow ? {} : undefined))) note(text);
  const checkTopic = async () => topic && (await noteUnknownTopic(client, topic, stop.signal));
  // Unless the log has no end, read it first, so that an invalid name gets only its error.
  const check = follow ? checkTopic() : null;
  let isEmpty = true;
  for await (const line of logLines(client, logOptions)) {
    isEmpty = false;
    write(line);
  }
  await (check ?? checkTopic());
  const isFiltered = Object.values(filter).some((given) => given !== undefined);
  if (isEmpty && isFiltered && !follow) note("Nothing in the log matches the filter.");
}

/**
 * The first offset of the batch that contains an offset. A sentence describes a whole batch, and is
 * printed with its last offset. An offset outside the log is left for the read to refuse.
 */
async function batchStart(client: QuorateClient, offset: number): Promise<number> {
  const { value: batch } = await client.log.batch({ offset });
  return offset > batch.last_offset ? offset : Math.min(offset, batch.base_offset);
}

/**
 * Prints a note if the topic does not exist. This is not an error, because the log can contain a
 * deleted topic's records, and `--follow` can wait for a new topic.
 */
async function noteUnknownTopic(
  client: QuorateClient,
  topic: string,
  signal: AbortSignal,
): Promise<void> {
  try {
    await client.topics.get(topic, { signal });
  } catch (error) {
    if (requestErrorOf(error)?.errorCode === UNKNOWN_TOPIC)
      note(`The topic ${topic} does not exist now. See \`quorate topic list\`.`);
  }
}

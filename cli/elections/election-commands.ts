// `quorate election`: elects the leaders of partitions.

import { type Command, Option } from "commander";
import type { KafkaElectionResultList, QuorateClient } from "../../client/quorate-client.ts";
import { brokerIdOf, integerOf, partitionOf, TOPIC_OR_PARTITION } from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { yesOption } from "../command/confirm.ts";
import { usageError } from "../command/exit-status.ts";
import { filteredListOutput, listOutput, type Output } from "../command/output.ts";
import { withCommandConfig } from "../operations/operation-options.ts";
import { elect } from "./elect.ts";
import {
  EVIDENCE_TEXTS,
  electUncleanly,
  type UncleanOptions,
  type UncleanResult,
} from "./unclean-election.ts";

/** The exit status if some partitions did not get a new leader. */
const PARTIAL_STATUS = 2;

type Result = KafkaElectionResultList["data"][number] & Partial<UncleanResult>;

export function addElectionCommands(program: Command): void {
  const parent = program.command("election").description("elect the leaders of partitions");
  const add = (name: string, description: string) =>
    addClientCommand(parent, name, description)
      .argument("[topic]", `${TOPIC_OR_PARTITION} (default: all topics)`)
      .argument("[partition]", "index of the partition (default: all)", integerOf);
  add(
    "preferred",
    "move leadership back to the preferred (first) replica, if it is in sync",
  ).action(run(runPreferred));
  const unclean = add(
    "unclean",
    "compare the replicas of offline partitions, and elect the most complete ones",
  )
    .option("--leader <id>", "broker to elect (default: the most complete replica)", brokerIdOf)
    .addOption(
      new Option(
        "--accept <risk>",
        "data-loss elects --leader even if it lacks messages; unproven-leader elects even if the logs cannot show which replica is best",
      ).choices(["data-loss", "unproven-leader"]),
    );
  withCommandConfig(unclean).addOption(yesOption()).action(run(runUnclean));
}

async function runPreferred(
  client: QuorateClient,
  topic: string | undefined,
  index: number | undefined,
): Promise<Output> {
  const found = topic === undefined ? null : await partitionsOf(client, topic, index);
  const partitions = found?.map(({ topic_name, partition_id }) => ({ topic_name, partition_id }));
  const { results, refusal } = await elect(client, {
    election_type: "PREFERRED",
    partitions: partitions ?? null,
  });
  return {
    ...resultOutput(results),
    notes: refusal && results.length > 1 ? [refusal.message] : [],
  };
}

async function runUnclean(
  client: QuorateClient,
  topic: string | undefined,
  index: number | undefined,
  options: UncleanOptions,
): Promise<Output> {
  if (options.accept === "data-loss" && options.leader === undefined)
    throw usageError("--accept data-loss needs --leader. Without both, the command chooses.");
  const found =
    topic === undefined
      ? await client.partitions.listByState("offline").all()
      : await partitionsOf(client, topic, index);
  if (topic === undefined && found.length === 0)
    return filteredListOutput([], {}, "No partition is offline");
  const offline = found.filter(({ leader_id }) => leader_id < 0);
  const isNamed = topic !== undefined && partitionOf(topic, index)[1] !== undefined;
  const { results, notes } = await electUncleanly(client, offline, isNamed, options);
  return { ...resultOutput(results), notes };
}

/** Throws if the topic or the partition does not exist. */
async function partitionsOf({ partitions }: QuorateClient, name: string, given?: number) {
  const [topic, index] = partitionOf(name, given);
  return index === undefined
    ? await partitions.list(topic).all()
    : [(await partitions.get(topic, index)).value];
}

function resultOutput(all: readonly Result[]): Output {
  const results = all.filter(({ error }) => error !== "ELECTION_NOT_NEEDED");
  if (results.some(({ error }) => error !== null)) process.exitCode = PARTIAL_STATUS;
  return listOutput(
    results,
    { TOPIC: (one) => one.topic_name, PARTITION: (one) => one.partition_id, RESULT: resultText },
    "No partition needs this election.",
  );
}

function resultText({ error, message, leader_id: leaderId, evidence }: Result): string {
  if (error === "PREFERRED_LEADER_NOT_AVAILABLE")
    return "the preferred replica is not active, or not in the ISR";
  if (error === null)
    return evidence ? `elected broker ${leaderId} ${EVIDENCE_TEXTS[evidence]}` : "elected";
  return evidence === null ? `still offline: ${message ?? error}` : (message ?? error);
}

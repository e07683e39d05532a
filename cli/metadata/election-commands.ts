// `quorate election`: elects the leaders of partitions.

import type { Command } from "commander";
import type {
  ElectLeadersRequest,
  KafkaElectionResultList,
  QuorateClient,
} from "../../client/quorate-client.ts";
import { integerOf, partitionOf, TOPIC_OR_PARTITION } from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { type ConfirmOptions, confirm, yesOption } from "../command/confirm.ts";
import { listOutput, type Output } from "../command/output.ts";

/** Some partitions have no new leader. */
const PARTIAL_STATUS = 2;

export function addElectionCommands(program: Command): void {
  const parent = program.command("election").description("elect the leaders of partitions");
  addClientCommand(
    parent,
    "preferred",
    "move leadership back to the preferred (first) replica, if it is in sync",
  )
    .argument("[topic]", `${TOPIC_OR_PARTITION} (default: all topics)`)
    .argument("[partition]", "index of the partition (default: all)", integerOf)
    .action(
      run(async (client, topic: string | undefined, index: number | undefined) => {
        const partitions =
          topic === undefined ? null : await partitionsOf(client, ...partitionOf(topic, index));
        return elect(client, { election_type: "PREFERRED", partitions });
      }),
    );
  addClientCommand(
    parent,
    "unclean",
    "elect an out-of-sync replica as leader of offline partitions; this can lose messages",
  )
    .argument("<topic>", TOPIC_OR_PARTITION)
    .argument("[partition]", "index of the partition (default: all)", integerOf)
    .addOption(yesOption())
    .action(
      run(async (client, topic: string, index: number | undefined, options: ConfirmOptions) => {
        const partitions = await partitionsOf(client, ...partitionOf(topic, index));
        const name = index === undefined ? topic : `${topic}/${index}`;
        await confirm(options, `An unclean election can lose acknowledged messages of ${name}.`);
        return elect(client, { election_type: "UNCLEAN", partitions });
      }),
    );
}

/** Throws if the topic or the partition does not exist. */
async function partitionsOf({ partitions }: QuorateClient, topic: string, index?: number) {
  const found =
    index === undefined
      ? await partitions.list(topic).all()
      : [(await partitions.get(topic, index)).value];
  return found.map(({ topic_name, partition_id }) => ({ topic_name, partition_id }));
}

async function elect(client: QuorateClient, request: ElectLeadersRequest): Promise<Output> {
  const { value } = await client.elections.elect(request);
  const results = value.data.filter(({ error }) => error !== "ELECTION_NOT_NEEDED");
  if (results.some(({ error }) => error !== null)) process.exitCode = PARTIAL_STATUS;
  return listOutput(
    results,
    { TOPIC: (one) => one.topic_name, PARTITION: (one) => one.partition_id, RESULT: resultText },
    "No partition needs this election.",
  );
}

function resultText({ error, message }: KafkaElectionResultList["data"][number]): string {
  if (error === "PREFERRED_LEADER_NOT_AVAILABLE")
    return "the preferred replica is not active, or not in the ISR";
  if (error === "ELIGIBLE_LEADERS_NOT_AVAILABLE") return "no replica is active";
  return error === null ? "elected" : (message ?? error);
}

// `quorate reassignment` and `quorate election`: move the replicas and the leaders of partitions.

import type { Command } from "commander";
import type {
  ElectLeadersRequest,
  KafkaElectionResultList,
  QuorateClient,
} from "../../src/client/quorate-client.ts";
import { integerOf } from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { type ConfirmOptions, confirm, yesOption } from "../command/confirm.ts";
import { changeOutput, listOutput, note, type Output } from "../command/output.ts";

/** Some partitions have no new leader. */
const PARTIAL_STATUS = 2;

export function addPartitionCommands(program: Command): void {
  const parent = program.command("reassignment").description("move replicas between brokers");
  addClientCommand(parent, "list", "list the reassignments in progress").action(
    run(listReassignments),
  );
  const add = (name: string, description: string): Command =>
    addClientCommand(parent, `${name} <topic>`, description).argument(
      "<partition>",
      "index of the partition",
      integerOf,
    );
  add("start", "give a partition other replicas")
    .requiredOption(
      "--replicas <id,...>",
      "all brokers of the partition; the first is the preferred leader",
      (text) => text.split(",").map(integerOf),
    )
    .addOption(yesOption())
    .action(run(startReassignment));
  add("cancel", "return a partition to its former replicas").action(run(cancelReassignment));
  addElectionCommands(program.command("election").description("elect the leaders of partitions"));
}

function addElectionCommands(parent: Command): void {
  addClientCommand(parent, "preferred", "make the first replica the leader, if it is in the ISR")
    .argument("[topic]", "name of the topic (default: all topics)")
    .argument("[partition]", "index of the partition (default: all)", integerOf)
    .action(
      run(async (client, topic: string | undefined, index: number | undefined) => {
        const partitions = topic === undefined ? null : await partitionsOf(client, topic, index);
        return elect(client, { election_type: "PREFERRED", partitions });
      }),
    );
  addClientCommand(parent, "unclean", "give offline partitions a leader that may lack messages")
    .argument("<topic>", "name of the topic")
    .argument("[partition]", "index of the partition (default: all)", integerOf)
    .addOption(yesOption())
    .action(
      run(async (client, topic: string, index: number | undefined, options: ConfirmOptions) => {
        const partitions = await partitionsOf(client, topic, index);
        const name = index === undefined ? topic : `${topic}/${index}`;
        await confirm(options, `An unclean election can lose acknowledged messages of ${name}.`);
        return elect(client, { election_type: "UNCLEAN", partitions });
      }),
    );
}

async function listReassignments(client: QuorateClient): Promise<Output> {
  return listOutput(
    await client.reassignments.list().all(),
    {
      TOPIC: (one) => one.topic_name,
      PARTITION: (one) => one.partition_id,
      ADDING: (one) => one.adding_replicas.join() || "-",
      REMOVING: (one) => one.removing_replicas.join() || "-",
    },
    "No reassignment is in progress.",
  );
}

async function startReassignment(
  client: QuorateClient,
  topic: string,
  partition: number,
  { replicas, yes }: ConfirmOptions & { readonly replicas: readonly number[] },
): Promise<Output> {
  const { value } = await client.partitions.get(topic, partition);
  const before = value.replica_ids.filter((id) => !value.adding_replicas.includes(id));
  if (replicas.length < before.length) {
    await confirm(
      { yes },
      `This lowers the replication factor of ${topic}/${partition} from ${before.length} to ${replicas.length}. Its replicas are ${before.join()}.`,
    );
  }
  await client.reassignments.start({ topic, partition, replicas });
  if (value.leader_id < 0) {
    note(
      `Warning: ${topic}/${partition} has no leader, so new replicas cannot copy it. The reassignment waits until it has one. See \`quorate why ${topic} ${partition}\`.`,
    );
  }
  return changeOutput(
    `Reassigning ${topic}/${partition} to ${replicas.join()}. \`quorate reassignment list\` shows it until the new replicas are in the ISR.`,
    { topic_name: topic, partition_id: partition, replicas },
  );
}

async function cancelReassignment(client: QuorateClient, topic: string, partition: number) {
  await client.reassignments.cancel(topic, partition);
  const fields = { topic_name: topic, partition_id: partition };
  return changeOutput(`Cancelled the reassignment of ${topic}/${partition}.`, fields);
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

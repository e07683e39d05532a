// `quorate election`: elects the leaders of partitions.

import { type Command, Option } from "commander";
import type {
  ElectLeadersRequest,
  KafkaElectionResultList,
  KafkaPartition,
  QuorateClient,
} from "../../client/quorate-client.ts";
import { DISK_PROBLEM_TEXTS } from "../../client/sentences/disks.ts";
import { tableLines } from "../../host/output/table.ts";
import { integerOf, partitionOf, TOPIC_OR_PARTITION } from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { type ConfirmOptions, confirm, yesOption } from "../command/confirm.ts";
import { usageError } from "../command/exit-status.ts";
import { timeText } from "../command/moment.ts";
import { listOutput, note, type Output } from "../command/output.ts";

/** Some partitions have no new leader. */
const PARTIAL_STATUS = 2;
/** The partitions whose candidates are shown. Each costs a read of its history. */
const MAX_SHOWN = 20;

const OPEN_TRANSACTIONS =
  "If producers use transactions, run `kafka-transactions.sh find-hanging`: the new leader may lack the end of a transaction.";

interface UncleanOptions extends ConfirmOptions {
  readonly leader?: number;
  readonly accept?: "data-loss";
}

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
          topic === undefined
            ? null
            : namesOf(await partitionsOf(client, ...partitionOf(topic, index)));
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
    .option("--leader <id>", "broker to elect (default: the first available candidate)", integerOf)
    .addOption(
      new Option(
        "--accept <risk>",
        "allow a --leader without data, which restarts the partition empty",
      ).choices(["data-loss"]),
    )
    .addOption(yesOption())
    .action(run(electUncleanly));
}

async function electUncleanly(
  client: QuorateClient,
  topic: string,
  index: number | undefined,
  { leader, accept, yes }: UncleanOptions,
): Promise<Output> {
  if (accept !== undefined && leader === undefined) throw usageError("--accept needs --leader.");
  const found = await partitionsOf(client, ...partitionOf(topic, index));
  const offline = found.filter(({ leader_id }) => leader_id < 0);
  await showCandidates(client, offline);
  const name = index === undefined ? topic : `${topic}/${index}`;
  const effect = accept
    ? `If broker ${leader} has no data of an offline partition of ${name}, that partition loses all its messages, also on replicas that return later.`
    : `An unclean election can lose acknowledged messages of ${name}.`;
  await confirm({ yes }, effect);
  const output = await elect(client, {
    election_type: "UNCLEAN",
    partitions: namesOf(leader === undefined ? found : offline),
    ...(leader !== undefined && { leader_id: leader, accept_data_loss: accept !== undefined }),
  });
  return { ...output, notes: output.hasElected ? [OPEN_TRANSACTIONS] : [] };
}

/** Prints to the standard error, like the question that follows. */
async function showCandidates(client: QuorateClient, offline: readonly KafkaPartition[]) {
  if (offline.length === 0) return;
  const rows = (
    await Promise.all(offline.slice(0, MAX_SHOWN).map((one) => candidateRows(client, one)))
  ).flat();
  note("Candidates, probably the most complete first:");
  for (const line of tableLines(["PARTITION", "BROKER", "LEFT THE ISR", "STATE"], rows)) note(line);
  if (offline.length > MAX_SHOWN)
    note(`${offline.length - MAX_SHOWN} more partitions are offline.`);
}

async function candidateRows(client: QuorateClient, partition: KafkaPartition) {
  const { topic_name: topic, partition_id: index, candidates = [], disk_problems = [] } = partition;
  // The history needs further permissions, and may be cleaned. The epochs still show the order.
  const entries = await client.history
    .ofPartition(topic, index)
    .first()
    .then(
      ({ value }) => value.data,
      () => [],
    );
  return candidates.map(({ broker_id: id, is_active: isActive, left_isr_epoch: epoch }) => {
    const timeMs = entries.find(({ changes }) =>
      changes.some(({ after }) => after?.type === "PARTITION" && after.partition_epoch === epoch),
    )?.batch?.timestamp_ms;
    const left = `partition epoch ${epoch}${timeMs === undefined ? "" : `, ${timeText(timeMs)}`}`;
    const unrecorded = partition.isr.includes(id) ? "still in it" : "never, or unknown";
    const problem = disk_problems.find((one) => one.broker_id === id)?.problem;
    const state = `${isActive ? "active" : "not active"}${problem ? `; ${DISK_PROBLEM_TEXTS[problem]}` : ""}`;
    return [`${topic}/${index}`, id, epoch === null ? unrecorded : left, state];
  });
}

/** Throws if the topic or the partition does not exist. */
async function partitionsOf({ partitions }: QuorateClient, topic: string, index?: number) {
  return index === undefined
    ? await partitions.list(topic).all()
    : [(await partitions.get(topic, index)).value];
}

function namesOf(partitions: readonly KafkaPartition[]) {
  return partitions.map(({ topic_name, partition_id }) => ({ topic_name, partition_id }));
}

async function elect(client: QuorateClient, request: ElectLeadersRequest) {
  const { value } = await client.elections.elect(request);
  const results = value.data.filter(({ error }) => error !== "ELECTION_NOT_NEEDED");
  if (results.some(({ error }) => error !== null)) process.exitCode = PARTIAL_STATUS;
  const output = listOutput(
    results,
    { TOPIC: (one) => one.topic_name, PARTITION: (one) => one.partition_id, RESULT: resultText },
    "No partition needs this election.",
  );
  return { ...output, hasElected: results.some(({ error }) => error === null) };
}

function resultText({ error, message }: KafkaElectionResultList["data"][number]): string {
  if (error === "PREFERRED_LEADER_NOT_AVAILABLE")
    return "the preferred replica is not active, or not in the ISR";
  // Kafka's message names no reason, unlike those about a --leader.
  if (message === "Eligible topic partition leaders are not available.")
    return "no replica with data is available; to restart the partition empty, add --leader <id> --accept data-loss";
  return error === null ? "elected" : (message ?? error);
}

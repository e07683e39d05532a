// `quorate election unclean`: measures the replicas of offline partitions, chooses their leaders,
// and elects them.

import type {
  KafkaElectionResultList,
  KafkaPartition,
  QuorateClient,
} from "../../client/quorate-client.ts";
import { RESTORED_ISR_STEPS } from "../../client/sentences/disks.ts";
import { counted } from "../../client/sentences/words.ts";
import { showProgress } from "../../host/output/progress.ts";
import { type ConfirmOptions, confirm } from "../command/confirm.ts";
import { CommandError, ExitStatus } from "../command/exit-status.ts";
import { note } from "../command/output.ts";
import { partitionName } from "../sizes/log-dirs.ts";
import { candidateTable, type Proposal } from "./candidate-table.ts";
import { elect } from "./elect.ts";
import { chooseLeader, lossWith, type Obstacle, replicasOf } from "./leader-choice.ts";
import { readLogEnds } from "./log-ends.ts";

export interface UncleanOptions extends ConfirmOptions {
  readonly leader?: number;
  readonly accept?: "data-loss" | "unproven-leader";
  readonly commandConfig?: string;
}

type ElectionResult = KafkaElectionResultList["data"][number];

/** `leader_id` and `evidence` are null if no leader was elected. */
export interface UncleanResult extends ElectionResult {
  readonly leader_id: number | null;
  readonly evidence: keyof typeof EVIDENCE_TEXTS | null;
}

/** The words that follow "elected broker 11" in the output. */
export const EVIDENCE_TEXTS = {
  "log-end-offsets": "by the log end offsets",
  "isr-order": "by the order of leaving the ISR",
  none: "without comparing the logs",
  operator: "as requested",
};

/** Keeps a request under the body size limit, even with long topic names. */
const PARTITIONS_PER_REQUEST = 200;

const OPEN_TRANSACTIONS =
  "If producers use transactions, run `kafka-transactions.sh find-hanging`: the new leader may lack the end of a transaction.";
const FORCED = "`quorate election unclean <topic> <partition> --leader <id> --accept data-loss`";
const REMEDIES: Readonly<Record<Obstacle["kind"], string>> = {
  "no-replica": `Start a broker that has a replica. If all replicas are gone, restart the partition empty on any active broker with ${FORCED}.`,
  unavailable: `Start the brokers that may have newer messages, or repair their disks, and retry. If a broker is gone for good, run \`quorate broker unregister <id>\` first. To give up the messages of one partition instead, run ${FORCED}.`,
  undecided: `A longer log can end with messages that were never committed. Read the last batch of each replica with kafka-dump-log.sh. Choose the highest partitionLeaderEpoch, and among those the highest lastOffset. Then run ${FORCED}.`,
  unmeasured:
    "The command can read offsets only from Kafka brokers that are running and accept its credentials. If no data was moved to a new log directory, add `--accept unproven-leader` to choose by the order of leaving the ISR.",
  "restored-absent": `A broker that has fallen behind can lead when it starts, and the others then discard their newer messages.\n${RESTORED_ISR_STEPS.join("\n")}`,
  "restored-unproven": `With \`--accept unproven-leader\` the command chooses the longest log, or any replica if the offsets are unknown, so follow the numbered steps in order.\n${RESTORED_ISR_STEPS.join("\n")}`,
  loss: `Without --leader, the command chooses only a replica that keeps these messages. To discard them, name each partition: ${FORCED}.`,
};

/**
 * Proposes leaders for the `offline` partitions, asks for confirmation, and elects them. Returns
 * each partition's result, and advice. `isNamed` is true if the operator named a single partition.
 * Throws if the operator does not confirm, or if `--leader` is not active.
 */
export async function electUncleanly(
  client: QuorateClient,
  offline: readonly KafkaPartition[],
  isNamed: boolean,
  options: UncleanOptions,
): Promise<{ results: UncleanResult[]; notes: string[] }> {
  if (offline.length === 0) return { results: [], notes: [] };
  const { proposals, gaps } = await propose(client, offline, isNamed, options);
  for (const line of [...(await candidateTable(client, proposals)), ...gaps]) note(line);
  const chosen = proposals.filter(({ choice }) => typeof choice === "number");
  if (chosen.length > 0) await confirm(options, effectOf(chosen, offline.length, options));
  const responses = await requestElections(client, chosen, options.accept === "data-loss");
  const results = proposals.map((one) => resultOf(one, responses, options));
  const remedies = proposals.flatMap(({ choice }) =>
    typeof choice === "number" ? [] : REMEDIES[choice.kind].split("\n"),
  );
  const hasElected = results.some(({ error }) => error === null);
  return { results, notes: [...new Set(remedies), ...(hasElected ? [OPEN_TRANSACTIONS] : [])] };
}

async function propose(
  client: QuorateClient,
  offline: readonly KafkaPartition[],
  isNamed: boolean,
  options: UncleanOptions,
) {
  const { leader, accept } = options;
  const brokers = await client.brokers.list().all();
  if (leader !== undefined && !brokers.some((one) => one.broker_id === leader && !one.is_fenced)) {
    const message = `Broker ${leader} is not active. \`quorate broker list\` shows the brokers. Nothing was changed.`;
    throw new CommandError(message, ExitStatus.REFUSED);
  }
  showProgress("Reading the log end offsets");
  const { logEnds, gaps } = await readLogEnds(brokers, offline, options.commandConfig);
  const registeredIds = new Set(brokers.map(({ broker_id }) => broker_id));
  const proposals = offline.map((partition): Proposal => {
    const replicas = replicasOf(partition, registeredIds, logEnds);
    if (leader === undefined)
      return { partition, replicas, choice: chooseLeader(replicas, accept === "unproven-leader") };
    const loss = isNamed && accept === "data-loss" ? null : lossWith(leader, replicas);
    return { partition, replicas, choice: loss ?? leader };
  });
  return { proposals, gaps };
}

function effectOf(
  chosen: readonly Proposal[],
  offlineCount: number,
  { leader, accept }: UncleanOptions,
): string {
  const scope = `${chosen.length} of ${counted(offlineCount, "offline partition")}`;
  if (accept === "data-loss")
    return `Broker ${leader} will lead ${scope}. All messages that it lacks are lost, even on replicas that return later.`;
  return `The chosen replicas will lead ${scope}. You lose any messages that were stored only on a lost disk or an unregistered broker.`;
}

/** The results by `partitionName`. */
async function requestElections(
  client: QuorateClient,
  chosen: readonly Proposal[],
  acceptsDataLoss: boolean,
): Promise<Map<string, ElectionResult>> {
  const results = new Map<string, ElectionResult>();
  for (const [leaderId, all] of Map.groupBy(chosen, ({ choice }) => Number(choice))) {
    for (let start = 0; start < all.length; start += PARTITIONS_PER_REQUEST) {
      const elections = await elect(client, {
        election_type: "UNCLEAN",
        leader_id: leaderId,
        accept_data_loss: acceptsDataLoss,
        partitions: all.slice(start, start + PARTITIONS_PER_REQUEST).map(partitionJson),
      });
      for (const result of elections.results) results.set(partitionName(result), result);
    }
  }
  return results;
}

function partitionJson({ partition: { topic_name, partition_id }, replicas }: Proposal) {
  const log_end_offsets = replicas.flatMap(({ brokerId, endOffset }) =>
    endOffset === undefined ? [] : { broker_id: brokerId, end_offset: endOffset },
  );
  return { topic_name, partition_id, log_end_offsets };
}

function resultOf(
  { partition, replicas, choice }: Proposal,
  responses: ReadonlyMap<string, ElectionResult>,
  { leader }: UncleanOptions,
): UncleanResult {
  const none = { leader_id: null, evidence: null };
  if (typeof choice !== "number") {
    const { topic_name, partition_id } = partition;
    return {
      topic_name,
      partition_id,
      error: "NOT_CHOSEN",
      error_code: null,
      message: choice.reason,
      ...none,
    };
  }
  const response = responses.get(partitionName(partition));
  if (response === undefined) throw new Error(`The response lacks ${partitionName(partition)}.`);
  if (response.error !== null) return { ...response, ...none };
  const isMeasured = replicas.every(({ endOffset }) => endOffset !== undefined);
  const order = partition.candidates?.some((one) => one.is_restored) ? "none" : "isr-order";
  const evidence = isMeasured ? "log-end-offsets" : order;
  return { ...response, leader_id: choice, evidence: leader === undefined ? evidence : "operator" };
}

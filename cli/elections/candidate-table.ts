// The table of replicas that `quorate election unclean` prints before it asks for confirmation.

import type { KafkaPartition, QuorateClient } from "../../client/quorate-client.ts";
import { DISK_PROBLEM_TEXTS } from "../../client/sentences/disks.ts";
import { grouped } from "../../client/sentences/words.ts";
import { tableLines } from "../../host/output/table.ts";
import type { ReplicaEvidence } from "../../src/state/partitions/replica-evidence.ts";
import { timeText } from "../command/moment.ts";
import type { Obstacle } from "./leader-choice.ts";

export interface Proposal {
  readonly partition: KafkaPartition;
  readonly replicas: readonly ReplicaEvidence[];
  /** The id of the leader, or why there is none. */
  readonly choice: number | Obstacle;
}

/**
 * Only this many partitions get times in the table, because each needs a request for its history.
 */
const MAX_TIMED = 20;

const RESTORE_NOTE =
  "A replica that left the ISR right after a restore may have left only because its restored session expired. That shows nothing about its log, but a later time shows when its broker failed or fell behind.";

/** One row for each replica of each partition, and a note if an ISR dates from a restore. */
export async function candidateTable(
  client: QuorateClient,
  proposals: readonly Proposal[],
): Promise<string[]> {
  const times = await Promise.all(
    proposals.slice(0, MAX_TIMED).map(({ partition }) => readEpochTimes(client, partition)),
  );
  const table = tableLines(
    ["PARTITION", "BROKER", "END OFFSET", "LEFT THE ISR", "CHOSEN", "STATE"],
    proposals.flatMap((proposal, i) => candidateRows(proposal, times[i])),
  );
  const hasRestored = proposals.some(({ partition }) =>
    partition.candidates?.some((one) => one.is_restored),
  );
  return hasRestored ? [...table, RESTORE_NOTE] : table;
}

/** The time in ms of each recent partition epoch. */
async function readEpochTimes(client: QuorateClient, partition: KafkaPartition) {
  // The history needs extra permissions and may be gone. Without it, the epochs still show the
  // order.
  const entries = await client.history
    .ofPartition(partition.topic_name, partition.partition_id)
    .first()
    .then(
      ({ value }) => value.data,
      () => [],
    );
  return new Map(
    entries.flatMap(({ changes, batch }) =>
      changes.flatMap(({ after }) =>
        after?.type === "PARTITION" ? [[after.partition_epoch, batch?.timestamp_ms] as const] : [],
      ),
    ),
  );
}

function candidateRows(
  { partition, replicas, choice }: Proposal,
  times: ReadonlyMap<number, number | undefined> | undefined,
) {
  const { topic_name: topic, partition_id: index, candidates = [], disk_problems = [] } = partition;
  return candidates.map(
    ({ broker_id: id, is_active: isActive, is_restored, left_isr_epoch: epoch }) => {
      const replica = replicas.find(({ brokerId }) => brokerId === id);
      const timeMs = epoch === null ? undefined : times?.get(epoch);
      const left = `partition epoch ${epoch}${timeMs === undefined ? "" : `, ${timeText(timeMs)}`}`;
      const unrecorded = partition.isr.includes(id) ? "still in it" : "never, or unknown";
      const recorded = epoch === null ? unrecorded : left;
      const problem = disk_problems.find((one) => one.broker_id === id)?.problem;
      const absence = replica === undefined ? "not registered" : "not active";
      return [
        `${topic}/${index}`,
        id,
        replica?.endOffset === undefined ? "unknown" : grouped(replica.endOffset),
        is_restored ? `${recorded} (after a restore)` : recorded,
        id === choice ? "yes" : "no",
        `${isActive ? "active" : absence}${problem ? `; ${DISK_PROBLEM_TEXTS[problem]}` : ""}`,
      ];
    },
  );
}

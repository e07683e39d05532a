/**
 * Once the faults have ended, an accepted operation completes, unless a rule of
 * docs/operating/moving-replicas.md forbids that. An operation that waits names its reasons. For
 * each of them, the records must show that the rule really applies.
 */

import type { MetadataRecord } from "../../../../src/protocol/metadata-record.ts";
import { partitionKey } from "../../messages/broker-disks.ts";
import { LoggedMinimums } from "../../world/logged-minimums.ts";
import type { LoggedPartition } from "../../world/logged-partitions.ts";
import { type CommittedEntry, type Invariant, InvariantBroken } from "../../world/observation.ts";

type Operation = Extract<MetadataRecord, { type: "operation" }>["data"];

interface Situation {
  readonly minimums: LoggedMinimums;
  /** Undefined if the reason concerns the whole operation. */
  readonly partition: LoggedPartition | undefined;
  readonly topic: string;
  /** The first number in the reason, which is the broker or the minimum that it is about. */
  readonly number: number;
}

type Rule = readonly [reason: RegExp, applies: (situation: Situation) => boolean];

/**
 * For rules about racks, maintenance and the operator's choices, which these records do not show.
 */
const trusted = () => true;

/** The first rule whose reason matches decides. */
const RULES: readonly Rule[] = [
  [/^The partition has no leader/, ({ partition }) => partition?.leader === -1],
  [/^Another client is reassigning/, ({ partition }) => isReassigning(partition)],
  [
    /^The rebalance waits/,
    ({ minimums, partition, topic }) =>
      partition !== undefined &&
      partition.isr.length <
        Math.min(minimums.usersMinimum(topic), partition.replicas.length - partition.adding.length),
  ],
  [
    /must be in sync before another one is removed/,
    ({ minimums, partition, number }) =>
      partition?.isr.includes(number) === false ||
      minimums.log.hasFailedDirectory(number) ||
      (partition !== undefined && minimums.log.lacksDirectory(partition, number)),
  ],
  [
    /fewer replicas than min.insync.replicas=|is below the topic's min.insync.replicas/,
    ({ minimums, topic }) => minimums.usersMinimum(topic) > 1,
  ],
  [/--accept outage/, ({ minimums, topic }) => !minimums.canBeHeld(topic)],
  [
    /^Broker \d+ has a failed log directory/,
    ({ minimums, number }) => minimums.log.hasFailedDirectory(number),
  ],
  [
    /^Broker \d+ is not registered/,
    ({ minimums, number }) => !minimums.log.registeredIds.has(number),
  ],
  [/--accept (rack-spread|mixed-racks)|^Too few brokers|is decommissioned|in maintenance/, trusted],
];

export class OperationsComplete implements Invariant {
  readonly name = "operations-complete";
  readonly #minimums = new LoggedMinimums();
  #operation: Operation | null = null;

  onCommitted({ records }: CommittedEntry): void {
    for (const record of records) {
      this.#minimums.apply(record);
      if (record.type === "operation") this.#operation = record.data;
    }
  }

  onOperationStuck(): void {
    const operation = this.#operation;
    // A client's reassignment pauses an operation, and only the operator resumes it.
    if (operation === null || operation.state === "paused") return;
    for (const move of operation.moves) this.#checkMove(operation, move);
    // The blockers of a cancelled operation no longer matter.
    if (operation.state !== "running") return;
    for (const blocker of operation.blockers) this.#checkBlocker(operation, blocker);
  }

  /** A copy needs a leader and a working disk. */
  #checkMove(operation: Operation, { topicId, partitionIndex }: Operation["moves"][number]): void {
    const { log } = this.#minimums;
    const partition = log.partitions.get(partitionKey(topicId, partitionIndex));
    if (partition !== undefined && isReassigning(partition)) {
      const { leader, adding } = partition;
      if (leader < 0 || adding.some((id) => log.hasFailedDirectory(id))) return;
    }
    const name = `${this.#minimums.nameOf(topicId)}-${partitionIndex}`;
    this.#fail(`${operation.description} does not finish its move of ${name}`);
  }

  #checkBlocker(operation: Operation, blocker: Operation["blockers"][number]): void {
    const { partitionIndex, reason } = blocker;
    const minimums = this.#minimums;
    const topicId = partitionIndex < 0 ? operation.topicId : blocker.topicId;
    const topic = minimums.nameOf(topicId);
    const partition = minimums.log.partitions.get(partitionKey(topicId, partitionIndex));
    const number = Number(/\d+/.exec(reason)?.[0]);
    const applies = RULES.find(([pattern]) => pattern.test(reason))?.[1];
    if (applies?.({ minimums, partition, topic, number })) return;
    const subject = partitionIndex < 0 ? "" : ` for ${topic}-${partitionIndex}`;
    const kind = applies === undefined ? "is not documented" : "does not apply";
    this.#fail(`${operation.description} waits${subject} with a reason that ${kind}: ${reason}`);
  }

  #fail(fact: string): never {
    throw new InvariantBroken(this.name, fact);
  }
}

function isReassigning(partition: LoggedPartition | undefined): boolean {
  return partition !== undefined && partition.adding.length + partition.removing.length > 0;
}

/** Planted bugs in the eligible leader replicas, and in the holds of min.insync.replicas. */

import { withUnevenTopics } from "../min-isr/min-isr-plan.ts";
import { FIRST_BROKER_ID, type Plan } from "../plan.ts";
import type { Mutant } from "./mutant.ts";

const CHANGE = "src/state/partitions/partition-change.ts";
const HOLD = "src/state/partitions/min-isr-hold.ts";
const HOLDS = "src/controller/active/min-isr-holds.ts";

/** The next broker freezes with each power failure, so that whole ISRs end up in their ELRs. */
function withPairsDown(base: Plan): Plan {
  const plan = withUnevenTopics(base);
  const faults = plan.faults.flatMap((fault): Plan["faults"] => {
    if (fault.kind !== "power-failure") return [fault];
    const broker = FIRST_BROKER_ID + ((fault.broker - FIRST_BROKER_ID + 1) % plan.brokers);
    return [fault, { kind: "broker-pause", atMs: fault.atMs, broker, forMs: 12_000 }];
  });
  return { ...plan, faults };
}

export const MIN_ISR_MUTANTS: readonly Mutant[] = [
  {
    name: "first-partition-caps-minimum",
    detectedBy: "partition-changes",
    description: "the replicas of partition 0 cap the minimum of every partition of the topic",
    patches: [
      {
        file: "src/state/partitions/topic-rules.ts",
        find: "minInsyncReplicas: rules.minInsyncReplicas,",
        replace:
          "minInsyncReplicas: Math.min(rules.minInsyncReplicas, view.partition(topicId, 0).replicas.length),",
      },
    ],
  },
  {
    name: "removed-replica-stays-eligible",
    detectedBy: "partition-changes",
    description: "a broker stays in the ELR after a reassignment has removed its replica",
    patches: [
      {
        file: CHANGE,
        find: "replicas.includes(id) && partition.replicas",
        replace: "partition.replicas",
      },
    ],
  },
  {
    name: "powerless-replica-stays-eligible",
    detectedBy: "messages-kept",
    description: "a broker stays in the ELR after its power failure",
    favour: withPairsDown,
    patches: [{ file: CHANGE, find: " && !uncleanShutdown.includes(id)", replace: "" }],
  },
  {
    name: "last-leader-forgotten",
    detectedBy: "partitions-have-leaders",
    description: "a partition with an empty ISR and ELR stays offline when its last leader returns",
    patches: [
      {
        file: "src/state/partitions/leader-election.ts",
        find: "applies ? lastKnownElr.find(canLead) : undefined",
        replace: "undefined",
      },
    ],
  },
  {
    name: "reassignment-without-hold",
    detectedBy: "copies-spare-producers",
    description: "a reassignment of Kafka's tool gets its hold only in a later batch",
    patches: [
      {
        file: "src/state/partitions/decide-alter-partition-reassignments.ts",
        find: "[...holds, ...alteration.records]",
        replace: "alteration.records",
      },
    ],
  },
  {
    name: "hold-not-taken-again",
    detectedBy: "copies-spare-producers",
    description: "a copy that began beside a short partition never gets its hold",
    patches: [
      {
        file: HOLDS,
        find: "records.push(...decision.records);",
        replace: "records.push(...decision.records.filter(({ data }) => data.value === null));",
      },
    ],
  },
  {
    name: "hold-outlasts-copy",
    detectedBy: "minimums-as-set",
    description: "the end of a copy does not end its hold",
    patches: [{ file: HOLDS, find: " || this.#watched.has(topicId))", replace: ")" }],
  },
  {
    name: "short-partition-held",
    detectedBy: "minimums-as-set",
    description: "a topic is held although one of its partitions waits for its replicas",
    patches: [{ file: HOLD, find: " && !hasShortPartition ?", replace: " ?" }],
  },
  {
    name: "own-minimum-held",
    detectedBy: "minimums-as-set",
    description: "a hold replaces the topic's own min.insync.replicas",
    patches: [
      {
        file: HOLD,
        find: " && !ownTopicConfigs(view, topic).has(MIN_INSYNC_REPLICAS)",
        replace: "",
      },
    ],
  },
  {
    name: "write-back-keeps-minimum",
    detectedBy: "minimums-as-set",
    description: "a held value that a client writes back becomes the topic's own",
    patches: [
      {
        file: "src/state/configs/decide-alterations.ts",
        find: "listsAll || requested.length > 1",
        replace: "false",
      },
    ],
  },
  {
    name: "replicated-partition-blocks-moves",
    detectedBy: "operations-complete",
    // After a short run some topics are still unreplicated when the last operation starts.
    favour: (plan) => ({ ...withUnevenTopics(plan), faultyEvents: 600, totalEvents: 0 }),
    description:
      "an operation stops halfway, because it will not hold a topic that it has partly replicated",
    patches: [
      {
        file: HOLD,
        find: "this.#last.canHold ??=",
        replace:
          "this.#last.canHold ??= [...view.partitions(topicId)].every((at) => originalCount(at.partition, false) === 1) &&",
      },
    ],
  },
];

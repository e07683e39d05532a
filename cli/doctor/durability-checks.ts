// Checks that acknowledged messages, and the offsets and transactions in Kafka's internal topics,
// would survive a power failure of one broker.

import { hasElr, SAFE_MIN_ISR } from "../../src/state/features/cluster-min-isr.ts";
import { ELR_FEATURE } from "../../src/state/features/features.ts";
import { METADATA_FEATURE, MetadataVersion } from "../../src/state/features/metadata-version.ts";
import { COMMANDS } from "../../src/state/model/operator-commands.ts";
import { type Facts, type InternalTopic, Missing, type PartitionFacts } from "./facts.ts";
import { notApplicable, notChecked, type Outcome, warning } from "./outcome.ts";

/** With fewer replicas, a topic must choose between losing messages and stopping with a broker. */
const SAFE_FACTOR = SAFE_MIN_ISR + 1;
const GUIDE = "docs/operating/add-brokers.md";

/**
 * The findings are in the order in which to follow them. The replicas come first, because a higher
 * minimum would stop the topics that have none to spare.
 */
export function checkPowerFailure({ partitions }: Facts): Outcome {
  if (partitions instanceof Missing) return notChecked(partitions.reason);
  const { brokers, features = {}, minIsr, internalTopics } = partitions;
  if (brokers.length < 2) return notApplicable("no partition has a second replica");
  const messages = [
    ...factorMessages(internalTopics ?? [], brokers.length),
    ...(internalTopics ?? []).flatMap(ownMinIsrMessages),
    ...clusterMessages(partitions),
  ];
  const feature = `eligible leader replicas are ${hasElr(features) ? "on" : "off"}`;
  const isPartial = minIsr === undefined || internalTopics?.every(isFullyRead) !== true;
  if (isPartial && messages.length === 0)
    return notApplicable(
      `${feature}, but you may not describe the configs of the cluster or its internal topics`,
    );
  return {
    observed: typeof minIsr === "number" ? `${feature}, min.insync.replicas=${minIsr}` : feature,
    findings: messages.map(warning),
  };
}

function isFullyRead({ ownMinIsr }: InternalTopic): boolean {
  return ownMinIsr !== undefined;
}

function factorMessages(topics: readonly InternalTopic[], brokerCount: number): string[] {
  const few = topics.filter(({ factor }) => factor < SAFE_FACTOR);
  if (few.length === 0) return [];
  const counts = few.map(({ name, factor }) => `${name} has ${factor}`).join(", ");
  const commands = few.map(
    ({ name }) =>
      `\`quorate topic alter ${name} --replication-factor ${SAFE_FACTOR} --execute --wait\``,
  );
  const run = brokerCount < SAFE_FACTOR ? "Add a third broker, and run" : "Run";
  return [
    `Kafka's internal topics need ${SAFE_FACTOR} replicas, but ${counts}. One broker's failure can stop the consumer groups or transactions that use them, or lose their state. ${run} ${commands.join(", then ")}. See ${GUIDE}.`,
  ];
}

function ownMinIsrMessages({ name, ownMinIsr }: InternalTopic): string[] {
  if (typeof ownMinIsr !== "number" || ownMinIsr >= SAFE_MIN_ISR) return [];
  return [
    `${name} has its own min.insync.replicas=${ownMinIsr}, so it can acknowledge what only one broker has. Once it has ${SAFE_FACTOR} replicas, run \`quorate config set min.insync.replicas=${SAFE_MIN_ISR} --topic ${name}\`.`,
  ];
}

function clusterMessages({ features = {}, minIsr }: PartitionFacts): string[] {
  const isLow = typeof minIsr === "number" && minIsr < SAFE_MIN_ISR;
  const low = `With the cluster-wide min.insync.replicas=${minIsr}, a partition can acknowledge messages that only one broker has, and lose them if that broker loses power. Give your topics ${SAFE_FACTOR} replicas, because a topic with ${SAFE_MIN_ISR} would stop while one of its brokers is down. Then run ${COMMANDS.setMinIsr(SAFE_MIN_ISR)}.`;
  if (hasElr(features)) return isLow ? [low] : [];
  const isTooOld = (features[METADATA_FEATURE] ?? 0) < MetadataVersion.ELIGIBLE_LEADER_REPLICAS;
  const sentences = [
    "Without eligible leader replicas, a power failure of one broker can erase acknowledged messages that another broker still has.",
    ...(isTooOld
      ? [
          `Upgrade the brokers to Kafka 4.0.1 or later, and run \`quorate feature upgrade ${METADATA_FEATURE} 4.0\`.`,
        ]
      : []),
    ...(typeof minIsr === "number"
      ? []
      : [
          `Unless the cluster has a value already, run ${COMMANDS.setMinIsr(SAFE_MIN_ISR)}, or use your brokers' value if that is higher.`,
        ]),
    `If no broker runs Kafka 4.0.0, turn the feature on with \`quorate feature upgrade ${ELR_FEATURE} 1\`.`,
  ];
  return [...(isLow ? [low] : []), sentences.join(" ")];
}

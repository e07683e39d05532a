// Checks that partitions accept messages, and that they would survive the loss of a rack or a power
// failure.

import { counted } from "../../client/sentences/words.ts";
import { hasElr, SAFE_MIN_ISR } from "../../src/state/features/cluster-min-isr.ts";
import { ELR_FEATURE } from "../../src/state/features/features.ts";
import { METADATA_FEATURE, MetadataVersion } from "../../src/state/features/metadata-version.ts";
import { COMMANDS } from "../../src/state/model/operator-commands.ts";
import { type Facts, Missing } from "./facts.ts";
import {
  healthFindings,
  notApplicable,
  notChecked,
  type Outcome,
  unknown,
  warning,
} from "./outcome.ts";

export function checkPartitions(facts: Facts): Outcome {
  const { partitions } = facts;
  const findings = healthFindings(facts, "brokers");
  if (partitions instanceof Missing)
    return { observed: "", findings: [...findings, unknown(partitions.reason)] };
  const { counts, brokers } = partitions;
  return {
    observed: `${counted(counts.partitions, "partition")} on ${counted(brokers.length, "broker")}`,
    findings,
  };
}

export function checkPowerFailure({ partitions }: Facts): Outcome {
  if (partitions instanceof Missing) return notChecked(partitions.reason);
  const { brokers, features = {} } = partitions;
  if (hasElr(features)) return { observed: "eligible leader replicas are on", findings: [] };
  if (brokers.length < 2) return notApplicable("no partition has a second replica");
  const isTooOld = (features[METADATA_FEATURE] ?? 0) < MetadataVersion.ELIGIBLE_LEADER_REPLICAS;
  const sentences = [
    "A power failure of one broker can erase acknowledged messages that another broker still has.",
    ...(isTooOld
      ? [
          `Upgrade the brokers to Kafka 4, and run \`quorate feature upgrade ${METADATA_FEATURE} 4.0\`.`,
        ]
      : []),
    `Unless the cluster has a value already, run ${COMMANDS.setMinIsr(SAFE_MIN_ISR)}, or use your brokers' value if that is higher.`,
    `Then run \`quorate feature upgrade ${ELR_FEATURE} 1\`.`,
  ];
  return { observed: "eligible leader replicas are off", findings: [warning(sentences.join(" "))] };
}

export function checkRacks({ partitions }: Facts): Outcome {
  if (partitions instanceof Missing) return notChecked(partitions.reason);
  const { brokers, rackViolations } = partitions;
  const racks = new Set(brokers.map(({ rack }) => rack));
  if (racks.size < 2) return notApplicable("the brokers are not in several racks");
  if (rackViolations instanceof Missing) return notChecked(rackViolations.reason);
  const message = `${counted(rackViolations, "partition has", "partitions have")} more replicas in one rack than necessary. \`quorate rebalance\` plans the repair.`;
  return {
    observed: counted(racks.size, "rack"),
    findings: rackViolations > 0 ? [warning(message)] : [],
  };
}

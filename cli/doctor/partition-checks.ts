// Checks that partitions accept messages, and that they would survive the loss of a rack.

import { counted } from "../../client/sentences/words.ts";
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

// Checks that partitions accept messages, and that their replicas are spread over the racks.

import { brokerDiskSentences } from "../../client/sentences/disks.ts";
import { counted } from "../../client/sentences/words.ts";
import { type Facts, Missing } from "./facts.ts";
import { critical, notApplicable, notChecked, type Outcome, warning } from "./outcome.ts";

const STATES = [
  ["offline", critical, "offline. Start the brokers of the replicas"],
  [
    "under_min_isr",
    critical,
    "under min ISR, so producers with acks=all fail. Start the missing brokers",
  ],
  ["at_min_isr", warning, "at min ISR. Stop no further broker"],
] as const;
const OFFLINE_WITH_DISKS = "offline. `quorate why <topic> <partition>` names what each one needs";

export function checkPartitions({ partitions }: Facts): Outcome {
  if (partitions instanceof Missing) return notChecked(partitions.reason);
  const { counts, brokers, replicaCounts } = partitions;
  const disks = brokers.flatMap((broker) =>
    brokerDiskSentences(
      broker,
      replicaCounts?.find((one) => one.broker_id === broker.broker_id),
    ),
  );
  const findings = STATES.flatMap(([state, finding, text]) => {
    const count = counts[`${state}_partitions`];
    const list = `quorate partition list --state ${state.replaceAll("_", "-")}`;
    const advice = disks.length > 0 && state === "offline" ? OFFLINE_WITH_DISKS : text;
    return count
      ? finding(`${counted(count, "partition is", "partitions are")} ${advice}; see \`${list}\`.`)
      : [];
  });
  findings.push(...disks.map(warning));
  for (const { broker_id: id, maintenance } of brokers) {
    if (maintenance === undefined) continue;
    findings.push(
      warning(
        `Broker ${id} is in maintenance for ${maintenance.holder} (${maintenance.state}). If that work has ended, see docs/operating/rolling-restart.md#if-a-script-fails.`,
      ),
    );
  }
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

/** Partitions with their leader, replicas and health. */

import type { KafkaPartition } from "../../client/quorate-client.ts";
import { DISK_PROBLEM_TEXTS } from "../../client/sentences/disks.ts";
import { idSet } from "../../client/sentences/words.ts";
import { href, topicPath } from "../state/location.ts";
import { Table } from "./layout.tsx";
import { PartitionLink, State, type Tone } from "./text.tsx";

/** The states by which the API counts and lists partitions. */
export const PARTITION_STATES = [
  { state: "offline", title: "Offline", tone: "critical", none: "No partition is offline" },
  {
    state: "under_min_isr",
    title: "Under min ISR",
    tone: "critical",
    none: "No partition with a leader is under min ISR",
  },
  {
    state: "at_min_isr",
    title: "At min ISR",
    tone: "warning",
    none: "No under-replicated partition is at min ISR",
  },
  {
    state: "under_replicated",
    title: "Under-replicated",
    tone: "warning",
    none: "No partition with a leader is under-replicated",
  },
  {
    state: "non_preferred_leader",
    title: "Leader not preferred",
    tone: "info",
    none: "No partition has a leader other than its preferred replica",
  },
  {
    state: "reassigning",
    title: "Reassigning",
    tone: "info",
    none: "No reassignment is in progress",
  },
] as const;

export function healthOf(
  partition: Pick<
    KafkaPartition,
    "leader_id" | "replica_ids" | "isr" | "min_isr_state" | "adding_replicas" | "removing_replicas"
  >,
): readonly [Tone, string] {
  const { leader_id: leader, replica_ids: replicas, isr } = partition;
  if (leader < 0) return ["critical", "offline"];
  if (partition.min_isr_state === "under_min_isr") return ["critical", "under min ISR"];
  if (partition.min_isr_state === "at_min_isr") return ["warning", "at min ISR"];
  if (partition.adding_replicas.length + partition.removing_replicas.length > 0)
    return ["info", "reassigning"];
  if (isr.length < replicas.length) return ["warning", "under-replicated"];
  return ["info", leader === replicas[0] ? "healthy" : "leader not preferred"];
}

export function Health({ partition }: { partition: KafkaPartition }) {
  const [tone, text] = healthOf(partition);
  const disks = (partition.disk_problems ?? []).map(
    ({ broker_id: id, problem }) => `replica ${id} is ${DISK_PROBLEM_TEXTS[problem]}`,
  );
  return <State tone={tone}>{[text, ...disks].join("; ")}</State>;
}

export function Leader({
  partition: {
    leader_id: leader,
    replica_ids: [preferred],
  },
}: {
  partition: KafkaPartition;
}) {
  if (leader < 0) return <>none</>;
  return (
    <span>
      <b>{leader}</b>
      {leader !== preferred && <span class="muted"> (prefers {preferred})</span>}
    </span>
  );
}

/** The replicas in their order. Those outside the ISR are struck through. */
export function Replicas({ partition: { replica_ids: ids, isr } }: { partition: KafkaPartition }) {
  return (
    <span class="replicas">
      {ids.map((id) =>
        isr.includes(id) ? (
          <span key={id}>{id}</span>
        ) : (
          <s key={id} title={`Broker ${id} is not in the ISR`}>
            {id}
          </s>
        ),
      )}
    </span>
  );
}

export function PartitionTable({ rows }: { rows: readonly KafkaPartition[] }) {
  return (
    <Table
      isWide
      rows={rows}
      keyOf={(row) => `${row.topic_name}/${row.partition_id}`}
      columns={[
        [
          "Partition",
          (row) => <PartitionLink topic={row.topic_name} partition={row.partition_id} />,
        ],
        ["Leader", (row) => <Leader partition={row} />],
        ["Replicas", (row) => <Replicas partition={row} />],
        ["ISR", (row) => idSet(row.isr)],
        rows.some(({ elr }) => elr.length > 0) && ["ELR", (row) => idSet(row.elr)],
        ["State", (row) => <Health partition={row} />],
        [
          "History",
          (row) => (
            <a href={href(topicPath(row.topic_name, row.partition_id))} tabIndex={-1}>
              Why?
            </a>
          ),
          "number",
        ],
      ]}
    />
  );
}

/** The operation that moves replicas: its progress, its current moves, and what blocks it. */

import type { KafkaOperation } from "../../client/quorate-client.ts";
import {
  hasEnded,
  operationPace,
  operationProgress,
  operationTitle,
  rateText,
} from "../../client/sentences/operations.ts";
import { duration, grouped } from "../../client/sentences/words.ts";
import { href } from "../state/location.ts";
import { type Read, useQuery } from "../state/query.ts";
import { api } from "../state/session.ts";
import { Facts, Section, Table } from "./layout.tsx";
import { Loaded } from "./loaded.tsx";
import { Prose } from "./prose.tsx";
import { PartitionLink, State, Time } from "./text.tsx";

type Position = Pick<KafkaOperation["blockers"][number], "topic_name" | "partition_id">;

const loadOperation = async (read: Read) => (await api().operations.current(read)).value;

/** Shows the progress of the current operation, or nothing if there is none. */
export function OperationSummary() {
  const { value: operation } = useQuery([], loadOperation, { pauseMs: 1000 });
  if (!operation || hasEnded(operation)) return null;
  return (
    <Section title="Operation" aside={<a href={href("/brokers")}>Moves and brokers</a>}>
      <Progress operation={operation} />
    </Section>
  );
}

/**
 * Loads the current or most recent operation. It polls, because a move can age or stall without
 * anything being written to the log.
 */
export function useOperation() {
  return useQuery([], loadOperation, { reloadOn: "timer", pauseMs: 2000 });
}

interface OperationProps {
  readonly query: ReturnType<typeof useOperation>;
}

/** The progress bar at the top of a screen that shows `OperationDetails` further down. */
export function RunningProgress({ query: { value: operation } }: OperationProps) {
  return operation && !hasEnded(operation) ? <Progress operation={operation} /> : null;
}

export function OperationDetails({ query }: OperationProps) {
  const operation = query.value;
  if (!operation) return <div aria-busy={query.isLoading} />;
  const endedMs = operation.ended_timestamp_ms;
  return (
    <Section title={hasEnded(operation) ? "Last operation" : "Operation"}>
      <Loaded query={query}>
        {() => (
          <>
            {hasEnded(operation) && <Progress operation={operation} />}
            <Facts
              facts={{
                Started: <Time ms={operation.started_timestamp_ms} isFull />,
                Ended: endedMs !== null && <Time ms={endedMs} isFull />,
                By: operation.principal,
                Rate: rateText(operation.rate_bytes_per_second),
              }}
            />
            {operation.blocked_count > 0 && <Blockers operation={operation} />}
            {operation.moves.length > 0 && <Moves moves={operation.moves} />}
          </>
        )}
      </Loaded>
    </Section>
  );
}

function Progress({ operation }: { operation: KafkaOperation }) {
  const {
    state,
    is_stalled: isStalled,
    finished_moves: finished,
    remaining_moves: remaining,
  } = operation;
  const stateText = (state === "running" && operationPace(operation)) || state;
  return (
    <div class="progress">
      <p>
        <State tone={isStalled || state === "paused" ? "warning" : "info"}>
          The {operationTitle(operation)} is {stateText}: {operationProgress(operation)}.
        </State>{" "}
        <Prose text={operation.pause_reason ?? ""} />
      </p>
      {!hasEnded(operation) && (
        <progress aria-label="Finished moves" value={finished} max={finished + (remaining ?? 1)} />
      )}
    </div>
  );
}

function Blockers({
  operation: { blockers, blocked_count: count },
}: {
  operation: KafkaOperation;
}) {
  return (
    <>
      <h3>Blocked</h3>
      <ul>
        {blockers.map((blocker, index) => (
          <li key={index}>
            {partitionLink(blocker)} <Prose text={blocker.reason} />
          </li>
        ))}
      </ul>
      {count > blockers.length && <p class="note">And {grouped(count - blockers.length)} more.</p>}
    </>
  );
}

function Moves({ moves }: Pick<KafkaOperation, "moves">) {
  return (
    <Table
      isWide
      rows={moves}
      keyOf={(move) => moves.indexOf(move)}
      columns={[
        ["Moving partition", (move) => partitionLink(move) ?? "hidden"],
        ["Replicas", (move) => `${move.from_replicas.join(", ")} → ${move.to_replicas.join(", ")}`],
        ["Age", (move) => duration(move.age_ms)],
        [
          "Progress",
          ({ stall_reason: reason, slow_reason: advice }) => (
            <State tone={reason === null ? "info" : "warning"}>
              <Prose text={reason ?? advice ?? "copying"} />
            </State>
          ),
        ],
      ]}
    />
  );
}

/** Null if the user may not describe the topic, or if a blocker concerns no single partition. */
function partitionLink({ topic_name: topic, partition_id: partition }: Position) {
  return topic === null || partition === null ? null : (
    <PartitionLink topic={topic} partition={partition} />
  );
}

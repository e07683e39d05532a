/** Controllers and brokers as replicas of the metadata log. */

import type { KafkaBroker, KafkaQuorum, QuorumReplica } from "../../src/client/quorate-client.ts";
import { brokerState, counted, grouped } from "../../src/client/sentences/words.ts";
import { ageText, SILENT_AFTER_MS } from "../parts/broker-state.tsx";
import { Table } from "../parts/layout.tsx";
import { BrokerLink, State } from "../parts/text.tsx";
import { href } from "../state/location.ts";
import { useQuery } from "../state/query.ts";
import { api } from "../state/session.ts";
import { faults } from "../state/voters.ts";

export interface QuorumNode {
  readonly id: number;
  readonly state: string;
  readonly isHealthy: boolean;
  readonly lag: number | null;
  readonly fetchAgeMs: number | null;
}

/** The quorum now or at an offset. */
export interface QuorumView {
  readonly leaderId: number | undefined;
  readonly epoch: number | undefined;
  readonly sinceMs: number | undefined;
  readonly voterIds: readonly number[];
  /** Null in the past: the log does not record fetches. */
  readonly live: KafkaQuorum | null;
}

const MAX_BROKERS = 7;

export function controllerNodes({ voterIds, leaderId, live }: QuorumView): QuorumNode[] {
  return voterIds.map((id) => {
    const node = nodeOf(id, id === leaderId ? "leader" : "follower", live);
    const [fault] = faults.value.filter(({ controllerId }) => controllerId === id);
    if (live === null || fault === undefined) return node;
    return {
      ...node,
      state: fault.name === "controller-down" ? "silent" : "faulty",
      isHealthy: false,
    };
  });
}

/** From the registrations, because a new leader does not know the observers that have stopped fetching. */
export function brokerNodes(
  { live }: Pick<QuorumView, "live">,
  brokers: readonly KafkaBroker[],
): QuorumNode[] {
  return brokers.map((broker) => {
    const state = brokerState(broker);
    const node = nodeOf(broker.broker_id, state, live);
    if (state !== "active") return { ...node, state, isHealthy: false };
    return node.fetchAgeMs === null ? { ...node, state, isHealthy: true } : node;
  });
}

/** The observers that fetch and are not registered as brokers. */
export function otherObservers(
  { live }: QuorumView,
  brokers: readonly KafkaBroker[],
): QuorumNode[] {
  const ids = new Set(live?.observers.map(({ replica_id: id }) => id));
  for (const { broker_id: id } of brokers) ids.delete(id);
  return [...ids]
    .map((id) => nodeOf(id, "observer", live))
    .filter(({ state }) => state !== "silent");
}

function nodeOf(id: number, state: string, live: KafkaQuorum | null): QuorumNode {
  const unknown = { id, state, isHealthy: true, lag: null, fetchAgeMs: null };
  if (live === null) return unknown;
  const fetchedMs = (replica: QuorumReplica): number => replica.last_fetch_timestamp_ms;
  const [replica] = [...live.voters, ...live.observers]
    .filter((one) => one.replica_id === id)
    .sort((a, b) => fetchedMs(b) - fetchedMs(a));
  if (replica === undefined || fetchedMs(replica) < 0)
    return { ...unknown, state: "silent", isHealthy: false };
  // The leader reports its own clock as its last fetch. That of the browser can differ.
  const nowMs = Math.max(...live.voters.map(fetchedMs));
  const node = { ...unknown, lag: replica.lag, fetchAgeMs: nowMs - fetchedMs(replica) };
  if (node.fetchAgeMs >= SILENT_AFTER_MS) return { ...node, state: "silent", isHealthy: false };
  const isBehind =
    replica.lag > 0 && nowMs - replica.last_caught_up_timestamp_ms >= SILENT_AFTER_MS;
  return isBehind ? { ...node, state: "behind", isHealthy: false } : node;
}

function NodeTable({
  nodes,
  kind,
  isLive,
}: {
  nodes: readonly QuorumNode[];
  kind: "Voter" | "Observer";
  isLive: boolean;
}) {
  return (
    <Table
      rows={nodes}
      keyOf={({ id }) => id}
      columns={[
        [kind, ({ id }) => (kind === "Voter" ? `controller ${id}` : <BrokerLink id={id} />)],
        [
          "State",
          ({ state, isHealthy }) =>
            state === "leader" ? (
              <b>leader</b>
            ) : (
              <State tone={isHealthy ? "info" : "warning"}>{state}</State>
            ),
        ],
        isLive && ["Lag", ({ lag }) => (lag === null ? "–" : grouped(lag)), "number"],
        isLive && [
          "Last fetch",
          ({ fetchAgeMs, state }) => (state === "leader" ? "–" : ageText(fetchAgeMs)),
          "number",
        ],
      ]}
    />
  );
}

export function ControllerTable({ quorum }: { quorum: QuorumView }) {
  const nodes = controllerNodes(quorum);
  const spare =
    nodes.filter(({ isHealthy }) => isHealthy).length - Math.floor(nodes.length / 2) - 1;
  const tolerance =
    spare > 0
      ? `The quorum survives the loss of ${counted(spare, "controller")}.`
      : "The loss of one more controller stops the quorum.";
  if (nodes.length === 0)
    return <p class="note">The election before this offset is no longer in the log.</p>;
  return (
    <>
      <NodeTable nodes={nodes} kind="Voter" isLive={quorum.live !== null} />
      <p class="note">
        {quorum.live === null ? "Lag and fetch times are not recorded for the past." : tolerance}
      </p>
    </>
  );
}

/** Names those of `observers` that are registered as controllers. */
export function ObservingControllers({ observers }: { observers: readonly QuorumNode[] }) {
  const { value: registered = [] } = useQuery([], (read) => api().controllers.list(read).all());
  const sentences = observers
    .filter(({ id }) => registered.some(({ controller_id }) => controller_id === id))
    .map(({ id, lag }) => `Controller ${id} observes, ${counted(lag ?? 0, "record")} behind.`);
  return sentences.length === 0 ? null : <p class="note">{sentences.join(" ")}</p>;
}

export function ObserverTable({
  quorum,
  brokers,
}: {
  quorum: QuorumView;
  brokers: readonly KafkaBroker[];
}) {
  const nodes = brokerNodes(quorum, brokers);
  if (nodes.length === 0) return <p class="note">None is registered.</p>;
  if (nodes.length > MAX_BROKERS) nodes.sort((a, b) => Number(a.isHealthy) - Number(b.isHealthy));
  return (
    <>
      <NodeTable
        nodes={nodes.slice(0, MAX_BROKERS)}
        kind="Observer"
        isLive={quorum.live !== null}
      />
      <p class="note">
        {quorum.live !== null && "Lag is the number of metadata records that a node is behind. "}
        {nodes.length > MAX_BROKERS && <a href={href("/brokers")}>All {nodes.length} brokers</a>}
      </p>
    </>
  );
}

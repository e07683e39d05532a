/** Controllers and brokers as replicas of the metadata log. */

import type { KafkaBroker, KafkaQuorum, QuorumReplica } from "../../client/quorate-client.ts";
import { joiningNodes } from "../../client/sentences/voters.ts";
import { brokerState, counted, grouped } from "../../client/sentences/words.ts";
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
    const role = leaderId === undefined ? "voter" : "follower";
    const node = nodeOf(id, id === leaderId ? "leader" : role, live, "voters");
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
    const node = nodeOf(broker.broker_id, state, live, "observers");
    if (state === "active" && node.fetchAgeMs !== null) return node;
    return { ...fromHeartbeat(node, broker, live), state, isHealthy: state === "active" };
  });
}

/** A broker on HTTP does not fetch from the leader, and reports its offset in heartbeats. */
function fromHeartbeat(
  node: QuorumNode,
  broker: KafkaBroker,
  live: KafkaQuorum | null,
): QuorumNode {
  const { metadata_offset: offset = null, heartbeat_age_ms: fetchAgeMs = null } = broker;
  if (live === null || node.fetchAgeMs !== null) return node;
  const lag = offset === null ? null : Math.max(live.high_watermark - 1 - offset, 0);
  return { ...node, lag, fetchAgeMs };
}

/** An observer with the id of a voter has another directory, and does not count for it. */
function nodeOf(
  id: number,
  state: string,
  live: KafkaQuorum | null,
  among: "voters" | "observers",
): QuorumNode {
  const unknown = { id, state, isHealthy: true, lag: null, fetchAgeMs: null };
  if (live === null) return unknown;
  const fetchedMs = (replica: QuorumReplica): number => replica.last_fetch_timestamp_ms;
  const [replica] = live[among]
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
      : nodes.length === 1
        ? "The quorum has one controller, and stops without it."
        : `The loss of one ${nodes.every(({ isHealthy }) => isHealthy) ? "" : "more "}controller stops the quorum.`;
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

/** Reads the registered controllers only while a node joins. */
export function JoiningNodes({
  live,
  brokers,
}: {
  live: KafkaQuorum;
  brokers: readonly KafkaBroker[];
}) {
  const brokerIds = brokers.map(({ broker_id: id }) => id);
  const isAny = joiningNodes(live, { brokerIds, controllerIds: [] }).length > 0;
  return isAny ? <JoiningList live={live} brokerIds={brokerIds} /> : null;
}

function JoiningList({ live, brokerIds }: { live: KafkaQuorum; brokerIds: readonly number[] }) {
  const { value: registered } = useQuery([], (read) => api().controllers.list(read).all());
  if (registered === undefined) return null;
  const controllerIds = registered.map(({ controller_id: id }) => id);
  return (
    <ul class="joining">
      {joiningNodes(live, { brokerIds, controllerIds }).map(({ replica, percent, text }) => (
        <li key={`${replica.replica_id} ${replica.directory_id}`}>
          {text}
          {percent !== null && (
            <progress max={100} value={percent} aria-label={`Log of node ${replica.replica_id}`} />
          )}
        </li>
      ))}
    </ul>
  );
}

export function ObserverTable({
  quorum,
  brokers,
}: {
  quorum: QuorumView;
  brokers: readonly KafkaBroker[];
}) {
  const fetchingIds = quorum.live?.observers.map((one) => one.replica_id);
  const hasOthers = brokers.some((one) => fetchingIds?.includes(one.broker_id) === false);
  // Heartbeats are not in the log, so `brokers` is not read again after them.
  const heard = useQuery(
    [hasOthers],
    async (read) =>
      hasOthers && read.atOffset === undefined
        ? api()
            .brokers.list({ ...read, includeHeartbeatAge: true })
            .all()
        : [],
    { reloadOn: "timer", pauseMs: 2000 },
  );
  const heartbeats = new Map(heard.value?.map((one) => [one.broker_id, one]));
  const nodes = brokerNodes(
    quorum,
    brokers.map((one) => ({ ...heartbeats.get(one.broker_id), ...one })),
  );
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

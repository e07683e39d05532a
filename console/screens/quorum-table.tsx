/** The status screen's tables of controllers and brokers, with their lag in the metadata log. */

import type { FailedRead } from "../../client/http/unavailable.ts";
import type { KafkaBroker, KafkaQuorum, QuorumReplica } from "../../client/quorate-client.ts";
import type { HealthFinding } from "../../client/sentences/health.ts";
import { joiningNodes } from "../../client/sentences/voters.ts";
import { brokerState, counted, grouped } from "../../client/sentences/words.ts";
import { ageText } from "../parts/broker-state.tsx";
import { Table } from "../parts/layout.tsx";
import { BrokerLink, State } from "../parts/text.tsx";
import { href } from "../state/location.ts";
import { useQuery } from "../state/query.ts";
import { api } from "../state/session.ts";
import { faults } from "../state/voters.ts";

interface QuorumNode {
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
  /** Null when showing the past, because the log does not record fetches. */
  readonly live: KafkaQuorum | null;
  /** Why the leader commits no changes, although it answers reads. */
  readonly outage: string | null;
  readonly failedReads: readonly FailedRead[];
}

type Progress = Pick<QuorumNode, "lag" | "fetchAgeMs">;

const MAX_BROKERS = 7;

function controllerNodes(
  { voterIds, leaderId, live }: QuorumView,
  findings: readonly HealthFinding[],
): QuorumNode[] {
  return voterIds.map((id) => {
    const problem = findings.find(({ voter }) => voter?.id === id)?.voter?.state;
    const state = problem ?? (id === leaderId ? "leader" : "voter");
    return { id, state, isHealthy: problem === undefined, ...fromFetch(id, live, "voters") };
  });
}

/**
 * Builds a row for each registered broker. The leader's list of observers is not enough, because a
 * new leader does not know about brokers that have stopped fetching.
 */
export function brokerNodes(
  { live }: Pick<QuorumView, "live">,
  brokers: readonly KafkaBroker[],
): QuorumNode[] {
  return brokers.map((broker) => {
    const state = brokerState(broker);
    const fetched = fromFetch(broker.broker_id, live, "observers");
    const progress = live && fetched.fetchAgeMs === null ? fromHeartbeat(broker, live) : fetched;
    return { id: broker.broker_id, state, isHealthy: state === "active", ...progress };
  });
}

/** An HTTP broker does not fetch from the leader, and reports its offset in heartbeats. */
function fromHeartbeat(broker: KafkaBroker, live: KafkaQuorum): Progress {
  const { metadata_offset: offset = null, heartbeat_age_ms: fetchAgeMs = null } = broker;
  const lag = offset === null ? null : Math.max(live.high_watermark - 1 - offset, 0);
  return { lag, fetchAgeMs };
}

/**
 * Returns a node's progress from its latest fetch. It searches only one list, because an observer
 * with a voter's ID has a different directory, and its fetches do not count for that voter.
 */
function fromFetch(id: number, live: KafkaQuorum | null, among: "voters" | "observers"): Progress {
  const unknown = { lag: null, fetchAgeMs: null };
  if (live === null) return unknown;
  const fetchedMs = (replica: QuorumReplica): number => replica.last_fetch_timestamp_ms;
  const [replica] = live[among]
    .filter((one) => one.replica_id === id)
    .sort((a, b) => fetchedMs(b) - fetchedMs(a));
  if (replica === undefined || fetchedMs(replica) < 0) return unknown;
  // The browser's clock may differ from the leader's, which the leader reports as its own last
  // fetch time.
  const nowMs = Math.max(...live.voters.map(fetchedMs));
  return { lag: replica.lag, fetchAgeMs: nowMs - fetchedMs(replica) };
}

function NodeTable({
  nodes,
  kind,
  isLive,
}: {
  nodes: readonly QuorumNode[];
  kind: "Controller" | "Broker";
  isLive: boolean;
}) {
  return (
    <Table
      rows={nodes}
      keyOf={({ id }) => id}
      columns={[
        [kind, ({ id }) => (kind === "Controller" ? `controller ${id}` : <BrokerLink id={id} />)],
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

export function ControllerTable({
  quorum,
  findings,
}: {
  quorum: QuorumView;
  findings: readonly HealthFinding[];
}) {
  const nodes = controllerNodes(quorum, findings);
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
      <NodeTable nodes={nodes} kind="Controller" isLive={quorum.live !== null} />
      <p class="note">
        {quorum.live === null ? "Lag and fetch times are not recorded for the past." : tolerance}
      </p>
    </>
  );
}

/** Lists the nodes that are joining the quorum. It makes no request unless there are any. */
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

/**
 * Adds heartbeat details to the brokers. They are loaded only when needed: if a broker does not
 * fetch from the leader, or if all brokers have gone silent.
 */
export function useHeartbeats(quorum: QuorumView, brokers: readonly KafkaBroker[]): KafkaBroker[] {
  const fetchingIds = quorum.live?.observers.map((one) => one.replica_id);
  const hasOthers = brokers.some((one) => fetchingIds?.includes(one.broker_id) === false);
  const isNeeded = hasOthers || faults.value.some(({ name }) => name === "brokers-silent");
  // Heartbeats are not written to the log, so they do not trigger a reload. We have to poll.
  const heard = useQuery(
    [isNeeded],
    async (read) =>
      isNeeded && read.atOffset === undefined
        ? api()
            .brokers.list({ ...read, includeHeartbeatAge: true })
            .all()
        : [],
    { reloadOn: "timer", pauseMs: 2000 },
  );
  const heartbeats = new Map(heard.value?.map((one) => [one.broker_id, one]));
  return brokers.map((one) => ({ ...heartbeats.get(one.broker_id), ...one }));
}

export function BrokerTable({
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
      <NodeTable nodes={nodes.slice(0, MAX_BROKERS)} kind="Broker" isLive={quorum.live !== null} />
      <p class="note">
        {quorum.live !== null && "Lag is the number of metadata records that a node is behind. "}
        {nodes.length > MAX_BROKERS && <a href={href("/brokers")}>All {nodes.length} brokers</a>}
      </p>
    </>
  );
}

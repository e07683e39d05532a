/** All brokers, and one broker with its history and its replicas. */

import type { KafkaBroker } from "../../client/quorate-client.ts";
import { brokerDiskSentences, brokerStateWithDisks } from "../../client/sentences/disks.ts";
import { counted, grouped, noneVisible, parseBrokerId } from "../../client/sentences/words.ts";
import { ageText, BrokerState, NoBrokers } from "../parts/broker-state.tsx";
import { Commands, curl, curlRead, kafkaTool, quorate } from "../parts/commands.tsx";
import { Search } from "../parts/fields.tsx";
import { HistorySection, useHistory } from "../parts/history-list.tsx";
import { Empty, Facts, Heading, More, Section, Table } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { OperationDetails, RunningProgress, useOperation } from "../parts/operation-progress.tsx";
import { PartitionTable } from "../parts/partition-table.tsx";
import { Prose } from "../parts/prose.tsx";
import { ReplicaChart } from "../parts/replica-chart.tsx";
import { BrokerLink } from "../parts/text.tsx";
import { contains } from "../state/input.ts";
import { atOffset, href, param } from "../state/location.ts";
import { type Read, rowLimit, useQuery, useRows } from "../state/query.ts";
import { api } from "../state/session.ts";
import { brokerNodes } from "./quorum-table.tsx";

const HEARTBEAT_POLL = { reloadOn: "timer", pauseMs: 2000 } as const;

const withHeartbeat = (read: Read) => ({
  ...read,
  includeHeartbeatAge: read.atOffset === undefined || undefined,
});

function heartbeatText({ heartbeat_age_ms: ageMs }: KafkaBroker): string {
  if (ageMs === undefined) return "not recorded";
  return ageMs === null ? "no session" : ageText(ageMs);
}

function listenerTexts({ listeners }: KafkaBroker): string[] {
  return listeners.map(({ name, host, port }) => `${name}://${host}:${port}`);
}

function addressText({ host, port }: KafkaBroker): string {
  return host === null ? "none" : `${host}:${port}`;
}

/**
 * A number must be a whole ID, rack or port. Otherwise 12 would match every broker at 127.0.0.1.
 */
function matches(broker: KafkaBroker, search: string): boolean {
  const { broker_id: id, rack, port } = broker;
  const number = parseBrokerId(search);
  if (number !== undefined) return number === id || search === rack || search === String(port);
  const cells = [
    ...(rack === null ? ["none", "no rack"] : [`rack ${rack}`]),
    addressText(broker),
    ...listenerTexts(broker),
    brokerStateWithDisks(broker),
  ];
  return cells.some((cell) => contains(cell, search));
}

export function BrokersScreen() {
  const query = useQuery(
    [],
    (read) => api().brokers.list(withHeartbeat(read)).all(),
    HEARTBEAT_POLL,
  );
  const quorum = useQuery(
    [],
    async (read) => (read.atOffset === undefined ? (await api().quorum.get(read)).value : null),
    HEARTBEAT_POLL,
  );
  const operation = useOperation();
  const lagOf = (broker: KafkaBroker) => {
    const lag = brokerNodes({ live: quorum.value ?? null }, [broker])[0]?.lag ?? null;
    return lag === null ? "–" : grouped(lag);
  };
  const text = param("q")?.trim() ?? "";
  return (
    <div aria-busy={quorum.isLoading}>
      <Heading
        title="Brokers"
        about={query.value ? `${counted(query.value.length, "broker")} registered` : "\u00a0"}
      >
        <Search name="q" label="Id, rack, host or state" />
      </Heading>
      <RunningProgress query={operation} />
      <Loaded query={query}>
        {(brokers) => {
          if (brokers.length === 0) return <NoBrokers />;
          const rows = brokers.filter((one) => matches(one, text));
          if (rows.length === 0) return <Empty title={`No broker matches "${text}".`} />;
          return (
            <>
              <Table
                isWide
                rows={rows.slice(0, rowLimit())}
                keyOf={(row) => row.broker_id}
                columns={[
                  ["Broker", (row) => <BrokerLink id={row.broker_id} />],
                  ["State", (row) => <BrokerState broker={row} />],
                  atOffset.value === undefined && ["Last heartbeat", heartbeatText],
                  atOffset.value === undefined && ["Metadata lag", lagOf, "number"],
                  ["Rack", (row) => row.rack ?? "none"],
                  ["Address", addressText],
                ]}
              />
              <More hasMore={rows.length > rowLimit()} advice="Search to find others." />
              {atOffset.value !== undefined && (
                <p class="note">Lag and heartbeats are not recorded for the past.</p>
              )}
              <ReplicaChart brokerIds={rows.slice(0, rowLimit()).map((row) => row.broker_id)} />
            </>
          );
        }}
      </Loaded>
      <OperationDetails query={operation} />
      <Commands
        tasks={{
          List: [curlRead("/brokers"), kafkaTool("broker-api-versions", "| grep id:")],
          "Plan a rebalance": [quorate("rebalance")],
        }}
      />
    </div>
  );
}

export function BrokerScreen({ id }: { id: number }) {
  const query = useQuery([], (read) => api().brokers.get(id, withHeartbeat(read)), HEARTBEAT_POLL);
  const counts = useQuery([], (read) => api().brokers.countReplicas({ ...read, brokerId: id }), {
    pauseMs: 2000,
  });
  const history = useHistory((options) => api().history.ofBroker(id, options));
  const replicas = useRows([], (options) => api().brokers.listPartitions(id, options));
  const disks =
    query.value && brokerDiskSentences(query.value.value, counts.value?.value.brokers[0]).join(" ");
  return (
    <>
      <Heading title={`Broker ${id}`}>
        <a class="button" href={href("/log", { broker: id })}>
          Events of this broker
        </a>
      </Heading>
      <Loaded query={query} name={`Broker ${id}`}>
        {({ value: broker }) => (
          <Facts
            facts={{
              State: <BrokerState broker={broker} />,
              "Last heartbeat": heartbeatText(broker),
              "Disk problems": disks ? <Prose text={disks} /> : false,
              Rack: broker.rack ?? "none",
              "Broker epoch": broker.broker_epoch,
              Listeners: listenerTexts(broker).join(", "),
            }}
          />
        )}
      </Loaded>
      <HistorySection query={history} />
      {query.value && (
        <Section title="Partitions with a replica here">
          <Loaded query={replicas}>
            {({ rows, hasMore }) =>
              rows.length === 0 ? (
                <Empty title={noneVisible("This broker has no partitions")} />
              ) : (
                <>
                  <PartitionTable rows={rows} />
                  <More hasMore={hasMore} advice="The command below lists all." />
                </>
              )
            }
          </Loaded>
        </Section>
      )}
      {query.value && (
        <Commands
          tasks={{
            "List the partitions": [curlRead(`/brokers/${id}/partitions`)],
            "Plan a decommission": [quorate(`broker decommission ${id}`)],
            "Unregister a decommissioned broker": [
              curl("POST", `/brokers/${id}:unregister`),
              `kafka-cluster.sh unregister --bootstrap-server "$BROKER" --id ${id}`,
            ],
          }}
        />
      )}
    </>
  );
}

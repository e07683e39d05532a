/** The screen for one partition, which explains why it has its leader and lists its history. */

import type { HistoryEntry, KafkaPartition } from "../../client/quorate-client.ts";
import { explainChoice, explainLeader, nextStepsOf } from "../../client/sentences/history.ts";
import { idSet } from "../../client/sentences/words.ts";
import {
  Commands,
  curl,
  curlRead,
  kafkaTool,
  quorate,
  quoted,
  topicApiPath,
} from "../parts/commands.tsx";
import { HistorySection, loadLeaderChange, useHistory } from "../parts/history-list.tsx";
import { Facts, Heading, Verdict } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Health, healthOf, Leader, Replicas } from "../parts/partition-table.tsx";
import { Prose } from "../parts/prose.tsx";
import { Time } from "../parts/text.tsx";
import { href, topicPath } from "../state/location.ts";
import { useQuery } from "../state/query.ts";
import { api } from "../state/session.ts";

export function WhyScreen({ topic, index }: { topic: string; index: number }) {
  const query = useQuery(
    [],
    async (read) => (await api().partitions.get(topic, index, read)).value,
  );
  const history = useHistory((options) => api().history.ofPartition(topic, index, options));
  const { rows, hasMore = false } = history.value ?? {};
  const isOlder = hasMore && explainLeader(rows ?? []).step === null;
  const older = useQuery(
    [isOlder],
    async (read) => (isOlder ? loadLeaderChange(topic, index, read) : undefined),
    { pauseMs: 2000 },
  );
  const entries = isOlder ? older : { ...history, value: rows };
  return (
    <>
      <Heading
        title={`${topic}/${index}`}
        about={
          <>
            Partition {index} of topic <a href={href(topicPath(topic))}>{topic}</a>, and why it has
            its leader
          </>
        }
      />
      <Loaded query={query} name={`Partition ${topic}/${index}`}>
        {(partition) => {
          const { elr, adding_replicas: adding, removing_replicas: removing } = partition;
          return (
            <>
              {history.value && (
                <Loaded query={entries}>
                  {(found) => <LeaderVerdict partition={partition} entries={found ?? []} />}
                </Loaded>
              )}
              <Facts
                facts={{
                  Leader: <Leader partition={partition} />,
                  Replicas: <Replicas partition={partition} />,
                  ISR: idSet(partition.isr),
                  ELR: elr.length > 0 && idSet(elr),
                  Adding: adding.length > 0 && idSet(adding),
                  Removing: removing.length > 0 && idSet(removing),
                  "Leader epoch": partition.leader_epoch,
                  State: <Health partition={partition} />,
                }}
              />
            </>
          );
        }}
      </Loaded>
      <HistorySection query={history} />
      {query.value && <PartitionCommands partition={query.value} />}
    </>
  );
}

function LeaderVerdict({
  partition,
  entries,
}: {
  partition: KafkaPartition;
  entries: readonly HistoryEntry[];
}) {
  const [tone] = healthOf(partition);
  const { text, step } = explainLeader(entries);
  const isHealthy = tone === "info";
  const brokers = useQuery([isHealthy], async (read) =>
    isHealthy ? undefined : api().brokers.list(read).all(),
  );
  return (
    <Verdict tone={isHealthy ? "good" : tone} title={text}>
      <p>
        {step?.timestampMs && (
          <>
            That was at <Time ms={step.timestampMs} isFull />.{" "}
          </>
        )}
        {explainChoice(entries)}
      </p>
      {nextStepsOf(partition, brokers.value).map((line) => (
        <p key={line} aria-busy={brokers.isLoading}>
          <Prose text={line} />
        </p>
      ))}
    </Verdict>
  );
}

function PartitionCommands({ partition }: { partition: KafkaPartition }) {
  const { topic_name, partition_id, replica_ids: replicas } = partition;
  const path = `${topicApiPath(topic_name)}/partitions/${partition_id}`;
  const name = `${quoted(topic_name)} ${partition_id}`;
  // For an offline partition, offer only Quorate's command. Kafka's unclean election does not
  // compare the replicas' logs.
  const election =
    partition.leader_id < 0
      ? { "Compare the replicas, and elect a leader": [quorate(`election unclean ${name}`)] }
      : {
          "Elect the preferred leader": [
            curl("POST", "/elections", {
              election_type: "PREFERRED",
              partitions: [{ topic_name, partition_id }],
            }),
            kafkaTool(
              "leader-election",
              `--election-type PREFERRED --topic ${quoted(topic_name)} --partition ${partition_id}`,
            ),
          ],
        };
  return (
    <Commands
      tasks={{
        Explain: [quorate(`why ${name}`), curlRead(path)],
        ...election,
        "Reassign (edit the replicas)": [curl("PUT", `${path}/reassignment`, { replicas })],
      }}
    />
  );
}

/** One topic: its partitions, its own configs and its history. */

import { configText, counted, factorText } from "../../client/sentences/words.ts";
import { Commands, curl, curlRead, kafkaTool, quoted, topicApiPath } from "../parts/commands.tsx";
import { submitting } from "../parts/fields.tsx";
import { HistorySection, useHistory } from "../parts/history-list.tsx";
import { Facts, Heading, More, Section } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { PartitionTable } from "../parts/partition-table.tsx";
import { href, navigate, topicPath } from "../state/location.ts";
import { PAGE_ROWS, useQuery, useRows } from "../state/query.ts";
import { api } from "../state/session.ts";

export function TopicScreen({ name }: { name: string }) {
  const topic = useQuery([], async (read) => {
    const options = { ...read, prefix: name, pageSize: 1, includeReplicationFactors: true };
    return (await api().topics.list(options).first()).value.data;
  }).value?.find(({ topic_name }) => topic_name === name);
  const partitions = useRows([], (options) => api().partitions.list(name, options));
  const configs = useQuery([], async (read) =>
    (await api().topicConfigs.list(name, read).all()).filter(
      ({ source }) => source === "DYNAMIC_TOPIC_CONFIG",
    ),
  );
  const protection = useQuery(
    [],
    async (read) => (await api().topics.getProtection(name, read)).value,
  ).value;
  const history = useHistory((options) => api().history.ofTopic(name, options));
  const count = topic?.partitions_count ?? 0;
  return (
    <>
      <Heading
        title={name}
        about={
          topic ? (
            <>
              {counted(count, "partition")}, replication factor{" "}
              {factorText(topic.replication_factors)}, id&nbsp;
              <code>{topic.topic_id}</code>
              {protection?.is_protected && ", protected from deletion"}
            </>
          ) : (
            "Topic"
          )
        }
      >
        {count > PAGE_ROWS && (
          <form
            onSubmit={submitting((field) =>
              navigate(href(topicPath(name, Number(field("partition"))))),
            )}
          >
            <input
              name="partition"
              type="number"
              required
              min={0}
              max={count - 1}
              aria-label="Go to partition"
              placeholder="Go to partition"
            />
          </form>
        )}
        <a class="button" href={href("/log", { topic: name })}>
          Events of this topic
        </a>
      </Heading>
      <Loaded query={partitions} name={`Topic ${name}`}>
        {({ rows, hasMore }) => (
          <>
            <PartitionTable rows={rows} />
            <More
              hasMore={hasMore}
              advice="Enter a partition number at the top to open any other."
            />
            <Section title="Config overrides">
              <Loaded query={configs}>
                {(own) =>
                  own.length === 0 ? (
                    <p class="note">The topic uses the defaults of the brokers.</p>
                  ) : (
                    <Facts
                      facts={Object.fromEntries(
                        own.map((config) => [config.name, configText(config.name, config.value)]),
                      )}
                    />
                  )
                }
              </Loaded>
            </Section>
          </>
        )}
      </Loaded>
      <HistorySection query={history} />
      {topic && <TopicCommands name={name} partitions={count + 1} />}
    </>
  );
}

function TopicCommands({ name, partitions }: { name: string; partitions: number }) {
  const path = topicApiPath(name);
  const topic = `--topic ${quoted(name)}`;
  return (
    <Commands
      tasks={{
        Describe: [curlRead(`${path}/partitions`), kafkaTool("topics", `--describe ${topic}`)],
        "Set a config": [
          curl("PUT", `${path}/configs/retention.ms`, { value: "604800000" }),
          kafkaTool("configs", `--alter ${topic} --add-config retention.ms=604800000`),
        ],
        "Add a partition": [
          curl("PATCH", path, { partitions_count: partitions }),
          kafkaTool("topics", `--alter ${topic} --partitions ${partitions}`),
        ],
        "Delete the topic and its messages": [
          curl("DELETE", path),
          kafkaTool("topics", `--delete ${topic}`),
        ],
      }}
    />
  );
}

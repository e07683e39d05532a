/** All topics, and the partitions that are in an unhealthy state. */

import type { KafkaPartition } from "../../client/quorate-client.ts";
import { counted, factorText, grouped, noneVisible } from "../../client/sentences/words.ts";
import {
  Command,
  Commands,
  curl,
  curlRead,
  kafkaTool,
  quorate,
  Setup,
} from "../parts/commands.tsx";
import { Refusal, Search, submitting } from "../parts/fields.tsx";
import { Empty, Heading, More, type Tab, Table, Tabs } from "../parts/layout.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { PARTITION_STATES, PartitionTable } from "../parts/partition-table.tsx";
import { PartitionLink, State } from "../parts/text.tsx";
import { quickCounts, withTotals } from "../state/counts.ts";
import { topicNameOf, topicNameProblem } from "../state/input.ts";
import { href, navigate, param, topicPath } from "../state/location.ts";
import { MAX_ROWS, type Query, type Read, useQuery, useRows } from "../state/query.ts";
import { api } from "../state/session.ts";

const createCommand = (): string =>
  curl("POST", "/topics", { topic_name: "my-topic", partitions_count: 3 });

/** Loads the counts, and the unhealthy partitions by topic unless there are too many to list. */
async function loadHealth(read: Read) {
  const counts = await quickCounts(read);
  if (counts.offline_partitions + counts.under_replicated_partitions > MAX_ROWS)
    return { counts, unhealthy: undefined };
  const states = (["offline", "under_replicated"] as const).filter(
    (state) => counts[`${state}_partitions`] > 0,
  );
  const lists = await Promise.all(
    states.map((state) => api().partitions.listByState(state, read).all()),
  );
  return { counts, unhealthy: Map.groupBy(lists.flat(), (one) => one.topic_name) };
}

type Health = Awaited<ReturnType<typeof loadHealth>>;

/** Reads "orders" or "orders/3". If `problem` is set, the search cannot be used. */
function readSearch(text: string) {
  const [, prefix = "", index = ""] = /^([^/]*)\/?(.*)$/s.exec(topicNameOf(text)) ?? [];
  const partition = prefix !== "" && /^\d{1,10}$/.test(index) ? Number(index) : undefined;
  const problem =
    index !== "" && partition === undefined
      ? `Cannot read "${text}". Enter a partition as in orders/3.`
      : topicNameProblem(prefix);
  return { prefix, partition: problem === null ? partition : undefined, problem };
}

export function TopicsScreen() {
  const health = useQuery<Health>(
    [],
    async (read, show) => withTotals(await loadHealth(read), read, show),
    { pauseMs: 1000 },
  );
  const { counts, unhealthy } = health.value ?? {};
  const totals = counts?.is_partial ? undefined : counts;
  const selected = PARTITION_STATES.find(({ state }) => state === param("state"));
  const { prefix, partition, problem } = readSearch(param("q") ?? "");
  const open = () => partition !== undefined && navigate(href(topicPath(prefix, partition)));
  return (
    <div aria-busy={health.isLoading}>
      <Heading
        title="Topics"
        about={
          totals
            ? `${counted(totals.partitions, "partition")} in ${counted(totals.topics, "topic")}`
            : counts
              ? "Counting…"
              : "\u00a0"
        }
      >
        {selected === undefined && (
          <form onSubmit={submitting(open)}>
            <Search name="q" label="Name prefix, or topic/partition" />
          </form>
        )}
      </Heading>
      <Tabs
        name="state"
        tabs={[
          [undefined, "All topics", totals?.topics],
          ...PARTITION_STATES.map(
            ({ state, title }): Tab => [state, title, counts?.[`${state}_partitions`] ?? undefined],
          ),
        ]}
      />
      {selected !== undefined && param("q") !== undefined && (
        <p class="note">The search for "{param("q")}" applies only to the tab "All topics".</p>
      )}
      {selected === undefined && partition !== undefined && (
        <p class="note">
          Press Enter to open <PartitionLink topic={prefix} partition={partition} />.
        </p>
      )}
      {selected === undefined && counts && !unhealthy && (
        <p class="note">
          <State tone="warning">
            Too many partitions are unhealthy to show the state of each topic.
          </State>{" "}
          The tabs list them.
        </p>
      )}
      {selected === undefined ? (
        problem === null ? (
          <TopicList prefix={prefix} health={health} />
        ) : (
          <Refusal reason={problem} />
        )
      ) : (
        <PartitionList key={selected.state} {...selected} />
      )}
      <Commands
        tasks={{
          List: selected
            ? [curlRead(`/partitions?state=${selected.state}`)]
            : [quorate("topic list"), curlRead("/topics"), kafkaTool("topics", "--list")],
          "Create a topic": [
            createCommand(),
            kafkaTool("topics", "--create --topic my-topic --partitions 3"),
          ],
        }}
      />
    </div>
  );
}

/**
 * Explains an empty list. Only the counts tell whether there are topics that the user cannot see.
 */
function NoTopics({ health }: { health: Query<Health> }) {
  return (
    <Loaded query={health}>
      {({ counts }) =>
        counts.topics > 0 ? (
          <Empty title="You may not describe any of the topics.">
            <p>An administrator can give you the role --read-only, which shows all topics.</p>
          </Empty>
        ) : (
          <Empty title={noneVisible("There are no topics")}>
            <Setup isCurl />
            <Command label="With an active broker, create one" text={createCommand()} />
          </Empty>
        )
      }
    </Loaded>
  );
}

function TopicList({ prefix, health }: { prefix: string; health: Query<Health> }) {
  const unhealthy = health.value?.unhealthy;
  const query = useRows([prefix], (options) =>
    api().topics.list({ ...options, prefix: prefix || undefined, includeReplicationFactors: true }),
  );
  return (
    <Loaded query={query}>
      {({ rows, hasMore }) => {
        if (rows.length === 0 && prefix !== "")
          return (
            <Empty title={noneVisible(`No topic begins with "${prefix}"`)}>
              <p>
                Names are case-sensitive. If the topic was deleted,{" "}
                <a href={href(topicPath(prefix))}>its history</a> says when.
              </p>
            </Empty>
          );
        if (rows.length === 0) return <NoTopics health={health} />;
        return (
          <>
            <Table
              isWide
              rows={rows}
              keyOf={(row) => row.topic_name}
              columns={[
                [
                  "Topic",
                  (row) => (
                    <>
                      <a href={href(topicPath(row.topic_name))}>{row.topic_name}</a>{" "}
                      {row.is_internal && <span class="tag">internal</span>}
                    </>
                  ),
                ],
                ["Partitions", (row) => grouped(row.partitions_count), "number"],
                ["Replication", (row) => factorText(row.replication_factors), "number"],
                unhealthy !== undefined && [
                  "State",
                  (row) => <TopicHealth partitions={unhealthy.get(row.topic_name) ?? []} />,
                ],
              ]}
            />
            <More hasMore={hasMore} advice="Search by prefix to find others." />
          </>
        );
      }}
    </Loaded>
  );
}

function TopicHealth({ partitions }: { partitions: readonly KafkaPartition[] }) {
  const offline = partitions.filter((one) => one.leader_id < 0).length;
  if (offline > 0) return <State tone="critical">{offline} offline</State>;
  const underMinIsr = partitions.filter((one) => one.min_isr_state === "under_min_isr").length;
  if (underMinIsr > 0) return <State tone="critical">{underMinIsr} under min ISR</State>;
  const atMinIsr = partitions.filter((one) => one.min_isr_state === "at_min_isr").length;
  if (atMinIsr > 0) return <State tone="warning">{atMinIsr} at min ISR</State>;
  return partitions.length > 0 ? (
    <State tone="warning">{partitions.length} under-replicated</State>
  ) : (
    <State tone="info">healthy</State>
  );
}

function PartitionList({ state, none }: (typeof PARTITION_STATES)[number]) {
  const query = useRows([], (options) => api().partitions.listByState(state, options));
  return (
    <Loaded query={query}>
      {({ rows, hasMore }) =>
        rows.length === 0 ? (
          <Empty title={noneVisible(none)} />
        ) : (
          <>
            <PartitionTable rows={rows} />
            <More hasMore={hasMore} advice="The command below lists all." />
          </>
        )
      }
    </Loaded>
  );
}

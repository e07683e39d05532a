/** The items that differ between two offsets, grouped by their type. */

import type { MetadataChange, MetadataItem } from "../../src/client/quorate-client.ts";
import { describeChange, itemOf } from "../../src/client/sentences/changes.ts";
import { grouped } from "../../src/client/sentences/words.ts";
import { Facts, More, Section } from "../parts/layout.tsx";
import { href, topicPath } from "../state/location.ts";
import { rowLimit, useQuery } from "../state/query.ts";
import { api } from "../state/session.ts";

export const ITEM_TITLES: Readonly<Record<MetadataItem["type"], string>> = {
  BROKER: "Brokers",
  TOPIC: "Topics",
  CONFIG: "Configs",
  PARTITION: "Partitions",
  ACL: "ACLs",
  CLIENT_QUOTA: "Quotas",
  FEATURE: "Features",
  SCRAM_CREDENTIAL: "SCRAM credentials",
  DELEGATION_TOKEN: "Delegation tokens",
  CONTROLLER: "Controllers",
  PRODUCER_IDS: "Producer ids",
};

const byName = new Intl.Collator("en", { numeric: true }).compare;

/** Leaves out the partitions that were added or removed with their topic. */
export function withoutImplied(changes: readonly MetadataChange[]): MetadataChange[] {
  const keyOf = (change: MetadataChange, type: string): string | null => {
    const item = itemOf(change);
    return item.type === type && "topic_name" in item && change.change !== "CHANGED"
      ? `${change.change} ${item.topic_name}`
      : null;
  };
  const topics = new Set(changes.map((change) => keyOf(change, "TOPIC")));
  topics.delete(null);
  return changes.filter((change) => !topics.has(keyOf(change, "PARTITION")));
}

function pathOf(item: MetadataItem): string | null {
  if (item.type === "PARTITION") return topicPath(item.topic_name, item.partition_id);
  if (item.type === "TOPIC") return topicPath(item.topic_name);
  if (item.type === "CONFIG" && item.resource_type === "TOPIC")
    return topicPath(item.resource_name);
  return item.type === "BROKER" ? `/brokers/${item.broker_id}` : null;
}

const TOTALS = [
  ["Active brokers", "active_brokers"],
  ["Topics", "topics"],
  ["Partitions", "partitions"],
  ["Offline", "offline_partitions"],
  ["Under-replicated", "under_replicated_partitions"],
] as const;

/** The counts at two offsets. They are complete also when the list of differences is not. */
export function Totals({ from, to }: { from: number; to: number }) {
  const { value, isLoading } = useQuery(
    [from, to],
    ({ signal }) =>
      Promise.all([from, to].map((atOffset) => api().cluster.counts({ atOffset, signal }))),
    { reloadOn: "never" },
  );
  const facts = TOTALS.map(([title, name]) => {
    const [before = "–", after = "–"] = value?.map((counts) => grouped(counts.value[name])) ?? [];
    return [
      title,
      before === after ? (
        after
      ) : (
        <span key={name}>
          <del>{before}</del> → <ins>{after}</ins>
        </span>
      ),
    ];
  });
  return (
    <div class="more" aria-busy={isLoading}>
      <Facts facts={Object.fromEntries(facts)} />
    </div>
  );
}

export function ChangeList({ changes }: { changes: readonly MetadataChange[] }) {
  const byType = Map.groupBy(changes, (change): string => itemOf(change).type);
  return (
    <>
      {Object.entries(ITEM_TITLES).map(([type, title]) => {
        const all = byType.get(type);
        if (all === undefined) return null;
        const counts = [...Map.groupBy(all, ({ change }) => change)].map(
          ([kind, same]) => `${grouped(same.length)} ${kind.toLowerCase()}`,
        );
        const shown = all
          .slice(0, rowLimit())
          .sort((a, b) => byName(describeChange(a).name, describeChange(b).name));
        return (
          <Section key={type} title={title} aside={counts.join(", ")}>
            <ul class="changes">
              {shown.map((change) => (
                <Change key={JSON.stringify(change)} change={change} />
              ))}
            </ul>
            <More hasMore={all.length > shown.length} advice="Filter by name to find others." />
          </Section>
        );
      })}
    </>
  );
}

function Change({ change }: { change: MetadataChange }) {
  const { name, fields } = describeChange(change);
  const path = pathOf(itemOf(change));
  const kind = change.change.toLowerCase();
  return (
    <li>
      <span class={`tag ${kind}`}>{kind}</span>
      <span class="name">{path === null ? name : <a href={href(path)}>{name}</a>}</span>
      <dl>
        {fields.map(({ name: field, before, after }) => (
          <div key={field}>
            <dt>{field}</dt>
            <dd>
              {before !== null && <del>{before}</del>}
              {before !== null && after !== null && " → "}
              {after !== null && <ins>{after}</ins>}
              {field === "partition epoch" && (
                <span class="muted">
                  {" "}
                  (leader and ISR are as before; its history has the steps)
                </span>
              )}
            </dd>
          </div>
        ))}
      </dl>
    </li>
  );
}

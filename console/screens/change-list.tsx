/** The items that differ between two offsets, grouped by their type. */

import type { MetadataChange, MetadataItem } from "../../client/quorate-client.ts";
import { describeChange, itemOf } from "../../client/sentences/changes.ts";
import { brokerState, grouped } from "../../client/sentences/words.ts";
import { More, Section } from "../parts/layout.tsx";
import { healthOf } from "../parts/partition-table.tsx";
import { State, type Tone } from "../parts/text.tsx";
import { firstByName } from "../state/differences.ts";
import { href, topicPath } from "../state/location.ts";
import { rowLimit } from "../state/query.ts";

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

function pathOf(item: MetadataItem): string | null {
  if (item.type === "PARTITION") return topicPath(item.topic_name, item.partition_id);
  if (item.type === "TOPIC") return topicPath(item.topic_name);
  if (item.type === "CONFIG" && item.resource_type === "TOPIC")
    return topicPath(item.resource_name);
  return item.type === "BROKER" ? `/brokers/${item.broker_id}` : null;
}

/** How bad the new value of a field is. */
function toneOf({ after }: MetadataChange, field: string): Tone {
  if (after?.type === "BROKER" && field === "state")
    return brokerState(after) === "active" ? "info" : "warning";
  if (after?.type !== "PARTITION") return "info";
  const [tone] = healthOf(after);
  return field === (tone === "critical" ? "leader" : "ISR") ? tone : "info";
}

interface ChangeListProps {
  changes: readonly MetadataChange[];
  from: number;
  to: number;
}

export function ChangeList({ changes, from, to }: ChangeListProps) {
  const byType = Map.groupBy(changes, (change): string => itemOf(change).type);
  return (
    <>
      {Object.entries(ITEM_TITLES).map(([type, title]) => {
        const all = byType.get(type);
        if (all === undefined) return null;
        const counts = [...Map.groupBy(all, ({ change }) => change)].map(
          ([kind, same]) => `${grouped(same.length)} ${kind.toLowerCase()}`,
        );
        const shown = firstByName(all, rowLimit());
        return (
          <Section key={type} title={title} aside={counts.join(", ")}>
            <ul class="changes">
              {shown.map((change) => (
                <Change
                  key={JSON.stringify(change)}
                  change={change}
                  at={change.after ? to : from}
                />
              ))}
            </ul>
            <More hasMore={all.length > shown.length} advice="Filter by name to find others." />
          </Section>
        );
      })}
    </>
  );
}

/** `at` is the offset at which the link shows the item. */
function Change({ change, at }: { change: MetadataChange; at: number }) {
  const { name, fields } = describeChange(change);
  const path = pathOf(itemOf(change));
  const kind = change.change.toLowerCase();
  return (
    <li>
      <span class={`tag ${kind}`}>{kind}</span>
      <span class="name">{path === null ? name : <a href={href(path, { at })}>{name}</a>}</span>
      <dl>
        {fields.map(({ name: field, before, after }) => (
          <div key={field} data-field={field}>
            <dt>{field}</dt>
            <dd>
              {before !== null && <del>{before}</del>}
              {before !== null && after !== null && " → "}
              {after !== null && (
                <ins>
                  <State tone={toneOf(change, field)}>{after}</State>
                </ins>
              )}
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

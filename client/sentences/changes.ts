/**
 * Describes the difference between two versions of a broker, topic, partition or other item, field
 * by field.
 */

import type { MetadataChange, MetadataItem } from "../generated/types.ts";
import { aclTarget, brokerState, configText, idList, idSet } from "./words.ts";

/** Explains why a diff can be empty although the log has changes in its range. */
export const NOT_COMPARED =
  "A diff leaves out access tokens, policies, and changes that were undone.";

export interface FieldChange {
  readonly name: string;
  /** Null if the item does not exist on that side. */
  readonly before: string | null;
  readonly after: string | null;
}

export interface DescribedChange {
  readonly sign: "+" | "−" | "~";
  readonly type: MetadataItem["type"];
  /** "orders/3", "broker 11". */
  readonly name: string;
  readonly fields: readonly FieldChange[];
}

type Fields = Readonly<Record<string, unknown>>;
/** How an item is displayed. Its `minor` fields are shown only if no other field differs. */
type ItemView = readonly [name: string, fields: Fields, minor?: Fields];

const SIGNS = { ADDED: "+", REMOVED: "−", CHANGED: "~" } as const;

/** Returns the changed item's new version, or its last version if it was removed. */
export function itemOf({ before, after }: MetadataChange): MetadataItem {
  const item = after ?? before;
  if (item === null) throw new TypeError("A change needs a version before or after it.");
  return item;
}

export function describeChange(change: MetadataChange): DescribedChange {
  const item = itemOf(change);
  const before = change.before && viewOf(change.before);
  const after = change.after && viewOf(change.after);
  const major = differing(before?.[1], after?.[1]);
  const fields = major.length > 0 ? major : differing(before?.[2], after?.[2]);
  return { sign: SIGNS[change.change], type: item.type, name: viewOf(item)[0], fields };
}

/** Formats changed fields, as in "leader 12 → 13; ISR 12, 13 → 13". */
export function fieldsText(fields: readonly FieldChange[]): string {
  return fields
    .map(
      ({ name, before, after }) =>
        `${name} ${[before, after].filter((side) => side !== null).join(" → ")}`,
    )
    .join("; ");
}

/** Formats a change as one line, such as "~ orders/3: leader 12 → 13". */
export function changeLine(change: MetadataChange): string {
  const { sign, name, fields } = describeChange(change);
  return `${sign} ${name}${fields.length === 0 ? "" : `: ${fieldsText(fields)}`}`;
}

function differing(before: Fields | undefined, after: Fields | undefined): FieldChange[] {
  const textOf = (side: Fields | undefined, name: string): string | null => {
    if (side === undefined) return null;
    const value = side[name];
    return Array.isArray(value) ? idList(value) : String(value ?? "none");
  };
  return Object.keys({ ...before, ...after })
    .map((name) => ({ name, before: textOf(before, name), after: textOf(after, name) }))
    .filter((field) => (field.before ?? "none") !== (field.after ?? "none"));
}

function partitionView(item: Extract<MetadataItem, { type: "PARTITION" }>): ItemView {
  return [
    `${item.topic_name}/${item.partition_id}`,
    {
      leader: item.leader_id < 0 ? null : item.leader_id,
      replicas: item.replica_ids,
      ISR: idSet(item.isr),
      ELR: item.elr,
      emptied: item.emptied_replicas,
      adding: item.adding_replicas,
      removing: item.removing_replicas,
    },
    {
      "leader epoch": item.leader_epoch,
      "partition epoch": item.partition_epoch,
      "recovery state": item.leader_recovery_state,
      directories: item.directory_ids,
      "last known ELR": item.last_known_elr,
    },
  ];
}

function viewOf(item: MetadataItem): ItemView {
  switch (item.type) {
    case "PARTITION":
      return partitionView(item);
    case "TOPIC":
      return [
        `topic ${item.topic_name}`,
        { partitions: item.partitions_count },
        { id: item.topic_id },
      ];
    case "BROKER":
      return [
        `broker ${item.broker_id}`,
        {
          state: brokerState(item),
          maintenance: item.maintenance?.state,
          holder: item.maintenance?.holder,
          rack: item.rack,
          "failed log directories": item.failed_log_dirs,
          listeners: item.listeners.map(({ host, port }) => `${host}:${port}`),
          epoch: item.broker_epoch,
        },
        {
          "log directories": item.log_dirs,
          "shutting down": item.is_in_controlled_shutdown || null,
          features: item.features.map((one) => `${one.name} ${one.min_version}-${one.max_version}`),
        },
      ];
    case "CONTROLLER":
      return [`controller ${item.controller_id}`, { incarnation: item.incarnation_id }];
    case "FEATURE":
      return [`feature ${item.feature_name}`, { level: item.level }];
    case "CONFIG":
      return [
        `config of ${item.resource_type.toLowerCase()} ${item.resource_name || "defaults"}`,
        { [item.name]: configText(item.name, item.value) },
      ];
    case "CLIENT_QUOTA": {
      const names = Object.entries(item.entity).map(
        ([type, name]) => `${type} ${name ?? "(default)"}`,
      );
      return [`quota of ${names.join(", ")}`, { [item.quota_name]: item.value }];
    }
    case "SCRAM_CREDENTIAL":
      return [`${item.mechanism} credential of ${item.user_name}`, { iterations: item.iterations }];
    case "DELEGATION_TOKEN":
      return [
        `delegation token ${item.token_id}`,
        { owner: item.owner, "expiry (ms)": item.expiration_timestamp_ms },
      ];
    case "ACL":
      return [
        `ACL for ${item.principal}`,
        {
          [item.permission]: `${item.operation} on ${aclTarget(item)}`,
        },
      ];
    case "PRODUCER_IDS":
      return ["producer ids", { next: item.next_producer_id }];
  }
}

/** Searches and sorts the differences that Compare lists. */

import type { MetadataChange } from "../../client/quorate-client.ts";
import { describeChange, itemOf } from "../../client/sentences/changes.ts";
import { contains, topicNameOf } from "./input.ts";

const byName = new Intl.Collator("en", { numeric: true }).compare;

/** An ACL is named after its principal, but a search for a resource finds its ACLs too. */
export function matchesSearch(change: MetadataChange, search: string): boolean {
  if (contains(describeChange(change).name, search)) return true;
  const item = itemOf(change);
  if (item.type !== "ACL") return false;
  const { resource_name: resource, pattern_type: pattern } = item;
  const name = topicNameOf(search);
  const isCovered = pattern === "PREFIXED" ? name.startsWith(resource) : resource === "*";
  // A search such as "broker 12" or "orders/3" names no resource that an ACL could cover.
  return contains(resource, name) || (isCovered && !/[\s/:]/.test(name));
}

/** The first `count` differences in the order of their names. */
export function firstByName(changes: readonly MetadataChange[], count: number): MetadataChange[] {
  return changes
    .map((change) => ({ change, name: describeChange(change).name }))
    .sort((a, b) => byName(a.name, b.name))
    .slice(0, count)
    .map(({ change }) => change);
}

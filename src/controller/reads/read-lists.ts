/** Reads long lists of the metadata page by page: partitions, ACLs, quotas and SCRAM credentials. */

import { mapSteps, type Steps } from "../../base/steps.ts";
import type { Uuid } from "../../base/uuid.ts";
import {
  type AclFilter,
  aclCandidates,
  matchesFilter,
  scopesOf,
} from "../../state/acls/acl-filter.ts";
import {
  type AclState,
  type ClientQuotaState,
  type MetadataView,
  NO_LEADER,
  type PartitionAt,
  type PartitionPosition,
  type ScramCredentialState,
} from "../../state/model/metadata-view.ts";
import { MinIsr, searchIncompleteIsrs } from "../../state/partitions/min-isr.ts";
import { isReassigning } from "../../state/partitions/partition-reassignment.ts";
import { onlyOfTopic } from "../../state/partitions/partition-steps.ts";
import type { Page, ReadOf } from "../api/api.ts";
import type {
  DescribedPartition,
  FoundPartitions,
  ReadResult,
  ScramCredentialFacts,
} from "../api/read-result.ts";
import {
  aclParts,
  aclPosition,
  credentialParts,
  credentialPosition,
  partitionPosition,
  quotaParts,
  quotaPosition,
} from "./page-position.ts";
import { takePage, takeVisiblePage } from "./paging.ts";
import type { TopicVisibility } from "./visible-topics.ts";

/** The marked partitions that one read examines: a million offline ones take a hundred reads. */
const MAX_MARKED = 10_000;

export function* readReplicasOfBroker(
  view: MetadataView,
  { brokerId, page }: { readonly brokerId: number; readonly page: Page },
  permissions: { readonly visibility: TopicVisibility; readonly mayDescribeCluster: boolean },
): Steps<ReadResult> {
  const { visibility, mayDescribeCluster } = permissions;
  const from = page.after === null ? null : partitionPosition(page.after);
  const partitions = view.partitionsOfBroker(brokerId, from ?? undefined);
  const matches = ({ partition }: PartitionAt) => partition.replicas.includes(brokerId);
  const selection = { limit: page.limit, matches, visibility };
  return {
    what: "replicas-of-broker",
    // Without the permission on the cluster the result must not reveal which brokers exist.
    found: !mayDescribeCluster || view.broker(brokerId) !== null,
    ...(yield* partitionPage(view, afterPosition(partitions, page), selection)),
  };
}

export function* readReassignments(
  view: MetadataView,
  { topic: topicName, page }: { readonly topic: string | null; readonly page: Page },
  visibility: TopicVisibility,
): Steps<ReadResult> {
  const topic = topicName === null ? null : view.topicByName(topicName);
  if (topicName !== null && topic === null) {
    return { what: "reassignments", found: false, partitions: [], shown: null, next: null };
  }
  const from = page.after === null ? null : partitionPosition(page.after);
  const firstOfTopic = topic === null ? null : { topicId: topic.topicId, partitionIndex: 0 };
  const marked = view.searchMarked("reassigning", from ?? firstOfTopic ?? undefined);
  const partitions = topic === null ? marked : onlyOfTopic(topic.topicId, marked);
  const matches = ({ partition }: PartitionAt) => isReassigning(partition);
  const selection = { limit: page.limit, matches, visibility };
  return {
    what: "reassignments",
    found: true,
    ...(yield* partitionPage(view, afterPosition(partitions, page), selection)),
  };
}

/** Offline partitions have the mark "imbalanced" too, but are not listed for it. */
export function* readMarkedPartitions(
  view: MetadataView,
  { mark, page }: ReadOf<"marked-partitions">,
  visibility: TopicVisibility,
): Steps<ReadResult> {
  const from = page.after === null ? undefined : partitionPosition(page.after);
  const { found, matches } = candidatesOf(view, mark, from);
  const marked = afterPosition(found, page);
  const selection = { limit: page.limit, matches, visibility, maxExamined: MAX_MARKED };
  return { what: "marked-partitions", ...(yield* partitionPage(view, marked, selection)) };
}

function candidatesOf(
  view: MetadataView,
  mark: ReadOf<"marked-partitions">["mark"],
  from: PartitionPosition | undefined,
) {
  if (mark === "at-min-isr" || mark === "under-min-isr") {
    const minIsr = new MinIsr(view);
    const matches = (at: PartitionAt) => minIsr.stateOf(at) === mark;
    return { found: searchIncompleteIsrs(view, from), matches };
  }
  const { imbalancedPartitions, offlinePartitions } = view.markedCounts();
  const isEmpty = mark === "imbalanced" && imbalancedPartitions === offlinePartitions;
  const matches = ({ partition }: PartitionAt) =>
    mark !== "imbalanced" || partition.leader !== NO_LEADER;
  return { found: isEmpty ? [] : view.searchMarked(mark, from), matches };
}

export function describePartition(
  minIsr: MinIsr,
  at: Pick<PartitionAt, "topicId" | "partition">,
): DescribedPartition {
  const minIsrState = minIsr.stateOf(at);
  return minIsrState === null ? at.partition : { ...at.partition, minIsrState };
}

function* afterPosition(
  partitions: Iterable<PartitionAt | PartitionPosition>,
  { after }: Page,
): Iterable<PartitionAt | null> {
  const from = after === null ? null : partitionPosition(after);
  for (const at of partitions) {
    const isBefore =
      from !== null &&
      (at.topicId < from.topicId ||
        (at.topicId === from.topicId && at.partitionIndex <= from.partitionIndex));
    if (!isBefore) yield "partition" in at ? at : null;
  }
}

interface PartitionSelection {
  readonly limit: number;
  readonly maxExamined?: number;
  readonly visibility: TopicVisibility;
  matches(at: PartitionAt): boolean;
}

function* partitionPage(
  view: MetadataView,
  found: Iterable<PartitionAt | null>,
  { visibility, ...selection }: PartitionSelection,
): Steps<Omit<FoundPartitions, "found">> {
  if (visibility.ranges.length === 0) return { partitions: [], shown: null, next: null };
  const isIdVisible = visibilityById(view, visibility);
  const { items, shown, next } = yield* takeVisiblePage(found, {
    ...selection,
    positionOf: ({ topicId, partitionIndex }) => [topicId, partitionIndex],
    isVisible: ({ topicId }) => isIdVisible(topicId),
  });
  const minIsr = new MinIsr(view);
  const partitions = yield* mapSteps(items, ({ topicId, partitionIndex, partition }) => ({
    topic: view.topicById(topicId)?.name ?? "",
    index: partitionIndex,
    partition: describePartition(minIsr, { topicId, partition }),
  }));
  return { partitions, shown, next };
}

/** Checks the permission once for all partitions of a topic, which follow each other. */
export function visibilityById(
  view: MetadataView,
  visibility: Pick<TopicVisibility, "isVisible">,
): (topicId: Uuid) => boolean {
  let last: { readonly topicId: Uuid; readonly isVisible: boolean } | null = null;
  return (topicId) => {
    if (last?.topicId !== topicId) {
      const name = view.topicById(topicId)?.name;
      last = { topicId, isVisible: name !== undefined && visibility.isVisible(name) };
    }
    return last.isVisible;
  };
}

export function* readAcls(
  view: MetadataView,
  { filter, page, disabled }: { filter: AclFilter; page: Page; disabled: boolean },
): Steps<ReadResult> {
  if (disabled) return { what: "acls", disabled, acls: [], next: null };
  const after = page.after === null ? undefined : aclPosition(page.after);
  const { items, next } = yield* takePage(aclCandidates(view, scopesOf(view, filter), after), {
    limit: page.limit,
    positionOf: (acl: AclState) => aclParts(acl),
    matches: (acl) => matchesFilter(acl, filter),
  });
  return { what: "acls", disabled, acls: items, next };
}

export function* readQuotas(view: MetadataView, { after, limit }: Page): Steps<ReadResult> {
  const position = after === null ? undefined : quotaPosition(after);
  const { items, next } = yield* takePage(view.clientQuotas(position), {
    limit,
    positionOf: (quota: ClientQuotaState) => quotaParts(quota),
  });
  return { what: "quotas", quotas: items, next };
}

export function* readScramCredentials(
  view: MetadataView,
  { after, limit }: Page,
): Steps<ReadResult> {
  const position = after === null ? undefined : credentialPosition(after);
  const { items, next } = yield* takePage(view.scramCredentials(position), {
    limit,
    positionOf: (credential: ScramCredentialState) => credentialParts(credential),
  });
  return { what: "scram-credentials", credentials: items.map(credentialFacts), next };
}

/** A credential without its salt and keys. */
export function credentialFacts({
  name,
  mechanism,
  iterations,
}: ScramCredentialState): ScramCredentialFacts {
  return { name, mechanism, iterations };
}

/**
 * Reads long lists of the metadata page by page: partitions, ACLs, quotas and SCRAM credentials.
 */

import * as v from "valibot";
import { mapSteps, PAUSE, type Pause, type Steps } from "../../../../base/steps.ts";
import type { Uuid } from "../../../../base/uuid.ts";
import { int8, int32, keyOf, shortText } from "../../../../limits/call-input.ts";
import { AclOperation } from "../../../../protocol/acl-vocabulary.ts";
import { aclCandidates, matchesFilter, scopesOf } from "../../../../state/acls/acl-filter.ts";
import {
  type AclState,
  type ClientQuotaState,
  type MetadataView,
  NO_LEADER,
  type PartitionAt,
  type PartitionMark,
  type PartitionPosition,
  type PauseAtPartition,
  type ScramCredentialState,
} from "../../../../state/model/metadata-view.ts";
import {
  MinIsr,
  type MinIsrState,
  searchIncompleteIsrs,
} from "../../../../state/partitions/min-isr.ts";
import { isReassigning } from "../../../../state/partitions/partition-reassignment.ts";
import { isBefore, onlyOfTopic } from "../../../../state/partitions/partition-steps.ts";
import { diskProblemOf, leaderCandidates } from "../../../../state/partitions/replica-problems.ts";
import { PAGE, type Page } from "../../../call-data/api.ts";
import type {
  DescribedPartition,
  FoundPartitions,
  ScramCredentialFacts,
} from "../../../call-data/read-result.ts";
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
import { metadataRead, topicVisibility } from "./read-entry.ts";
import { checkedPerTopic, describeCluster, describeClusterConfigs } from "./read-permissions.ts";
import type { TopicVisibility } from "./visible-topics.ts";

/** How many candidates one read examines. A million offline partitions take a hundred reads. */
const MAX_CANDIDATES = 10_000;

/** A page without partitions, and so without a last position (`shown`) or a next page. */
const EMPTY_PAGE = { partitions: [], shown: null, next: null } as const;

/**
 * What partitions can be listed by. The state has an index for each `PartitionMark`. It has none
 * for a `MinIsrState`, which also depends on configs.
 */
type Condition = Exclude<PartitionMark, "awaiting-survivor"> | MinIsrState;

const CONDITION = keyOf<Condition>({
  reassigning: 0,
  leaderless: 0,
  imbalanced: 0,
  elr: 0,
  "under-replicated": 0,
  "at-min-isr": 0,
  "under-min-isr": 0,
});

const ACL_FILTER = v.object({
  resourceType: int8,
  patternType: int8,
  operation: int8,
  permissionType: int8,
  resourceName: v.nullable(shortText),
  principal: v.nullable(shortText),
  host: v.nullable(shortText),
});

export const listReads = {
  "replicas-of-broker": metadataRead({
    input: { brokerId: int32, page: PAGE },
    permission: checkedPerTopic,
    *run(view, { brokerId, page }, context) {
      const visibility = yield* topicVisibility(context, AclOperation.DESCRIBE);
      const mayDescribeCluster = context.caller.authorize(describeCluster(), { quiet: true });
      const from = page.after === null ? null : partitionPosition(page.after);
      const partitions = view.searchBroker(brokerId, from ?? undefined);
      const matches = ({ partition }: PartitionAt) => partition.replicas.includes(brokerId);
      const selection = { limit: page.limit, matches, visibility };
      return {
        // Without the permission on the cluster the result must not reveal which brokers exist.
        found: !mayDescribeCluster || view.broker(brokerId) !== null,
        ...(yield* partitionPage(view, afterPosition(partitions, page), selection)),
      };
    },
  }),
  reassignments: metadataRead({
    input: {
      /** Null for the reassignments of all topics. */
      topic: v.nullable(shortText),
      page: PAGE,
    },
    permission: describeCluster,
    revealedTopic: ({ topic }) => topic,
    *run(view, { topic: topicName, page }, context) {
      const visibility = yield* topicVisibility(context, AclOperation.DESCRIBE);
      const topic = topicName === null ? null : view.topicByName(topicName);
      if (topicName !== null && topic === null) return { found: false, ...EMPTY_PAGE };
      const from = page.after === null ? null : partitionPosition(page.after);
      const firstOfTopic = topic === null ? null : { topicId: topic.topicId, partitionIndex: 0 };
      const marked = view.searchMarked("reassigning", from ?? firstOfTopic ?? undefined);
      const partitions = topic === null ? marked : onlyOfTopic(topic.topicId, marked);
      const matches = ({ partition }: PartitionAt) => isReassigning(partition);
      const selection = { limit: page.limit, matches, visibility };
      return {
        found: true,
        ...(yield* partitionPage(view, afterPosition(partitions, page), selection)),
      };
    },
  }),
  /**
   * Lists the partitions in a condition, such as "leaderless". Offline partitions also count as
   * "imbalanced", but we leave them out of that list.
   */
  "marked-partitions": metadataRead({
    input: { mark: CONDITION, page: PAGE },
    permission: checkedPerTopic,
    *run(view, { mark: condition, page }, context) {
      const visibility = yield* topicVisibility(context, AclOperation.DESCRIBE);
      const from = page.after === null ? undefined : partitionPosition(page.after);
      const { found, matches } = candidatesOf(view, condition, from);
      const selection = { limit: page.limit, matches, visibility, maxExamined: MAX_CANDIDATES };
      return yield* partitionPage(view, afterPosition(found, page), selection);
    },
  }),
  acls: metadataRead({
    input: { filter: ACL_FILTER, page: PAGE },
    permission: describeCluster,
    *run(view, { filter, page }, { areAclsServed }) {
      const disabled = !areAclsServed;
      if (disabled) return { disabled, acls: [], next: null };
      const after = page.after === null ? undefined : aclPosition(page.after);
      const { items, next } = yield* takePage(aclCandidates(view, scopesOf(view, filter), after), {
        limit: page.limit,
        positionOf: (acl: AclState) => aclParts(acl),
        matches: (acl) => matchesFilter(acl, filter),
      });
      return { disabled, acls: items, next };
    },
  }),
  quotas: metadataRead({
    input: { page: PAGE },
    permission: describeClusterConfigs,
    *run(view, { page: { after, limit } }) {
      const position = after === null ? undefined : quotaPosition(after);
      const { items, next } = yield* takePage(view.clientQuotas(position), {
        limit,
        positionOf: (quota: ClientQuotaState) => quotaParts(quota),
      });
      return { quotas: items, next };
    },
  }),
  "scram-credentials": metadataRead({
    input: { page: PAGE },
    permission: describeCluster,
    *run(view, { page: { after, limit } }) {
      const position = after === null ? undefined : credentialPosition(after);
      const { items, next } = yield* takePage(view.scramCredentials(position), {
        limit,
        positionOf: (credential: ScramCredentialState) => credentialParts(credential),
      });
      return { credentials: items.map(credentialFacts), next };
    },
  }),
};

/** Returns the partitions that may be in the condition, and the test for whether they are. */
function candidatesOf(
  view: MetadataView,
  condition: Condition,
  from: PartitionPosition | undefined,
) {
  if (condition === "at-min-isr" || condition === "under-min-isr") {
    const minIsr = new MinIsr(view);
    const matches = (at: PartitionAt) => minIsr.stateOf(at) === condition;
    return { found: searchIncompleteIsrs(view, from), matches };
  }
  const { imbalancedPartitions, offlinePartitions } = view.markedCounts();
  // If all imbalanced partitions are offline, a search would examine them only to reject each one.
  const isEmpty = condition === "imbalanced" && imbalancedPartitions === offlinePartitions;
  const matches = ({ partition }: PartitionAt) =>
    condition !== "imbalanced" || partition.leader !== NO_LEADER;
  return { found: isEmpty ? [] : view.searchMarked(condition, from), matches };
}

export function describePartition(
  view: MetadataView,
  minIsr: MinIsr,
  at: Pick<PartitionAt, "topicId" | "partition">,
): DescribedPartition {
  const minIsrState = minIsr.stateOf(at);
  const { partition } = at;
  const candidates = leaderCandidates(view, partition);
  const diskProblems = partition.replicas.flatMap((brokerId) => {
    const problem = diskProblemOf(view, partition, brokerId);
    return problem === null ? [] : { brokerId, problem };
  });
  return {
    ...partition,
    ...(minIsrState && { minIsrState }),
    ...(candidates && { candidates }),
    ...(diskProblems.length > 0 && { diskProblems }),
  };
}

/** What `searchBroker` and `searchMarked` return. `searchPartitions` has no such order. */
type PartitionsSortedByTopicId = Iterable<PartitionAt | PauseAtPartition>;

/**
 * Leaves out the partitions up to the end of the previous page. Each becomes a pause, so that
 * skipping counts towards the work budget.
 */
function* afterPosition(
  partitions: PartitionsSortedByTopicId,
  { after }: Page,
): Iterable<PartitionAt | Pause> {
  const from = after === null ? null : partitionPosition(after);
  for (const at of partitions) yield from === null || isBefore(from, at) ? at : PAUSE;
}

interface PartitionSelection {
  readonly limit: number;
  readonly maxExamined?: number;
  readonly visibility: TopicVisibility;
  matches(at: PartitionAt): boolean;
}

function* partitionPage(
  view: MetadataView,
  found: Iterable<PartitionAt | Pause>,
  { visibility, ...selection }: PartitionSelection,
): Steps<Omit<FoundPartitions, "found">> {
  const seesNoTopic = visibility.ranges.length === 0;
  if (seesNoTopic) return EMPTY_PAGE;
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
    partition: describePartition(view, minIsr, { topicId, partition }),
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

/** A credential without its salt and keys. */
export function credentialFacts({
  name,
  mechanism,
  iterations,
}: ScramCredentialState): ScramCredentialFacts {
  return { name, mechanism, iterations };
}

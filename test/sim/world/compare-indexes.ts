/** Compares each index of a state with a full scan. */

import { withoutPauses } from "../../../src/base/steps.ts";
import type {
  MetadataView,
  PartitionAt,
  PartitionMark,
  PartitionState,
} from "../../../src/state/model/metadata-view.ts";
import { pagesIn } from "../../../src/state/table/rows/page-list.ts";
import { PARTITIONS_PER_PAGE } from "../../../src/state/table/rows/partition-page.ts";
import type { KeyRange } from "../../../src/state/table/rows/row-key.ts";
import type { VersionedStore } from "../../../src/state/table/versioned-store.ts";
import { everyMark, markedPartitions } from "../../support/marked-partitions.ts";

/** Deliberately not the production code: the check must be independent of it. */
function marksOf(partition: PartitionState): PartitionMark[] {
  const { leader, replicas, isr, elr, lastKnownElr, addingReplicas, removingReplicas } = partition;
  const marks: PartitionMark[] = [];
  if (addingReplicas.length + removingReplicas.length > 0) marks.push("reassigning");
  if (leader < 0) marks.push("leaderless");
  if (replicas[0] !== leader) marks.push("imbalanced");
  if (elr.length + lastKnownElr.length > 0) marks.push("elr");
  if (leader >= 0 && isr.length + addingReplicas.length < replicas.length)
    marks.push("under-replicated");
  const isEmptied = (id: number) =>
    partition.history?.find(({ brokerId }) => brokerId === id)?.isEmptied === true;
  const electable =
    leader < 0
      ? ([isr, elr].find((ids) => ids.length > 0) ?? lastKnownElr.filter((id) => id >= 0))
      : isr.filter((id) => id === replicas[0] && id !== leader);
  if (leader < 0 && electable.some(isEmptied) && !replicas.every(isEmptied))
    marks.push("awaiting-survivor");
  return [...marks, ...electable.map((id) => `electable-${id}` as const)];
}

const ALL = Number.MAX_SAFE_INTEGER;
const MARK_KEYS = { start: "marked-page/", end: "marked-page0" };
const BROKER_KEYS = { start: "broker-page/", end: "broker-page0" };
const ANSWER_KEYS = { start: "answer/", end: "answer0" };
const ANSWER_DUE_KEYS = { start: "answer-due/", end: "answer-due0" };
const ANSWERS_OF_KEYS = { start: "answers-of/", end: "answers-of0" };
const ACCESS_TOKEN_KEYS = { start: "access-token/", end: "access-token0" };
const ACL_KEYS = { start: "acl/", end: "acl0" };
const TOPIC_CONFIGS = 2;

/** One sentence for each wrong index. */
export function wrongIndexes(view: MetadataView, store: VersionedStore): string[] {
  const partitions = [...everyPartition(view)];
  const wrong: string[] = [];
  const compare = (what: string, found: Iterable<string>, scanned: Iterable<string>): void => {
    const difference = firstDifference(found, scanned);
    if (difference !== null) wrong.push(`${what}: ${difference}`);
  };
  for (const mark of everyMark(view.brokers().map(({ brokerId }) => brokerId))) {
    const found = markedPartitions(view, mark).map(nameOf);
    const scanned = partitions
      .filter(({ partition }) => marksOf(partition).includes(mark))
      .map(nameOf);
    compare(`the mark ${mark}`, found, scanned);
  }
  for (const { brokerId } of view.brokers()) {
    const found = [...view.partitionsOfBroker(brokerId)].map(nameOf);
    const scanned = partitions
      .filter(({ partition: { replicas, elr } }) => [...replicas, ...elr].includes(brokerId))
      .map(nameOf);
    compare(`the partitions of broker ${brokerId}`, found, scanned);
  }
  compare("the marked pages", storedPages(store, MARK_KEYS, view.offset), wantedMarks(partitions));
  compare(
    "the pages of brokers",
    storedPages(store, BROKER_KEYS, view.offset),
    wantedPages(partitions),
  );
  compare(
    "the topics with unclean elections",
    view.uncleanTopics(""),
    topicsWith(view, "unclean.leader.election.enable", /^true$/i),
  );
  compare(
    "the held topics",
    [...withoutPauses(view.searchHeldTopics())].map(({ name }) => name),
    topicsWith(view, "min.insync.replicas", /^0[1-9]/),
  );
  const acls = [...view.acls()];
  compare(
    "the ACLs by id",
    store.scan(ACL_KEYS, view.offset, ALL).map(({ key }) => key.slice(4)),
    acls.map(({ id }) => id),
  );
  const answers = store.scan(ANSWER_KEYS, view.offset, ALL).map(({ key }) => key);
  compare(
    "the responses by expiry",
    store
      .scan(ANSWER_DUE_KEYS, view.offset, ALL)
      .map(({ key }) => key.split("/").slice(2).join("/"))
      .sort(),
    answers,
  );
  compare("the count of responses", [String(view.storedResponseCount())], [String(answers.length)]);
  const owners = store.scan(ANSWERS_OF_KEYS, view.offset, ALL).map(({ key }) => key.split("/")[1]);
  const counted = owners.map((owner = "") => {
    return `${owner} ${view.storedResponseCountOf(decodeURIComponent(owner))}`;
  });
  const byOwner = Object.entries(Object.groupBy(answers, (key) => key.split("/")[1] ?? ""));
  const scanned = byOwner.map(([owner, found = []]) => `${owner} ${found.length}`);
  compare("the responses by principal", counted, scanned);
  const sizes = new Map<string, number>();
  for (const key of answers) {
    const [, owner = "", name = ""] = key.split("/").map(decodeURIComponent);
    const { length = 0 } = view.storedResponse(owner, name)?.response ?? {};
    sizes.set(owner, (sizes.get(owner) ?? 0) + length);
  }
  const total = [...sizes.values()].reduce((sum, length) => sum + length, 0);
  compare("the bytes of responses", [String(view.storedResponseBytes())], [String(total)]);
  compare(
    "the bytes of responses by principal",
    [...sizes.keys()].map((owner) => `${owner} ${view.storedResponseBytesOf(owner)}`),
    [...sizes].map(([owner, length]) => `${owner} ${length}`),
  );
  const delegated = [...withoutPauses(view.delegationTokens())].map((token) => token.owner);
  compare(
    "the count of delegation tokens",
    [String(view.delegationTokenCount())],
    [String(delegated.length)],
  );
  const owned = Object.entries(Object.groupBy(delegated, (owner) => owner));
  compare(
    "the delegation tokens by owner",
    owned.map(([owner]) => `${owner} ${view.delegationTokenCountOf(owner)}`),
    owned.map(([owner, found = []]) => `${owner} ${found.length}`),
  );
  const tokens = store.scan(ACCESS_TOKEN_KEYS, view.offset, ALL).length;
  compare("the count of access tokens", [String(view.accessTokenCount())], [String(tokens)]);
  return wrong;
}

function* everyPartition(view: MetadataView): Iterable<PartitionAt> {
  for (const { topicId } of view.topics("", ALL)) yield* view.partitions(topicId);
}

function* topicsWith(view: MetadataView, config: string, pattern: RegExp): Iterable<string> {
  const configs = [...withoutPauses(view.configsOfType(TOPIC_CONFIGS))];
  for (const { resourceName, name, value } of configs) {
    if (name === config && pattern.test(value)) yield resourceName;
  }
}

function nameOf({ topicId, partitionIndex }: PartitionAt): string {
  return `${topicId}-${partitionIndex}`;
}

/** The pages in the lists of an index. Includes pages that do not exist. */
function storedPages(store: VersionedStore, keys: KeyRange, offset: number): string[] {
  return store.scan(keys, offset, ALL).flatMap(({ key, value }) => {
    const [, index] = key.split("/");
    return pagesIn(value).map(({ topicId, page }) => `${index}/${topicId}/${digits(page)}`);
  });
}

function wantedPages(partitions: readonly PartitionAt[]): Set<string> {
  const wanted = new Set<string>();
  for (const { topicId, partitionIndex, partition } of partitions) {
    const page = digits(Math.floor(partitionIndex / PARTITIONS_PER_PAGE));
    for (const id of [...partition.replicas, ...partition.elr]) {
      wanted.add(`${digits(id)}/${topicId}/${page}`);
    }
  }
  return wanted;
}

function digits(number: number): string {
  return String(number).padStart(10, "0");
}

function wantedMarks(partitions: readonly PartitionAt[]): Set<string> {
  const wanted = new Set<string>();
  for (const { topicId, partitionIndex, partition } of partitions) {
    const page = digits(Math.floor(partitionIndex / PARTITIONS_PER_PAGE));
    for (const mark of marksOf(partition)) wanted.add(`${mark}/${topicId}/${page}`);
  }
  return wanted;
}

function firstDifference(found: Iterable<string>, scanned: Iterable<string>): string | null {
  const a = new Set(found);
  const b = new Set(scanned);
  for (const name of a) if (!b.has(name)) return `extra entry ${name}`;
  for (const name of b) if (!a.has(name)) return `missing ${name}`;
  return null;
}

/** Missing and extra index entries must be reported. */

import { beforeEach, expect, test } from "vitest";
import {
  decodeRecord,
  encodeRecord,
  type NewRecord,
} from "../../../src/protocol/metadata-record.ts";
import { applyBatch } from "../../../src/state/metadata-writer.ts";
import { MetadataReader } from "../../../src/state/table/metadata-reader.ts";
import { withEntries } from "../../../src/state/table/rows/page-list.ts";
import {
  PAGES_END,
  type PageAt,
  type PageIndex,
  PageIndexes,
  RowKeys,
} from "../../../src/state/table/rows/row-key.ts";
import { MemoryVersionedStore } from "../../support/memory-versioned-store.ts";
import { record, TOPIC_A, TOPIC_B } from "../invariant/histories.ts";
import { wrongIndexes } from "./compare-indexes.ts";

const BROKER = { brokerEpoch: 1n, incarnationId: TOPIC_B };
const ACL = { resourceType: 2, resourceName: "orders", patternType: 3, principal: "User:a" };
let store: MemoryVersionedStore;

/** A topic whose only partition is being reassigned, has no leader and has an ELR. */
beforeEach(() => {
  store = new MemoryVersionedStore();
  apply(
    0,
    record("registerBroker", { ...BROKER, brokerId: 1 }),
    record("registerBroker", { ...BROKER, brokerId: 2 }),
    record("topic", { name: "orders", topicId: TOPIC_A }),
    record("partition", {
      topicId: TOPIC_A,
      partitionId: 0,
      replicas: [1],
      addingReplicas: [1],
      eligibleLeaderReplicas: [2],
      leader: -1,
      leaderEpoch: 0,
      partitionEpoch: 0,
    }),
    record("accessControlEntry", { ...ACL, id: TOPIC_B }),
  );
});

function apply(lastOffset: number, ...records: readonly NewRecord[]): void {
  applyBatch(store, { lastOffset, records: records.map((one) => decodeRecord(encodeRecord(one))) });
}

function addPage(index: PageIndex, at: PageAt): void {
  const key = RowKeys.pageList(index, PAGES_END);
  store.putAll(1, [{ key, value: withEntries(store.get(key, 0)!.value, [at], 1) }]);
}

function wrong(offset: number): string[] {
  return wrongIndexes(new MetadataReader(store, offset), store);
}

test("indexes made by replay are right, before and after the topic is deleted", () => {
  expect(wrong(0)).toEqual([]);
  apply(
    1,
    record("removeTopic", { topicId: TOPIC_A }),
    record("removeAccessControlEntry", { id: TOPIC_B }),
  );
  expect(wrong(1)).toEqual([]);
});

test.each([
  ["reassigning", `the mark reassigning: missing ${TOPIC_A}-0`],
  ["leaderless", `the mark leaderless: missing ${TOPIC_A}-0`],
  ["imbalanced", `the mark imbalanced: missing ${TOPIC_A}-0`],
  ["elr", `the mark elr: missing ${TOPIC_A}-0`],
])("a page that lacks the mark %s is reported", (mark, first) => {
  store.putAll(1, [{ key: RowKeys.pageList(PageIndexes.ofMark(mark), PAGES_END), value: null }]);
  expect(wrong(1)[0]).toBe(first);
});

test("a mark on a page without a reason for it is reported", () => {
  addPage(PageIndexes.ofMark("elr"), { topicId: TOPIC_B, page: 1 });
  expect(wrong(1)).toEqual([`the marked pages: extra entry elr/${TOPIC_B}/0000000001`]);
});

test("a partition that is missing in the index of a broker is reported, also for an ELR member", () => {
  store.putAll(1, [{ key: RowKeys.pageList(PageIndexes.ofBroker(2), PAGES_END), value: null }]);
  expect(wrong(1)).toEqual([
    `the partitions of broker 2: missing ${TOPIC_A}-0`,
    `the pages of brokers: missing 0000000002/${TOPIC_A}/0000000000`,
  ]);
});

test("a page in the index of a broker without a replica there is reported", () => {
  addPage(PageIndexes.ofBroker(1), { topicId: TOPIC_A, page: 3 });
  expect(wrong(1)).toEqual([`the pages of brokers: extra entry 0000000001/${TOPIC_A}/0000000003`]);
});

test("an ACL that is missing in one of the two ACL indexes is reported", () => {
  const byResource = RowKeys.aclOn({ ...ACL, host: "", id: TOPIC_B });
  store.putAll(1, [{ key: byResource, value: null }]);
  expect(wrong(1)).toEqual([`the ACLs by id: extra entry ${TOPIC_B}`]);
  store.putAll(2, [{ key: RowKeys.acl(TOPIC_B), value: null }]);
  expect(wrong(2)).toEqual([]);
  store.truncate(1);
  store.putAll(1, [{ key: RowKeys.acl(TOPIC_B), value: null }]);
  expect(wrong(1)).toEqual([`the ACLs by id: missing ${TOPIC_B}`]);
});

test("a missing or extra expiry of a stored response and a wrong count are reported", () => {
  const answer = { fingerprint: new Uint8Array(32), apiKey: 19, apiVersion: 7 };
  const data = { ...answer, answer: new Uint8Array(0), expirationTimestamp: 1000n };
  apply(1, record("rememberedAnswer", { ...data, principal: "User:a", key: "k" }));
  expect(wrong(1)).toEqual([]);
  const key = RowKeys.storedResponse("User:a", "k");
  store.putAll(2, [{ key: RowKeys.responseExpiry(1000, key), value: null }]);
  expect(wrong(2)).toEqual([`the responses by expiry: missing ${key}`]);
  store.truncate(2);
  store.putAll(2, [{ key, value: null }]);
  expect(wrong(2)).toEqual([
    `the responses by expiry: extra entry ${key}`,
    "the count of responses: extra entry 1",
    "the responses by principal: extra entry User%3Aa 1",
  ]);
  store.truncate(2);
  store.putAll(2, [{ key: RowKeys.responseTotalsOf("User:a"), value: null }]);
  expect(wrong(2)).toEqual(["the responses by principal: missing User%3Aa 1"]);
});

test("a wrong count of access tokens is reported", () => {
  const secretHash = new Uint8Array(32);
  const times = { createdTimestamp: 0n, expirationTimestamp: -1n };
  const data = { tokenId: "t", principal: "User:a", description: "", secretHash, ...times };
  apply(1, record("accessToken", data));
  expect(wrong(1)).toEqual([]);
  store.putAll(2, [{ key: RowKeys.accessTokenCount, value: null }]);
  expect(wrong(2)).toEqual(["the count of access tokens: extra entry 0"]);
});

test("a wrong count of delegation tokens, also by owner, is reported", () => {
  apply(1, record("delegationToken", { tokenId: "t", owner: "User:a", requester: "User:a" }));
  expect(wrong(1)).toEqual([]);
  store.putAll(2, [
    { key: RowKeys.delegationTokenCount, value: null },
    { key: RowKeys.delegationTokensOf("User:a"), value: null },
  ]);
  expect(wrong(2)).toEqual([
    "the count of delegation tokens: extra entry 0",
    "the delegation tokens by owner: extra entry User:a 0",
  ]);
});

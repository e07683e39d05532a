/** A cache of a view lives until a row of its own group changes. */

import { expect, test } from "vitest";
import { WorkBudget } from "../../../../src/base/work-budget.ts";
import {
  ApplyingLog,
  type LogView,
} from "../../../../src/controller/engine/metadata/applying-log.ts";
import { encodeRecord, type NewRecord } from "../../../../src/protocol/metadata-record.ts";
import { encodeBatch, readBatch } from "../../../../src/protocol/record-batch.ts";
import { decidingRule } from "../../../../src/state/acls/standard-authorizer.ts";
import { TokenHmacs } from "../../../../src/state/credentials/token-hmacs.ts";
import type { MetadataView } from "../../../../src/state/model/metadata-view.ts";
import { CountedStore } from "../../../../src/state/table/counted-store.ts";
import { MemoryLog } from "../../../support/memory-log.ts";
import { MemoryVersionedStore } from "../../../support/memory-versioned-store.ts";
import { uuid } from "../../state/cluster-state.ts";
import { record } from "../../state/records.ts";

const ALICE = [{ entityType: "user", entityName: "alice" }];

const WRITES: Readonly<Record<string, NewRecord>> = {
  brokers: record("registerBroker", { brokerId: 1, brokerEpoch: 1n }),
  features: record("featureLevel", { name: "group.version", featureLevel: 1 }),
  "topic configs": record("config", { resourceType: 2, resourceName: "t", name: "k", value: "" }),
  "broker configs": record("config", { resourceType: 4, resourceName: "", name: "k", value: "" }),
  quotas: record("clientQuota", { entity: ALICE, key: "producer_byte_rate", value: 1 }),
  ACLs: record("accessControlEntry", {
    id: uuid(1),
    resourceType: 2,
    patternType: 3,
    resourceName: "t",
  }),
  "delegation tokens": record("delegationToken", { tokenId: "token", owner: "User:alice" }),
  nothing: record("topic", { name: "t", topicId: uuid(2) }),
};

test.each(Object.keys(WRITES))("a write outdates only its own cache: %s", (written) => {
  const hmacs = new TokenHmacs("secret");
  const settings = { superUsers: new Set<string>(), allowEveryoneIfNoAclFound: false };
  const action = { operation: 3, resourceType: 2, resourceName: "t" };
  const reads: Record<string, (view: MetadataView) => unknown> = {
    brokers: (view) => view.brokers(),
    features: (view) => view.features(),
    "topic configs": (view) => view.configs(2, "t"),
    "broker configs": (view) => view.configs(4, ""),
    quotas: (view) => view.clientQuotasOf(ALICE),
    ACLs: (view) => decidingRule(view, settings, { principal: "User:alice", host: "::1" }, action),
    "delegation tokens": (view) => hmacs.find(new Uint8Array(64), view),
  };
  const budget = new WorkBudget();
  const log = new ApplyingLog(
    new MemoryLog(),
    new CountedStore(new MemoryVersionedStore(), budget),
  );
  let view: LogView | null = null;
  /** Appends a record, and returns the reads that access the table afterwards. */
  function uncachedAfter(appended: NewRecord): string[] {
    const records = [{ key: null, value: encodeRecord(appended) }];
    const header = { baseOffset: log.endOffset, leaderEpoch: 1, timestampMs: 0, control: false };
    log.append(readBatch(encodeBatch({ ...header, records }))!);
    view = log.view(log.endOffset - 1, view);
    const { reader } = view;
    return Object.keys(reads).filter((name) => {
      budget.reset();
      reads[name]?.(reader);
      return budget.spent > 0;
    });
  }
  expect(uncachedAfter(record("noOp", {}))).toEqual(Object.keys(reads));
  // A new view reads a changed broker at once, and keeps the others.
  const isKept = written === "nothing" || written === "brokers";
  expect(uncachedAfter(WRITES[written]!)).toEqual(isKept ? [] : [written]);
  const { reader } = log.view(log.endOffset - 1, view);
  expect(reader.brokers()).toHaveLength(written === "brokers" ? 1 : 0);
});

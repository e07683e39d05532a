/** A view takes over the caches of an earlier view, but must never return outdated metadata. */

import { expect, test } from "vitest";
import { complete } from "../../../src/base/steps.ts";
import type { NewRecord } from "../../../src/protocol/metadata-record.ts";
import { TokenHmacs } from "../../../src/state/credentials/token-hmacs.ts";
import type { MetadataView } from "../../../src/state/model/metadata-view.ts";
import { maintenanceIds } from "../../../src/state/partitions/leader-election.ts";
import { readingPolicies } from "../../../src/state/policies/policy-set.ts";
import { CachedState } from "./cached-state.ts";
import { uuid } from "./cluster-state.ts";
import { record } from "./records.ts";

const topicId = uuid(1);
const BROKER = { brokerId: 1, brokerEpoch: 1n };
const ALICE = [{ entityType: "user", entityName: "alice" }];
const REGISTER = record("registerBroker", BROKER);
const UNFENCE = record("unfenceBroker", { id: 1, epoch: 1n });
const TOPIC = record("topic", { name: "t", topicId });
const NO_OP = record("noOp", {});
const hmacs = new TokenHmacs("secret");

const config = (resourceType: number, value: string | null) =>
  record("config", { resourceType, resourceName: "t", name: "k", value });
const partition = (partitionId: number) =>
  record("partition", {
    topicId,
    partitionId,
    replicas: [1],
    isr: [1],
    leader: 1,
    leaderEpoch: 0,
    partitionEpoch: 0,
  });

/** Each history has a read, and batches that each change its result. */
const HISTORIES: Record<string, [(view: MetadataView) => unknown, ...(NewRecord | NewRecord[])[]]> =
  {
    brokers: [
      (view) => [view.brokers(), view.broker(1), maintenanceIds(view)],
      REGISTER,
      UNFENCE,
      record("fenceBroker", { id: 1, epoch: 1n }),
      record("brokerRegistrationChange", { ...BROKER, fenced: -1 }),
      record("brokerMaintenance", { brokerId: 1, state: "drained", holder: "h" }),
      record("unregisterBroker", BROKER),
    ],
    "topic configs": [
      // After many lookups, a view also caches whether any topic has configs.
      (view) => [..."abcdefghijklmnopqrst"].flatMap((name) => [...view.configs(2, name)]),
      [TOPIC, config(2, "a")],
      config(2, "b"),
      [record("removeTopic", { topicId }), record("topic", { name: "t", topicId: uuid(2) })],
    ],
    "broker configs": [(view) => [...view.configs(4, "t")], config(4, "a"), config(4, null)],
    "large topics": [
      (view) => [view.topicById(topicId), view.replicationFactor(topicId)],
      [TOPIC, ...Array.from({ length: 33 }, (_, index) => partition(index))],
      partition(33),
      record(
        "partitionChange",
        { topicId, partitionId: 0, replicas: [1, 2], directories: [uuid(3), uuid(4)] },
        2,
      ),
      record("removeTopic", { topicId }),
    ],
    policies: [
      (view) => complete(readingPolicies(view)),
      record("topicPolicy", { name: "p", patternType: "LITERAL", pattern: "t", action: "block" }),
      [TOPIC, record("topicExemption", { topicId, expirationMs: 5000 })],
      record("topicExemption", { topicId, expirationMs: 1 }),
      record("removeTopicPolicy", { name: "p" }),
    ],
    quotas: [
      (view) => [view.hasClientQuotas(), ...view.clientQuotasOf(ALICE)],
      record("clientQuota", { entity: ALICE, key: "k", value: 1 }),
      record("clientQuota", { entity: ALICE, key: "k", remove: true }),
    ],
    "delegation tokens": [
      (view) => hmacs.find(hmacs.of("id"), view),
      record("delegationToken", { tokenId: "id", owner: "User:a", expirationTimestamp: 9n }),
      record("delegationToken", { tokenId: "id", owner: "User:a", expirationTimestamp: 5n }),
      record("removeDelegationToken", { tokenId: "id" }),
    ],
  };

test.each(Object.entries(HISTORIES))("cached %s follow each change", (_, [read, ...batches]) => {
  const state = new CachedState().apply(NO_OP);
  const results = new Map([[0, read(state.view())]]);
  for (const batch of batches) {
    const before = read(state.view());
    const view = state
      .apply(...[batch].flat())
      .apply(NO_OP)
      .view();
    results.set(view.offset, read(view));
    expect(results.get(view.offset)).toEqual(read(state.log.view(view.offset, null).reader));
    expect(read(view)).not.toEqual(before);
  }
  // The committed view passes the same offsets later, when the log already has newer changes.
  for (const [offset, result] of results) expect(read(state.view(offset))).toEqual(result);
});

test("a truncated change leaves the caches, even if the log has the same length again", () => {
  const state = new CachedState().apply(REGISTER).apply(UNFENCE);
  expect(state.view().brokers()).toMatchObject([{ fenced: false }]);
  state.log.truncate(1);
  expect(state.apply(NO_OP).view().brokers()).toMatchObject([{ fenced: true }]);
});

test("a change of one broker is not lost among hundreds of changes of another", () => {
  const state = new CachedState().apply(REGISTER);
  expect(state.view().brokers()).toMatchObject([{ fenced: true }]);
  state.apply(UNFENCE, ...Array(300).fill(record("registerBroker", { brokerId: 2 })));
  expect(state.view().broker(1)).toMatchObject({ fenced: false });
});

/** Events that a controller handles together. */

import { expect, test } from "vitest";
import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import type { NodeEvent } from "../../../../src/controller/node/node-event.ts";
import { MAX_BATCH_SIZE } from "../../../../workers/controller/runtime/event-batching.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { joinBroker } from "../kafka/requests.ts";

const FIRST_CALL = 1_000_000;

function alteration(callId: number, value: number): NodeEvent {
  const config = { name: "log.retention.ms", configOperation: 0, value: String(value) };
  const resource = { resourceType: 4, resourceName: "", configs: [config] };
  const body = { resources: [resource], validateOnly: false };
  const request: ApiRequest = { kind: "write", sender: null, api: "incrementalAlterConfigs", body };
  return { kind: "api", callId, request };
}

test("changes that are requested together reach a follower in one fetch response", () => {
  const cluster = new Cluster({ seed: 5 });
  cluster.format();
  const leader = cluster.leader();
  cluster.run(100);
  const followers = cluster.ids.filter((id) => id !== leader);
  const { logEndOffset } = cluster.status(leader);
  const fetchesBefore = followers.map((id) => cluster.pendingCall(id, leader));
  const changes = [1, 2, 3, 4, 5].map((value) => alteration(FIRST_CALL + value, value));
  cluster.deliver(leader, ...changes);
  cluster.runUntil(
    () => cluster.status(leader).highWatermark === logEndOffset + changes.length,
    "all changes are committed",
  );
  // The commit needs one follower. The other one gets the records later.
  const progress = followers.map((id, i) => ({
    records: cluster.status(id).logEndOffset - logEndOffset,
    fetches: cluster.pendingCall(id, leader) - fetchesBefore[i]!,
  }));
  expect(progress).toContainEqual({ records: changes.length, fetches: 1 });
});

test("a full batch of topic creations fits into the work budget of one event", () => {
  const cluster = new Cluster({ seed: 5 });
  cluster.format();
  const leader = cluster.leader();
  for (const brokerId of [101, 102, 103]) joinBroker(cluster, cluster.connect(leader), brokerId);
  const creations = Array.from({ length: MAX_BATCH_SIZE }, (_, index): NodeEvent => {
    const topics = [{ name: `topic-${index}`, numPartitions: 1, replicationFactor: 3 }];
    const body = { topics, timeoutMs: 5000 };
    const request: ApiRequest = { kind: "write", sender: null, api: "createTopics", body };
    return { kind: "api", callId: FIRST_CALL + index, request };
  });
  cluster.deliver(leader, ...creations);
  expect(cluster.parts(leader).metadata.view().topics("", 1000)).toHaveLength(MAX_BATCH_SIZE);
});

test("a leader sends a change to one follower before it stores the change itself", () => {
  const cluster = new Cluster({ seed: 6 });
  const seen: { id: number; kinds: string[]; stored: number }[] = [];
  cluster.onSentBeforeWrite = (id, effects) => {
    const kinds = effects.map(({ kind }) => kind);
    seen.push({ id, kinds, stored: cluster.storedEndOffset(id) });
  };
  cluster.format();
  const leader = cluster.leader();
  cluster.run(100);
  for (const { id, stored } of seen) expect([id, stored > 0]).toEqual([leader, true]);
  seen.length = 0;
  const before = cluster.storedEndOffset(leader);
  cluster.deliver(leader, alteration(FIRST_CALL, 1), alteration(FIRST_CALL + 1, 2));
  expect(seen).toEqual([{ id: leader, kinds: ["peer-reply"], stored: before }]);
  expect(cluster.storedEndOffset(leader)).toBe(before + 2);
});

/** A client with CLUSTER_ACTION pipelines requests that are small, but expensive to answer. */

import { expect, test } from "vitest";
import { Cluster } from "../../../../harness/controller/cluster.ts";
import { METADATA_TOPIC } from "../../../../src/base/metadata-topic.ts";
import { METADATA_TOPIC_ID } from "../../../../src/base/uuid.ts";
import { DEFAULT_UNITS, WorkCost } from "../../../../src/base/work-budget.ts";
import type { ApiName, RequestInit } from "../../../../src/protocol/apis.ts";
import { APIS } from "../../../../src/protocol/apis.ts";
import { withLengthPrefix } from "../../../../src/protocol/frame-splitter.ts";
import { encodeRequest } from "../../../../src/protocol/request-frame.ts";

const PIPELINED = 150;

function soleLeader() {
  const cluster = new Cluster({ seed: 1, controllers: 1 });
  cluster.format();
  const partitions = [{ partition: 0, currentLeaderEpoch: 1, lastFetchedEpoch: 0 }];
  const topics = [{ topicId: METADATA_TOPIC_ID, partitions }];
  const fetchAs = (replicaId: number) => ({ replicaState: { replicaId }, maxBytes: 1, topics });
  return { cluster, fetchAs };
}

/** Sends the requests in one piece. Returns the number of responses of that event, and of all events. */
function flood<N extends ApiName>(cluster: Cluster, api: N, body: RequestInit<N>): number[] {
  const header = { api, version: APIS[api].request.maxVersion, correlationId: 0, clientId: "" };
  const frame = withLengthPrefix(encodeRequest({ ...header, body }));
  const stream = cluster.connect(1);
  stream.send(Buffer.concat(Array(PIPELINED).fill(frame)));
  const atOnce = stream.frames.length;
  cluster.run(1000);
  return [atOnce, stream.frames.length];
}

test("pipelined fetches continue in later events", () => {
  const { cluster, fetchAs } = soleLeader();
  const [atOnce, all] = flood(cluster, "fetch", fetchAs(101));
  expect(atOnce).toBeLessThanOrEqual(DEFAULT_UNITS / WorkCost.PIPELINED_REQUEST + 2);
  expect(all).toBe(PIPELINED);
});

test("DescribeQuorum costs work for each observer", () => {
  const { cluster, fetchAs } = soleLeader();
  const observers = cluster.connect(1);
  for (let id = 1000; id < 1400; id++) observers.call("fetch", fetchAs(id));
  const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }];
  const perEvent = DEFAULT_UNITS / (400 * WorkCost.REPLICA);
  expect(flood(cluster, "describeQuorum", { topics })).toEqual([perEvent, PIPELINED]);
});

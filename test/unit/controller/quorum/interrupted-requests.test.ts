/** Requests whose work exceeds the budget of an event continue in later events. */

import { expect, test } from "vitest";
import { METADATA_TOPIC } from "../../../../src/base/uuid.ts";
import type { ApiRequest } from "../../../../src/controller/node/call-table.ts";
import { encodeRequest } from "../../../../src/protocol/request-frame.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { joinBroker } from "../kafka/requests.ts";

/** Enough for two or three topics. */
const SMALL_BUDGET = 20;

function creation(prefix: string): ApiRequest {
  const topics = Array.from({ length: 30 }, (_, i) => {
    return { name: `${prefix}-${i}`, numPartitions: 2, replicationFactor: 1 };
  });
  return { kind: "write", sender: null, api: "createTopics", body: { topics, timeoutMs: 5000 } };
}

function started(workBudget?: number): { cluster: Cluster; leader: number } {
  const cluster = new Cluster({ seed: 7, ...(workBudget === undefined ? {} : { workBudget }) });
  cluster.format();
  const leader = cluster.leader();
  joinBroker(cluster, cluster.connect(leader), 1);
  return { cluster, leader };
}

test("an interrupted read returns the same page as one that is handled in a single event", () => {
  const pages = [undefined, SMALL_BUDGET].map((workBudget) => {
    const { cluster, leader } = started(workBudget);
    cluster.api(leader, creation("topic"));
    const { highWatermark } = cluster.status(leader);
    const offset = highWatermark - 1;
    const read = { what: "image", page: { after: null, limit: 50 } } as const;
    const consistencies = [
      { kind: "committed" },
      { kind: "min-offset", offset, anywhere: true },
      { kind: "at-offset", offset, anywhere: true },
    ] as const;
    return consistencies.map((consistency) =>
      cluster.api(leader, { kind: "read", sender: null, read, consistency }),
    );
  });
  expect(pages[0]?.[0]).toMatchObject({ kind: "result", result: { what: "image" } });
  expect(pages[1]).toEqual(pages[0]);
});

test("an interrupted request creates the same topics as one that is handled in a single event", () => {
  const results = [undefined, SMALL_BUDGET].map((workBudget) => {
    const { cluster, leader } = started(workBudget);
    const reply = cluster.api(leader, creation("topic"));
    const page = { after: null, limit: 100 };
    const read = { kind: "read", sender: null, read: { what: "topics", page } } as const;
    return [reply, cluster.api(leader, read)];
  });
  expect(results[0]?.[0]).toMatchObject({ kind: "written", api: "createTopics" });
  expect(results[1]).toEqual(results[0]);
});

/**
 * Starts a request, and handles `turns` further turns. Without `turns` it returns the number until
 * the records are written.
 */
function interrupt(turns?: number) {
  const { cluster, leader } = started(SMALL_BUDGET);
  const { epoch, logEndOffset } = cluster.status(leader);
  const reply = cluster.call(leader, creation("interrupted"));
  const isWritten = () => cluster.status(leader).logEndOffset > logEndOffset;
  let handled = 0;
  while (turns === undefined ? !isWritten() : handled < turns) {
    cluster.deliver(leader, { kind: "tick" });
    handled += 1;
  }
  return { cluster, leader, epoch, reply, handled, isWritten };
}

test("an interrupted request is refused when the controller loses leadership before it continues", () => {
  // The next turn would write the records.
  const { cluster, leader, epoch, reply, isWritten } = interrupt(interrupt().handled - 1);
  expect([isWritten(), reply()]).toEqual([false, null]);
  const next = cluster.ids.find((id) => id !== leader) ?? -1;
  const partitions = [{ partitionIndex: 0, leaderId: next, leaderEpoch: epoch + 1 }];
  const { clusterId } = cluster.document;
  const body = { clusterId, topics: [{ topicName: METADATA_TOPIC, partitions }] };
  const api = "beginQuorumEpoch";
  const bytes = encodeRequest({ api, version: 1, correlationId: 0, clientId: "peer", body });
  cluster.deliver(leader, { kind: "peer-request", callId: 1_000_000, bytes }, { kind: "tick" });
  expect(reply()).toMatchObject({ kind: "not-controller" });
});

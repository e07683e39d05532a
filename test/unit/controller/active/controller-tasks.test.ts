/**
 * The periodic leader elections take several steps when their work exceeds the budget of an event.
 */

import { expect, it } from "vitest";
import { controllerTasks } from "../../../../src/controller/active/controller-tasks.ts";
import { Cluster } from "../../../harness/controller/cluster.ts";
import { markedPartitions } from "../../../support/marked-partitions.ts";
import { heartbeat, joinBroker } from "../kafka/requests.ts";

it("a partition that needs an election after the task has passed it is found by the next run", () => {
  const cluster = new Cluster({ seed: 7, controllers: 1 });
  cluster.format();
  const stream = cluster.connect(1);
  const first = joinBroker(cluster, stream, 101);
  const second = joinBroker(cluster, stream, 102);
  const assignments = [{ partitionIndex: 0, brokerIds: [101, 102] }];
  const topics = ["a", "b"].map((name) => {
    return { name, numPartitions: -1, replicationFactor: -1, assignments };
  });
  stream.call("createTopics", { topics, timeoutMs: 1000 });
  // Broker 101 leaves and returns: it is not in sync, so it cannot be elected.
  stream.call("brokerHeartbeat", { ...heartbeat(101, first), wantFence: true });
  stream.call("brokerHeartbeat", heartbeat(101, first));
  const parts = cluster.parts(1);
  const balance = controllerTasks(parts.leadership.active!.scope).find(
    ({ name }) => name === "elect-preferred",
  );
  parts.budget.spend(parts.budget.units);
  expect(balance?.run(cluster.nowMs)).toEqual({ records: [], atomic: false, again: true });
  const [passed] = markedPartitions(parts.metadata.view(), "imbalanced");
  const { topicId = "", partition } = passed ?? {};
  const newIsrWithEpochs = [
    { brokerId: 102, brokerEpoch: second },
    { brokerId: 101, brokerEpoch: first },
  ];
  const { leaderEpoch = -1, partitionEpoch = -1 } = partition ?? {};
  const partitions = [{ partitionIndex: 0, leaderEpoch, partitionEpoch, newIsrWithEpochs }];
  const change = { brokerId: 102, brokerEpoch: second, topics: [{ topicId, partitions }] };
  expect(stream.call("alterPartition", change).errorCode).toBe(0);
  expect(balance?.run(cluster.nowMs)).toMatchObject({ records: [], again: false });
  const data = { topicId, partitionId: 0, leader: 101 };
  expect(balance?.run(cluster.nowMs)).toMatchObject({
    records: [{ data }, { cause: { reason: "leader-balance" } }],
    again: true,
  });
  expect(balance?.run(cluster.nowMs)).toMatchObject({ records: [], again: false });
  expect(balance?.run(cluster.nowMs)).toBeNull();
});

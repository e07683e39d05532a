/** The leader of examples/broker with prepared fetches. */

import { expect, test } from "vitest";
import type { BrokerSession, Replica } from "../../../client/quorate-client.ts";
import { MessageLog } from "../../../examples/broker/message-log.ts";
import { Partition } from "../../../examples/broker/partition.ts";

const REPLICA: Replica = {
  topicId: "id",
  topicName: "orders",
  partitionId: 0,
  isLeader: true,
  leaderId: 101,
  leaderEpoch: 0,
  replicaIds: [101, 102],
  isr: [101, 102],
  requiredIds: [101, 102],
};

test("the fetch of a replaced follower process acknowledges no message", async () => {
  const session = {
    cache: { broker: () => ({ broker_epoch: 20 }) },
    minIsr: () => 2,
    expandIsr: () => false,
  } as unknown as BrokerSession;
  const messages: MessageLog["messages"] = [];
  const log = Object.create(MessageLog.prototype, {
    messages: { value: messages },
    append: { value: (more: typeof messages) => messages.push(...more) },
  });
  const leader = new Partition(session, 101, REPLICA, log);
  leader.update(REPLICA);
  const writes = [leader.produce("a"), leader.produce("b")];
  const fetch = { topicId: "id", leaderEpoch: 0, brokerId: 102, offset: 1, lastEpoch: 0 };
  const refusal = await leader.serveFetch({ ...fetch, brokerEpoch: 10 }).catch(String);
  expect(leader.consume()).toEqual([]);
  expect(refusal).toBe("Error: Another process has registered as broker 102.");
  await leader.serveFetch({ ...fetch, brokerEpoch: 20 });
  expect(leader.consume()).toEqual(["a"]);
  leader.update({ ...REPLICA, isLeader: false, leaderId: -1 });
  await Promise.allSettled(writes);
});

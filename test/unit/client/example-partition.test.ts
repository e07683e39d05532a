/** The leader of examples/broker with prepared fetches. */

import { expect, onTestFinished, test, vi } from "vitest";
import type { BrokerSession, Replica } from "../../../client/quorate-client.ts";
import { MessageLog } from "../../../examples/broker/message-log.ts";
import { type Fetch, Partition } from "../../../examples/broker/partition.ts";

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

const FETCH = { topicId: "id", leaderEpoch: 0, brokerId: 102, brokerEpoch: 20, lastEpoch: 0 };

/** A leader that had `count` messages of epoch 0 at its election. */
function elected(replica = REPLICA, count = 0) {
  const proposedIds: number[] = [];
  const session = {
    cache: { broker: () => ({ broker_epoch: 20 }) },
    minIsr: () => 2,
    expandIsr: (_: Replica, id: number) => proposedIds.push(id),
  } as unknown as BrokerSession;
  const messages: MessageLog["messages"] = Array(count).fill({ epoch: 0, value: "old" });
  const log = Object.create(MessageLog.prototype, {
    messages: { value: messages },
    append: { value: (more: typeof messages) => messages.push(...more) },
  });
  const leader = new Partition(session, 101, replica, log);
  leader.update(replica);
  onTestFinished(() => leader.update({ ...replica, isLeader: false, leaderId: -1 }));
  /** Whether the leader proposes the follower for the ISR. It decides before the fetch waits. */
  const proposesAfter = (fields: Partial<Fetch> & { offset: number }): boolean => {
    leader.serveFetch({ ...FETCH, leaderEpoch: replica.leaderEpoch, ...fields }).catch(String);
    return proposedIds.splice(0).length > 0;
  };
  return { leader, proposesAfter };
}

test("the fetch of a replaced follower process acknowledges no message", async () => {
  const { leader } = elected();
  const writes = [leader.produce("a"), leader.produce("b")];
  const fetch = { ...FETCH, offset: 1 };
  const refusal = await leader.serveFetch({ ...fetch, brokerEpoch: 10 }).catch(String);
  expect(leader.consume()).toEqual([]);
  expect(refusal).toBe("Error: Another process has registered as broker 102.");
  await leader.serveFetch({ ...fetch, brokerEpoch: 20 });
  expect(leader.consume()).toEqual(["a"]);
  leader.update({ ...REPLICA, isLeader: false, leaderId: -1 });
  await Promise.allSettled(writes);
});

test("a follower joins the ISR only with every message that an earlier leader may have acknowledged", () => {
  const { proposesAfter } = elected({ ...REPLICA, leaderEpoch: 2 }, 2);
  expect([1, 2].map((offset) => proposesAfter({ brokerId: 103, offset }))).toEqual([false, true]);
});

test("a follower joins the ISR with every acknowledged message, even if it lacks later ones", () => {
  const { leader, proposesAfter } = elected();
  for (const value of ["a", "b", "c"]) leader.produce(value).catch(String);
  proposesAfter({ offset: 2 });
  expect(leader.consume()).toEqual(["a", "b"]);
  expect([1, 2].map((offset) => proposesAfter({ brokerId: 103, offset }))).toEqual([false, true]);
});

test.each([
  ["a log that has diverged", { lastEpoch: 1 }],
  ["an earlier leader epoch", { leaderEpoch: 1 }],
  ["another topic of the same name", { topicId: "other" }],
])("a fetch with %s does not bring a follower into the ISR", (_, fields) => {
  const { proposesAfter } = elected({ ...REPLICA, leaderEpoch: 2 }, 2);
  expect(proposesAfter({ brokerId: 103, offset: 2, ...fields })).toBe(false);
});

test("a message is not acknowledged without a follower that is just joining the ISR", () => {
  const { leader, proposesAfter } = elected({ ...REPLICA, requiredIds: [101, 102, 103] });
  leader.produce("a").catch(String);
  proposesAfter({ offset: 1 });
  expect(leader.consume()).toEqual([]);
  proposesAfter({ brokerId: 103, offset: 1 });
  expect(leader.consume()).toEqual(["a"]);
});

test("a leader that stays in a new epoch acknowledges its waiting write once the follower has it", async () => {
  const { leader, proposesAfter } = elected();
  const write = leader.produce("a");
  leader.update({ ...REPLICA, leaderEpoch: 1 });
  proposesAfter({ offset: 1 });
  expect(await Promise.race([write, "waiting"])).toBe("waiting");
  proposesAfter({ leaderEpoch: 1, offset: 1 });
  expect(await write).toBe(0);
});

test("a leader that is replaced fails its waiting write", async () => {
  const { leader } = elected();
  const write = leader.produce("a");
  leader.update({ ...REPLICA, leaderEpoch: 1, isLeader: false, leaderId: -1 });
  await expect(write).rejects.toThrow("The leader has changed.");
});

test("a follower drops its fetch when the epoch changes under the same leader, or it would store messages twice", () => {
  const fetch = vi.spyOn(globalThis, "fetch").mockReturnValue(new Promise(() => undefined));
  onTestFinished(() => fetch.mockRestore());
  const { leader: partition } = elected();
  for (const leaderEpoch of [1, 2])
    partition.update({ ...REPLICA, isLeader: false, leaderId: 102, leaderEpoch });
  expect(fetch.mock.calls.map(([, init]) => init?.signal?.aborted)).toEqual([true, false]);
});

/** Leader, ISR and epochs of a partition must change by Kafka's rules. */

import { beforeEach, describe, expect, test } from "vitest";
import type { NewRecord } from "../../../../src/protocol/metadata-record.ts";
import type { FinalPartition } from "../../world/observation.ts";
import { broken, committed, finalWorld, record, TOPIC_A, TOPIC_B } from "../histories.ts";
import { PartitionChanges } from "./partition-changes.ts";

let invariant: PartitionChanges;

/**
 * Brokers 1, 2 and 3 are active; the topic orders has one partition with these replicas, ISR 1 and
 * 2, and leader 1. min.insync.replicas is 2.
 */
beforeEach(() => {
  invariant = new PartitionChanges();
  const brokers = [1, 2, 3, 4].map((id) => registration(id, id === 4));
  const topic = record("topic", { name: "orders", topicId: TOPIC_A });
  const records = [...brokers, topic, config("orders", MIN_ISR, "2")];
  invariant.onCommitted(committed(records, { baseOffset: 0, lastOffset: 3 }));
  commit(4, partition());
});

function commit(baseOffset: number, ...records: readonly NewRecord[]): void {
  invariant.onCommitted(committed(records, { baseOffset }));
}

function registration(brokerId: number, fenced: boolean): NewRecord {
  return record("registerBroker", { brokerId, fenced });
}

type Data<T extends NewRecord["type"]> = Extract<NewRecord, { type: T }>["data"];

function partition(overrides: Data<"partition"> = {}): NewRecord {
  const data = { topicId: TOPIC_A, partitionId: 0, replicas: [1, 2, 3], isr: [1, 2], leader: 1 };
  return record("partition", { ...data, leaderEpoch: 0, partitionEpoch: 0, ...overrides });
}

function change(overrides: Data<"partitionChange">): NewRecord {
  return record("partitionChange", { topicId: TOPIC_A, partitionId: 0, ...overrides });
}

const MIN_ISR = "min.insync.replicas";
const UNCLEAN = "unclean.leader.election.enable";

/** A topic config, or the cluster default when `topic` is empty. */
function config(topic: string, name: string, value: string | null): NewRecord {
  return record("config", { resourceType: topic === "" ? 4 : 2, resourceName: topic, name, value });
}

function elrLevel(featureLevel: number): NewRecord {
  return record("featureLevel", { name: "eligible.leader.replicas.version", featureLevel });
}

function fence(id: number): NewRecord {
  return record("fenceBroker", { id, epoch: 1n });
}

function isr(...ids: readonly number[]): NewRecord {
  return change({ isr: ids });
}

const found = (fact: string, at = 5) => [
  "partition-changes",
  `partition ${TOPIC_A}-0 ${fact} at offset ${at}`,
];

test("a leader that stays gets a new epoch only if its partition loses a replica", () => {
  commit(5, change({ replicas: [1, 2], leader: 1 }));
  expect(broken(() => commit(6, change({ isr: [1], leader: 1 })))).toEqual(
    found("gets a new leader epoch, but keeps leader 1 and its replicas", 6),
  );
});

describe("accepted partition changes", () => {
  test("one batch may name a new leader twice", () => {
    commit(5, change({ isr: [2], leader: 2 }), change({ isr: [2], leader: 2 }));
  });

  test("the ISR may shrink and grow, and the leader may change within it", () => {
    commit(5, isr(1), isr(1, 2, 3), change({ leader: 2 }), change({ isr: [3], leader: 3 }));
  });

  test("a fenced leader may be replaced in the same batch, or hand over before it is fenced", () => {
    commit(5, fence(1), change({ isr: [2], leader: 2 }));
    commit(6, record("brokerRegistrationChange", { brokerId: 2, inControlledShutdown: 1 }));
    commit(7, change({ isr: [], eligibleLeaderReplicas: [2], leader: -1 }), fence(2));
    const election = change({ isr: [2], eligibleLeaderReplicas: [], leader: 2 });
    commit(8, record("unfenceBroker", { id: 2, epoch: 1n }), election);
  });

  test("the last known leader may be elected", () => {
    commit(5, change({ isr: [], lastKnownElr: [3], leader: -1 }));
    commit(6, change({ isr: [3], leader: 3 }));
  });

  test("a broker may be unregistered after it has left the ISR", () => {
    commit(5, change({ isr: [2], leader: 2 }), record("unregisterBroker", { brokerId: 1 }));
    commit(6, fence(1));
  });

  test("partitions of a deleted topic are not checked", () => {
    commit(5, record("removeTopic", { topicId: TOPIC_A }), fence(1));
    commit(6, isr(4));
    invariant.onEnd(finalWorld());
  });
});

describe("new partitions", () => {
  test.each<[string, Data<"partition">, string]>([
    ["in a later leader epoch", { leaderEpoch: 1 }, "does not begin in epoch 0"],
    ["in a later partition epoch", { partitionEpoch: 1 }, "does not begin in epoch 0"],
    ["without a leader", { leader: -1 }, "is created without a leader"],
    [
      "with a fenced broker in the ISR",
      { replicas: [1, 4], isr: [1, 4] },
      "is created with 4 in the ISR, which is not active",
    ],
    [
      "with an unknown broker in the ISR",
      { replicas: [9], isr: [9], leader: 9 },
      "is created with 9 in the ISR, which is not active",
    ],
    ["with a replica twice", { replicas: [1, 2, 2] }, "has a replica twice"],
    ["with a broker twice in the ISR", { isr: [1, 1] }, "has a broker in the ISR twice"],
    [
      "with an ISR member that is not a replica",
      { replicas: [1], isr: [1, 2] },
      "has 2 in the ISR, which is not a replica",
    ],
    ["with a leader outside of the ISR", { leader: 3 }, "has leader 3, which is not in the ISR"],
  ])("a new partition %s is reported", (_, overrides, fact) => {
    expect(broken(() => commit(5, partition(overrides)))).toEqual(found(fact));
  });

  test("a new partition with a broker in controlled shutdown in the ISR is reported", () => {
    commit(5, record("brokerRegistrationChange", { brokerId: 2, inControlledShutdown: 1 }));
    expect(broken(() => commit(6, partition()))).toEqual(
      found("is created with 2 in the ISR, which is not active", 6),
    );
  });
});

describe("reported partition changes", () => {
  test.each<[string, Data<"partitionChange">, string]>([
    ["names a replica twice", { replicas: [1, 2, 1] }, "has a replica twice"],
    ["names a broker twice in the ISR", { isr: [1, 2, 2] }, "has a broker in the ISR twice"],
    [
      "adds a broker to the ISR that is not a replica",
      { isr: [1, 4] },
      "has 4 in the ISR, which is not a replica",
    ],
    [
      "removes a replica that is in the ISR",
      { replicas: [1, 3] },
      "has 2 in the ISR, which is not a replica",
    ],
    [
      "adds a broker to the ELR that was in neither ISR nor ELR",
      { eligibleLeaderReplicas: [4] },
      "has 4 in the ELR, which was in neither ISR nor ELR",
    ],
    [
      "puts a broker into both ISR and ELR",
      { eligibleLeaderReplicas: [2] },
      "has 2 in ISR and ELR",
    ],
    ["removes the leader from the ISR", { isr: [2] }, "has leader 1, which is not in the ISR"],
    ["elects a leader outside of the ISR", { leader: 3 }, "has leader 3, which is not in the ISR"],
    [
      "elects a replica that may lack records",
      { isr: [3], leader: 3 },
      "elects 3 from outside of ISR 1,2, ELR , last known ELR ",
    ],
  ])("a partition change that %s is reported", (_, overrides, fact) => {
    expect(broken(() => commit(5, change(overrides)))).toEqual(found(fact));
  });

  test("a partition change that adds a fenced broker to the ISR is reported", () => {
    commit(5, fence(3));
    expect(broken(() => commit(6, isr(1, 2, 3)))).toEqual(
      found("adds 3 to the ISR, which is not active", 6),
    );
  });

  test("a partition change that adds a broker in controlled shutdown to the ISR is reported", () => {
    commit(5, record("brokerRegistrationChange", { brokerId: 3, inControlledShutdown: 1 }));
    expect(broken(() => commit(6, isr(1, 2, 3)))).toEqual(
      found("adds 3 to the ISR, which is not active", 6),
    );
  });

  test("a partition change that fills an empty ISR without an election is reported", () => {
    commit(5, change({ isr: [], eligibleLeaderReplicas: [1, 2], leader: -1 }));
    const refill = change({ isr: [1], eligibleLeaderReplicas: [2] });
    expect(broken(() => commit(6, refill))).toEqual(
      found("adds 1 to the ISR without electing it", 6),
    );
  });

  test("the election of a fenced broker is reported", () => {
    commit(5, fence(2));
    expect(broken(() => commit(6, change({ leader: 2 })))).toEqual(
      found("is led by 2, which is fenced", 6),
    );
  });
});

describe("unclean elections", () => {
  const elects = change({ isr: [3], leader: 3 });
  const lacking = found("elects 3 from outside of ISR 1,2, ELR , last known ELR ", 6);

  test.each<[string, NewRecord]>([
    ["the topic", config("orders", UNCLEAN, "true")],
    ["all topics", config("", UNCLEAN, "true")],
  ])("an unclean election is accepted when it is enabled for %s", (_, configured) => {
    commit(5, configured);
    commit(6, elects);
  });

  test("an unclean election is accepted only for the topic that enables it", () => {
    commit(5, config("payments", UNCLEAN, "true"));
    expect(broken(() => commit(6, elects))).toEqual(lacking);
    invariant = new PartitionChanges();
  });

  test("an unclean election is reported when the topic disables it against the cluster default", () => {
    const records = [config("", UNCLEAN, "true"), config("orders", UNCLEAN, "false")];
    invariant.onCommitted(committed(records, { baseOffset: 5, lastOffset: 5 }));
    expect(broken(() => commit(6, elects))).toEqual(lacking);
  });

  test.each([[null], [[{ topic: "orders", partitionIndex: 0 }]]])(
    "an unclean election is accepted when it was requested for %j and has no response yet",
    (partitions) => {
      invariant.onUncleanElectionRequested({ id: 1, partitions });
      commit(6, elects);
    },
  );

  test("an unclean election is reported when it was requested for another partition", () => {
    invariant.onUncleanElectionRequested({
      id: 1,
      partitions: [{ topic: "orders", partitionIndex: 1 }],
    });
    expect(broken(() => commit(6, elects))).toEqual(lacking);
  });

  test("an unclean election is reported after its request was answered", () => {
    invariant.onUncleanElectionRequested({ id: 1, partitions: null });
    invariant.onUncleanElectionDone(1);
    expect(broken(() => commit(6, elects))).toEqual(lacking);
  });
});

describe("reassignments", () => {
  const begin = change({
    replicas: [4, 1, 2, 3],
    addingReplicas: [4],
    removingReplicas: [1, 2, 3],
  });
  const over = { removingReplicas: [], addingReplicas: [] };

  beforeEach(() => {
    commit(5, record("unfenceBroker", { id: 4, epoch: 1n }));
    commit(6, begin);
  });

  test("a new replica may join the ISR and lead when the reassignment completes", () => {
    commit(7, change({ ...over, isr: [4], leader: 4, replicas: [4] }));
  });

  test("an inactive broker that joins the ISR when the reassignment completes is reported", () => {
    commit(7, record("brokerRegistrationChange", { brokerId: 4, inControlledShutdown: 1 }));
    const end = change({ ...over, isr: [4], leader: 4, replicas: [4] });
    expect(broken(() => commit(8, end))).toEqual(
      found("adds 4 to the ISR, which is not active", 8),
    );
  });

  const back = change({ ...over, isr: [1], leader: -1, replicas: [1, 2, 3] });

  test("a cancelled reassignment with an empty ISR may elect the first replica if unclean election is enabled", () => {
    commit(7, config("orders", UNCLEAN, "true"));
    commit(8, change({ isr: [4], leader: 4 }), fence(1));
    commit(10, back);
  });

  test("a cancelled reassignment that elects a replica outside of the ISR is reported if unclean election is disabled", () => {
    invariant.onUncleanElectionRequested({ id: 1, partitions: null });
    commit(7, change({ isr: [4], leader: 4 }), fence(1));
    invariant.onUncleanElectionDone(1);
    expect(broken(() => commit(9, back))).toEqual(
      found("adds 1 to the ISR, which is not active", 9),
    );
  });

  test("a cancelled reassignment that only removes replicas may fill an empty ISR too", () => {
    commit(7, config("orders", UNCLEAN, "true"));
    commit(8, change({ addingReplicas: [], isr: [], leader: -1 }), fence(1));
    commit(10, change({ removingReplicas: [], isr: [1] }));
  });

  test("a reassignment that leaves a removed replica in the ELR is reported", () => {
    commit(7, change({ isr: [2], eligibleLeaderReplicas: [1], leader: 2 }));
    expect(broken(() => commit(8, change({ ...over, replicas: [2, 3] })))).toEqual(
      found("has 1 in the ELR, which is not a replica", 8),
    );
  });
});

describe("the ELR", () => {
  beforeEach(() => {
    const records = [elrLevel(1), change({ isr: [1], eligibleLeaderReplicas: [2] })];
    invariant.onCommitted(committed(records, { baseOffset: 5, lastOffset: 5 }));
  });

  const dropped = change({ eligibleLeaderReplicas: [] });
  const lacking = found(
    "lacks 2 in the ELR although ISR 1 is below the minimum of replicas 1,2,3",
    6,
  );

  test("an ELR that loses a replica below the minimum is reported", () => {
    expect(broken(() => commit(6, dropped))).toEqual(lacking);
  });

  test("the minimum of a partition does not depend on the replicas of another one", () => {
    const sole = partition({ partitionId: 1, replicas: [1], isr: [1] });
    expect(broken(() => commit(6, sole, dropped))).toEqual(lacking);
  });

  test.each(["power-failure", "unclean-start", "unregistration-requested"] as const)(
    "a broker may leave the ELR after the event %s",
    (event) => {
      invariant.onRegistrationEvent(2, event);
      commit(6, dropped);
    },
  );

  test("a broker must stay in the ELR once it has registered again", () => {
    invariant.onRegistrationEvent(2, "unclean-start");
    invariant.onRegistrationEvent(2, "registered");
    expect(broken(() => commit(6, dropped))).toEqual(lacking);
  });

  test("an unclean election empties the ELR", () => {
    invariant.onUncleanElectionRequested({ id: 1, partitions: null });
    commit(6, change({ isr: [3], leader: 3, leaderRecoveryState: 1, eligibleLeaderReplicas: [] }));
  });

  test("a hold begins and ends without clearing the ELR of an offline partition", () => {
    commit(6, config("orders", MIN_ISR, null), record("clearElr", { topicName: "orders" }));
    commit(8, change({ isr: [], eligibleLeaderReplicas: [1], leader: -1 }));
    commit(9, config("orders", MIN_ISR, "01"));
    commit(10, config("orders", MIN_ISR, null));
  });

  test("an ELR next to an ISR with min.insync.replicas is reported", () => {
    const enough = change({ isr: [1, 3] });
    expect(broken(() => commit(6, enough))).toEqual(
      found("has ELR 2 although ISR 1,3 has min.insync.replicas 2", 6),
    );
  });

  test.each<[string, NewRecord]>([
    ["the topic", config("orders", MIN_ISR, "3")],
    ["all topics", config("", MIN_ISR, "3")],
  ])(
    "an ELR that is not cleared when min.insync.replicas changes for %s is reported",
    (topic, configured) => {
      const key = topic === "the topic" ? "config 2 orders" : "config 4 ";
      expect(broken(() => commit(6, configured))).toEqual(
        found(`keeps ELR 2 although ${key} min.insync.replicas changed`, 6),
      );
    },
  );

  test("the ELR may be cleared by a record, which increments the partition epoch", () => {
    commit(6, config("orders", MIN_ISR, "3"), record("clearElr", { topicName: "orders" }));
    const after = { leader: 1, leaderEpoch: 0, isr: [1], elr: [], replicas: [1, 2, 3] };
    const at = { topicId: TOPIC_A, partitionIndex: 0, partitionEpoch: 2, able: [] };
    invariant.onEnd(finalWorld({ partitions: [{ ...after, ...at }] }));
  });

  test("the ELR stays the same when another topic changes, or without the feature", () => {
    commit(6, config("payments", MIN_ISR, "3"), record("clearElr", { topicName: "payments" }));
    commit(8, elrLevel(0));
    commit(9, config("orders", MIN_ISR, "3"));
    const at = { topicId: TOPIC_A, partitionIndex: 0, partitionEpoch: 1, able: [] };
    const same = { leader: 1, leaderEpoch: 0, isr: [1], elr: [2], replicas: [1, 2, 3] };
    invariant.onEnd(finalWorld({ partitions: [{ ...same, ...at }] }));
  });
});

describe("leaders on inactive brokers", () => {
  test.each<[string, NewRecord]>([
    ["fenced", fence(1)],
    ["fenced by a change", record("brokerRegistrationChange", { brokerId: 1, fenced: 1 })],
    ["registered again and therefore fenced", registration(1, true)],
    ["unregistered", record("unregisterBroker", { brokerId: 1 })],
  ])("a leader that stays in place when its broker is %s is reported", (_, written) => {
    expect(broken(() => commit(5, written))).toEqual(found("is led by 1, which is fenced"));
  });
});

describe("the partitions at the end", () => {
  const asItIs: FinalPartition = {
    topicId: TOPIC_A,
    partitionIndex: 0,
    leader: 2,
    leaderEpoch: 1,
    partitionEpoch: 2,
    isr: [2],
    elr: [],
    replicas: [1, 2, 3],
    able: [1, 2, 3],
  };

  /** Ends a run after two changes, one of which elects another leader. */
  function endWith(...partitions: readonly FinalPartition[]): void {
    commit(5, change({ leader: 2 }), isr(2));
    invariant.onEnd(finalWorld({ partitions }));
  }

  test("partitions with all their changes and new leaders counted are accepted at the end", () => {
    endWith(asItIs);
  });

  test("a missing partition is reported at the end", () => {
    expect(broken(() => endWith())).toEqual([
      "partition-changes",
      "1 partitions were created, 0 exist",
    ]);
  });

  test("a partition without a record is reported at the end", () => {
    expect(broken(() => endWith({ ...asItIs, topicId: TOPIC_B }))).toEqual([
      "partition-changes",
      `partition ${TOPIC_B}-0 is not in the log at offset 9`,
    ]);
  });

  test.each<[Partial<FinalPartition>, string]>([
    [{ leader: 1 }, "leader 1 in epoch 1, partition epoch 2, ISR 2"],
    [{ leaderEpoch: 2 }, "leader 2 in epoch 2, partition epoch 2, ISR 2"],
    [{ partitionEpoch: 1 }, "leader 2 in epoch 1, partition epoch 1, ISR 2"],
    [{ isr: [2, 1] }, "leader 2 in epoch 1, partition epoch 2, ISR 2,1"],
  ])("a partition with %j is reported at the end", (overrides, has) => {
    expect(broken(() => endWith({ ...asItIs, ...overrides }))).toEqual(
      found(`has ${has}; its records say 2, 1, 2, 2`, 9),
    );
  });
});

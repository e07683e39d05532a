/**
 * A stock leader keeps waiting for an unfenced follower that has left the ISR, unless the partition
 * gets a new leader epoch. No batch of a removal may leave a leader in that state.
 */

import { describe, expect, test } from "vitest";
import { dirOf } from "../cluster-state.ts";
import { cluster, LED, SHUT_DOWN, topicId } from "./departing-cluster.ts";

type Cluster = ReturnType<typeof cluster>;
type Removal = (cluster: Cluster) => unknown;

const FOLLOWED = { replicas: [2, 1] };
const TRANSACTIONS = "__transaction_state";
const REMOVALS: [string, Removal][] = [
  ["a crash", ({ crash }) => crash()],
  ["an expired session", ({ expire }) => expire()],
  ["a requested fencing", ({ beat }) => beat(1, { wantFence: true })],
  ["the clean stop of a broker that leads nothing", ({ beat }) => beat(1, SHUT_DOWN)],
  ["a new registration", ({ register }) => register(-1n)],
  ["an unregistration", ({ unregister }) => unregister()],
];
const failDirectory: Removal = ({ beat }) => beat(1, { offlineLogDirs: [dirOf(1)] });
/** Enough for a few partitions in each batch, and for all of them. */
const [SMALL_BUDGET, LARGE_BUDGET] = [40, 100_000];

/** Removes broker 1, and counts the followed partitions by how their ISRs have shrunk. */
function shrinkings(
  remove: Removal,
  budgetUnits: number,
  name = "t",
  partitions = Array(60).fill(FOLLOWED),
) {
  const one = cluster(partitions, budgetUnits, { name, minIsr: 1 });
  let before = one.view();
  const { epoch } = before.broker(1)!;
  remove(one);
  one.finish();
  const counts = { withEpoch: 0, withFencing: 0, announced: 0, stalling: 0 };
  for (const after of one.states) {
    const broker = after.broker(1);
    for (const { partitionIndex, partition } of after.partitions(topicId)) {
      const old = before.partition(topicId, partitionIndex)!;
      if (old.leader === 1 || old.partitionEpoch === partition.partitionEpoch) continue;
      expect(partition).toMatchObject({
        leader: 2,
        isr: [2],
        partitionEpoch: old.partitionEpoch + 1,
      });
      if (partition.leaderEpoch > old.leaderEpoch) counts.withEpoch += 1;
      else if (broker?.epoch !== epoch || broker.fenced) counts.withFencing += 1;
      else counts[broker.inControlledShutdown ? "announced" : "stalling"] += 1;
    }
    before = after;
  }
  return Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0));
}

describe.each(REMOVALS)("after %s", (_, remove) => {
  test("each ISR shrinks with a new leader epoch, or in the batch that takes the broker away", () => {
    const { withEpoch = 0, withFencing = 0, ...others } = shrinkings(remove, SMALL_BUDGET);
    expect([withEpoch + withFencing, others]).toEqual([60, {}]);
    expect(withEpoch).toBeGreaterThan(withFencing);
  });

  test("a removal that fits into one batch keeps the leader epochs, as in Kafka", () => {
    expect(shrinkings(remove, LARGE_BUDGET)).toEqual({ withFencing: 60 });
  });

  test.each([SMALL_BUDGET, LARGE_BUDGET])(
    "transaction coordinators keep their epochs, and so do not load their logs again (budget %i)",
    (budget) => expect(shrinkings(remove, budget, TRANSACTIONS)).toEqual({ withFencing: 60 }),
  );
});

test("a transaction coordinator of the crashed broker moves without waiting for the last batch", () => {
  const { crash, all, view } = cluster(Array(60).fill(LED), SMALL_BUDGET, { name: TRANSACTIONS });
  crash();
  expect([all()[0]!.leader, view().broker(1)!.fenced]).toEqual([2, false]);
});

test("the partitions of transaction coordinators get new epochs if they are too many for one batch", () => {
  const counts = shrinkings(({ crash }) => crash(), 500, TRANSACTIONS, Array(1001).fill(FOLLOWED));
  expect(Object.keys(counts)).toEqual(["withEpoch", "withFencing"]);
});

test.each([SMALL_BUDGET, LARGE_BUDGET])(
  "a failed directory fences nobody, so it always brings new leader epochs (budget %i)",
  (budget) => expect(shrinkings(failDirectory, budget)).toEqual({ withEpoch: 60 }),
);

test("a failed directory leaves the epochs of transaction coordinators as they are in Kafka", () => {
  expect(shrinkings(failDirectory, SMALL_BUDGET, TRANSACTIONS)).toEqual({ stalling: 60 });
});

test.each<[string, Removal]>([
  ["a crash", ({ crash }) => crash()],
  ["a failed directory", failDirectory],
])(
  "after %s, a partition below its min ISR keeps its epoch, and so can still list offsets",
  (_, remove) => {
    const one = cluster(Array(60).fill(FOLLOWED), SMALL_BUDGET, { minIsr: 2 });
    const { leaderEpoch } = one.all()[0]!;
    remove(one);
    one.finish();
    expect(one.all()).toMatchObject(Array(60).fill({ isr: [2], leaderEpoch }));
  },
);

test("a controlled shutdown is announced in its first batch, and needs no new epochs", () => {
  const partitions = [LED, ...Array(60).fill(FOLLOWED)];
  const stop: Removal = ({ beat }) => beat(1, SHUT_DOWN);
  expect(shrinkings(stop, SMALL_BUDGET, "t", partitions)).toEqual({ announced: 60 });
});

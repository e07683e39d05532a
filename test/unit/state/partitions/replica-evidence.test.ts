/**
 * After a restore, the order in which replicas left the ISR says nothing about their logs. That
 * doubt must last until the partition has been seen to work again, and no longer.
 */

import { expect, test } from "vitest";
import { ErrorCode } from "../../../../src/base/error-code.ts";
import { complete } from "../../../../src/base/steps.ts";
import { gapRecord, OFFSETS_PER_EPOCH } from "../../../../src/protocol/log-gap.ts";
import { decideChosenLeader } from "../../../../src/state/partitions/decide-chosen-leader.ts";
import { leaderlessReason } from "../../../../src/state/partitions/obstacles.ts";
import {
  restoredReplicas,
  syncOrderOf,
} from "../../../../src/state/partitions/replica-evidence.ts";
import { addTopic, clusterState, uuid } from "../cluster-state.ts";
import { record } from "../records.ts";

const EPOCH = 1000;
const topicId = uuid(1);

interface Change {
  readonly isr?: number[];
  readonly leader?: number;
}

/** The replicas leave one by one, and broker 1 is the last. */
const OUTAGE: readonly Change[] = [{ isr: [1, 2] }, { isr: [1] }, { leader: -1 }];
const elections = (count: number): Change[] => Array(count).fill({ leader: 1 });

/** A partition with these changes since the restore at `EPOCH`. Broker 1 is fenced. */
function after(changes: readonly Change[], fields = {}, restoreEpochs = [5, 6, EPOCH]) {
  const state = clusterState([{ id: 1, fenced: true }, { id: 2 }, { id: 3 }]);
  for (const epoch of restoreEpochs)
    state.apply(
      gapRecord({ sourceEndOffset: 9, sourceEpoch: 1, endOffset: epoch * OFFSETS_PER_EPOCH }),
    );
  const restored = { replicas: [1, 2, 3], leaderEpoch: EPOCH, partitionEpoch: EPOCH };
  addTopic(state, { name: "t", topicId }, { ...restored, ...fields });
  for (const change of changes)
    state.apply(record("partitionChange", { topicId, partitionId: 0, ...change }));
  const view = state.view();
  const partition = view.partition(topicId, 0)!;
  return { view, partition, ids: restoredReplicas(view, partition).sort() };
}

test.each<[string, readonly Change[], object, number[]]>([
  ["all replicas have left", OUTAGE, {}, [1, 2, 3]],
  ["an election came first", [...elections(1), ...OUTAGE], {}, [1, 2, 3]],
  ["two elections came first", [...elections(2), ...OUTAGE], {}, []],
  ["a replica has returned", [{ isr: [1, 2] }, { isr: [1, 2, 3] }, ...OUTAGE], {}, []],
  ["a replica was not in the restored ISR", OUTAGE.slice(1), { isr: [1, 2] }, [1, 2]],
  ["the backup had no leader", [], { isr: [1], leader: -1 }, [1]],
  ["the last replica has led once more", [...elections(1), { leader: -1 }], { isr: [1] }, [1]],
  ["the last replica has led twice more", [...elections(2), { leader: -1 }], { isr: [1] }, []],
  ["the partition is newer than the restore", OUTAGE, { leaderEpoch: 0, partitionEpoch: 0 }, []],
  ["the partition has one replica", [{ leader: -1 }], { replicas: [1] }, []],
])("which replicas count as restored if %s", (_, changes, fields, ids) => {
  expect(after(changes, fields).ids).toEqual(ids);
});

test("no replica counts as restored in a cluster that was never restored", () => {
  expect(after(OUTAGE, {}, []).ids).toEqual([]);
  // This gap ends at offset 0, like that of a new cluster whose first epoch is from the clock.
  expect(after(OUTAGE, { leaderEpoch: 0, partitionEpoch: 0 }, [0]).ids).toEqual([]);
});

test("the reason for an offline partition mentions the restore only while it matters", () => {
  const mentionsRestore = ({ view, partition }: ReturnType<typeof after>) =>
    leaderlessReason(view, partition).includes("its ISR dates from a restore");
  expect(mentionsRestore(after(OUTAGE.slice(1), { isr: [1, 2] }))).toBe(true);
  expect(mentionsRestore(after([...elections(2), ...OUTAGE]))).toBe(false);
});

test("after a restore, the longest log may lead without consent, although it left the ISR first", () => {
  const errorCodeOf = ({ view }: ReturnType<typeof after>, endOffsets: number[]) => {
    const logEnds = endOffsets.map((endOffset, i) => ({ brokerId: 3 - i, endOffset }));
    const partitions = [{ topic: "t", partitionIndex: 0, logEnds }];
    const choice = { leaderId: 3, acceptsDataLoss: false, partitions };
    return complete(decideChosenLeader(choice, view)).response.results[0]?.errorCode;
  };
  expect(errorCodeOf(after(OUTAGE), [30, 20, 10])).toBe(ErrorCode.NONE);
  expect(errorCodeOf(after(OUTAGE, {}, []), [30, 20, 10])).toBe(ErrorCode.POLICY_VIOLATION);
  // Broker 1 is down, so nobody knows how long its log is.
  expect(errorCodeOf(after(OUTAGE), [30, 20])).toBe(ErrorCode.POLICY_VIOLATION);
});

test("the ISR and the ELR rank highest, and a replica that is being added ranks lowest", () => {
  const partition = { isr: [1], elr: [2], addingReplicas: [5] };
  const ranks = [0, 6, 7, 0, 0].map((leftIsrEpoch, i) =>
    syncOrderOf(partition, { brokerId: i + 1, isRestored: false, leftIsrEpoch }),
  );
  expect(ranks).toEqual([Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER, 7, 0, -1]);
});

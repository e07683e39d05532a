/**
 * The lists of an index split by their size, and lead to the same partitions wherever they are
 * split.
 */

import { expect, test } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { complete } from "../../../../src/base/steps.ts";
import { orderedUuid, randomUuid, type Uuid } from "../../../../src/base/uuid.ts";
import { stateDigest } from "../../../../src/state/snapshots/state-digest.ts";
import {
  MAX_LIST_BYTES,
  pagesIn,
  withEntries,
} from "../../../../src/state/table/rows/page-list.ts";
import { KeyRanges } from "../../../../src/state/table/rows/row-key.ts";
import { markedPartitions } from "../../../support/marked-partitions.ts";
import { addTopic, clusterState } from "../cluster-state.ts";
import { record, type StateUnderTest } from "../records.ts";

const prng = Prng.fromNumber(1);
const ids = (idOf: (i: number) => Uuid) => Array.from({ length: 400 }, (_, i) => idOf(i));
const IDS = {
  "created together": ids((i) => orderedUuid(2 * i, prng)),
  "created far apart after a restore": ids((i) => orderedUuid(1e12 + 5000 * i, prng)),
  imported: ids((i) => (i === 0 ? `-${"A".repeat(21)}` : randomUuid(prng))),
};
const SORTED = IDS.imported.toSorted();

/** Each topic has one partition on broker 1, with an ELR. */
function stateWith(topicIds: readonly Uuid[]): StateUnderTest {
  const state = clusterState([]);
  for (const topicId of topicIds)
    addTopic(state, { name: topicId, topicId }, { replicas: [1], lastKnownElr: [1] });
  return state;
}

const listsOf = ({ store, endOffset }: StateUnderTest) =>
  store.scan(KeyRanges.pagesOfBrokers, endOffset, 1000);
const idsOf = (found: Iterable<{ topicId: Uuid }>) => Array.from(found, ({ topicId }) => topicId);
const clearElr = (topicName: string) => record("clearElr", { topicName });
const setElr = (topicId: Uuid) =>
  record("partitionChange", { topicId, partitionId: 0, lastKnownElr: [1] }, 2);

test.each(Object.entries(IDS))(
  "400 topics that were %s share a few lists, which end with them",
  (_, topicIds) => {
    const state = stateWith(topicIds);
    const sizes = listsOf(state).map(({ value }) => value.length);
    expect(sizes.length).toBeLessThanOrEqual(8);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(MAX_LIST_BYTES);
    const [view, sorted] = [state.view(), topicIds.toSorted()];
    expect(idsOf(view.partitionsOfBroker(1))).toEqual(sorted);
    for (const [i, topicId] of sorted.entries()) {
      for (const partitionIndex of [0, 1]) {
        const [first] = view.partitionsOfBroker(1, { topicId, partitionIndex });
        expect(first?.topicId).toBe(sorted[i + partitionIndex]);
      }
    }
    state.apply(...topicIds.map((topicId) => record("removeTopic", { topicId })));
    expect(listsOf(state)).toEqual([]);
  },
);

test("equal states have the same digest although their lists are split differently", () => {
  const [a, b] = [stateWith(IDS.imported), stateWith(SORTED)];
  expect(a.keys()).not.toEqual(b.keys());
  expect(complete(stateDigest(a.store, a.endOffset))).toBe(
    complete(stateDigest(b.store, b.endOffset)),
  );
});

test("an index stays exact while its lists are emptied and filled again", () => {
  const state = stateWith(SORTED);
  const marked = new Set(SORTED);
  for (let round = 0; round < 30; round++) {
    const first = prng.below(300);
    const chosen = SORTED.slice(first, first + 1 + prng.below(250));
    const isCleared = round % 2 === 0;
    state.apply(...chosen.map((topicId) => (isCleared ? clearElr(topicId) : setElr(topicId))));
    for (const topicId of chosen) marked[isCleared ? "delete" : "add"](topicId);
    expect(idsOf(markedPartitions(state.view(), "elr"))).toEqual([...marked].sort());
  }
});

test("appending to an earlier value of a list leaves the later one unchanged", () => {
  const add = (list: Uint8Array | null, page: number) =>
    withEntries(list, [{ topicId: SORTED[0]!, page }], page);
  const earlier = add(add(null, 0), 1);
  const lists = [earlier, add(earlier, 2), add(earlier, 3)];
  expect(
    lists.map((list) =>
      pagesIn(list)
        .map(({ page }) => page)
        .join(),
    ),
  ).toEqual(["0,1", "0,1,2", "0,1,3"]);
});

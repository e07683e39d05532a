/** The encoding of partition pages. */

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { type Uuid, uuidFromBytes, ZERO_UUID } from "../../../../src/base/uuid.ts";
import { valueAt } from "../../../../src/state/table/rows/growing-rows.ts";
import { PageRow, pageRow } from "../../../../src/state/table/rows/page-row.ts";
import {
  PARTITIONS_PER_PAGE,
  type PartitionPage,
} from "../../../../src/state/table/rows/partition-page.ts";

const brokerId = fc.integer({ min: 0, max: 2 ** 31 - 1 });
const ids = fc.array(brokerId, { maxLength: 9 });
const directory = fc
  .uint8Array({ minLength: 16, maxLength: 16 })
  .map((bytes): Uuid => uuidFromBytes(bytes));
const epoch = fc.integer({ min: 0, max: 2 ** 31 - 1 });
const partition = fc
  .record({
    placed: fc.array(fc.tuple(brokerId, directory), { maxLength: 9 }),
    isr: fc.option(ids),
    elr: ids,
    lastKnownElr: ids,
    removingReplicas: ids,
    addingReplicas: ids,
    leader: fc.oneof(fc.constant(-1), brokerId),
    leaderRecoveryState: fc.integer({ min: 0, max: 1 }),
    leaderEpoch: epoch,
    partitionEpoch: epoch,
  })
  .map(({ placed, isr, ...rest }) => {
    const replicas = placed.map(([id]) => id);
    return { ...rest, replicas, directories: placed.map(([, dir]) => dir), isr: isr ?? replicas };
  });

const topic = fc.record({
  name: fc.string({ unit: "grapheme", maxLength: 249 }),
  partitionCount: epoch,
});

it("a partition page decodes to what was encoded, including the topic", async () => {
  const partitions = fc.array(fc.option(partition), { maxLength: PARTITIONS_PER_PAGE });
  await fc.assert(
    fc.property(fc.record({ topic: fc.option(topic), partitions }), (page) => {
      const read = pageRow
        .decode(PageRow.EMPTY.withPage(ZERO_UUID, page, 0).bytes)
        .page(ZERO_UUID)!;
      expect({ topic: read.topic, partitions: read.partitions }).toEqual(page);
    }),
  );
});

it("a page with appended changes has the partitions of each offset, and the newest ones after a merge", async () => {
  const partitions = fc.array(partition, { minLength: 3, maxLength: 3 });
  const changes = fc.array(fc.tuple(fc.nat(2), partition));
  await fc.assert(
    fc.property(partitions, changes, fc.constantFrom(0, 1e12), (first, changed, start) => {
      let row = PageRow.EMPTY.withPage(ZERO_UUID, { topic: null, partitions: first }, start);
      const history = [first];
      for (const [position, state] of changed) {
        const { replicas, directories } = first[position]!;
        const after = { ...state, replicas, directories };
        row = row.withChanges(ZERO_UUID, new Map([[position, after]]), start + history.length);
        history.push(history.at(-1)!.with(position, after));
      }
      for (const [i, expected] of history.entries()) {
        const then = pageRow.decode(valueAt(row.bytes, start + i));
        for (const page of [then.page(ZERO_UUID)!, then.merged().page(ZERO_UUID)!])
          expect([page.offset, page.partitions]).toEqual([start + i, expected]);
      }
    }),
  );
});

it("comparing two versions of a page finds exactly the changed partitions, or gives up", async () => {
  const pageOf = (partitions: PartitionPage["partitions"]) =>
    PageRow.EMPTY.withPage(ZERO_UUID, { topic: null, partitions }, 0);
  const partitions = fc.array(
    partition.filter(({ replicas }) => replicas.length > 0),
    { minLength: 3, maxLength: 3 },
  );
  await fc.assert(
    fc.property(partitions, fc.nat(2), (first, position) => {
      const row = pageOf(first);
      const compare = (other: PageRow) => row.page(ZERO_UUID)!.differences(other.page(ZERO_UUID)!);
      const old = first[position]!;
      const elected = { ...old, leaderEpoch: old.leaderEpoch ^ 1 };
      const appended = row.withChanges(ZERO_UUID, new Map([[position, elected]]), 1);
      const moved = pageOf(
        first.with(position, { ...old, replicas: old.replicas.map((id) => id ^ 1) }),
      );
      for (const other of [appended, appended.merged(), moved])
        expect(compare(other)).toEqual([position]);
      expect([compare(row), compare(pageOf([...first, old]))]).toEqual([[], null]);
    }),
  );
});

it("a partition page takes 14 bytes for a healthy partition with three replicas", () => {
  const directories = [1, 2, 3].map((n) => uuidFromBytes(new Uint8Array(16).fill(n)));
  const partitions = Array.from({ length: PARTITIONS_PER_PAGE }, () => ({
    replicas: [1, 2, 3],
    directories,
    isr: [1, 2, 3],
    elr: [],
    lastKnownElr: [],
    removingReplicas: [],
    addingReplicas: [],
    leader: 1,
    leaderRecoveryState: 0,
    leaderEpoch: 5,
    partitionEpoch: 9,
  }));
  const [whole = 0, shorter = 0] = [partitions, partitions.slice(1)].map(
    (some) => PageRow.EMPTY.withPage(ZERO_UUID, { topic: null, partitions: some }, 0).bytes.length,
  );
  expect(whole - shorter).toBe(14);
});

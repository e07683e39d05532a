/** The list of topics that were created together, at every offset. */

import fc from "fast-check";
import { expect, it } from "vitest";
import {
  appendTopics,
  firstPagesRow,
  listAt,
  removeTopics,
  topicIdsIn,
} from "../../../../src/state/table/rows/first-pages.ts";
import { lastOffsetOf } from "../../../../src/state/table/rows/growing-rows.ts";
import { PageIndexes, RowKeys } from "../../../../src/state/table/rows/row-key.ts";

const TOPICS = ["-", "0", "A", "_", "z"].map((letter) => `AAAAAAB${letter.repeat(14)}A`);
const KEY = RowKeys.firstPages(PageIndexes.ofBroker(7), TOPICS[0] ?? "");
const OFFSETS = [0, 1, 255, 256, 65_536, 2 ** 32, 2 ** 47 - 1];

it("a list of first pages contains its topics by id, at every offset", () => {
  fc.assert(
    fc.property(
      fc.subarray(OFFSETS),
      fc.infiniteStream(fc.constantFrom(...TOPICS)),
      (at, topics) => {
        const added = new Map<string, number>();
        let list: Uint8Array | null = null;
        for (const offset of at) {
          const topicId = topics.next().value ?? "";
          if (list !== null && added.delete(topicId)) {
            list = removeTopics(list, [topicId]);
            expect(list === null).toBe(added.size === 0);
          } else {
            list = appendTopics(list, [topicId], offset);
            added.set(topicId, offset);
          }
          if (list === null) continue;
          expect(topicIdsIn(firstPagesRow.decode(firstPagesRow.encode(list)), KEY)).toEqual(
            [...added.keys()].sort(),
          );
          expect(lastOffsetOf(list)).toBe(Math.max(...added.values()));
          for (const then of OFFSETS) {
            const before = [...added].filter(([, since]) => since <= then).map(([id]) => id);
            expect(topicIdsIn(listAt(list, then), KEY)).toEqual(before.sort());
          }
        }
      },
    ),
  );
});

it("removing a topic that is not in a list of first pages aborts the object", () => {
  const [a = "", b = ""] = TOPICS;
  expect(() => removeTopics(appendTopics(null, [a], 5), [b])).toThrow(
    `Cannot remove ${b} from a list of first pages: unknown`,
  );
});

/** The changes of a batch come from a comparison with the state before it. */

import { expect, onTestFinished, test, vi } from "vitest";
import {
  Past,
  UnreadableOffsetError,
} from "../../../../src/controller/requests/reads/queries/history/past.ts";
import { ChangePages } from "../../../../src/controller/requests/reads/queries/watch/change-pages.ts";
import { LargeCluster } from "../../../harness/controller/large-cluster.ts";

test("a watch does not go on to the next batch once the state before it has been pruned", () => {
  const cluster = new LargeCluster({ brokers: 3 });
  onTestFinished(() => cluster.close());
  const { metadata, budget } = cluster.parts;
  const firstOffset = metadata.committedEndOffset;
  cluster.create(1, 1, "a");
  const secondOffset = metadata.committedEndOffset;
  cluster.create(1, 1, "b");
  const past = new Past(metadata, budget, metadata.committedEndOffset - 1);
  const pages = new ChangePages();
  const compare = (offset: number) => () => [...pages.page(past, offset, 0)];
  compare(firstOffset)();

  vi.spyOn(metadata.log, "oldestOffset", "get").mockReturnValue(secondOffset);
  expect(compare(secondOffset)).toThrow(UnreadableOffsetError);
});

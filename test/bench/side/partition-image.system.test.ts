/** The benchmarks' copy of the partitions, when the controllers have cleaned their logs. */

import { expect, onTestFinished, test } from "vitest";
import { Cluster } from "../../harness/side/cluster.ts";
import { PartitionImage } from "../../harness/side/partition-image.ts";
import { startQuorate } from "../../harness/side/quorate-side.ts";

const CLEANS_AT_ONCE = {
  "metadata.log.max.record.bytes.between.snapshots": "1",
  "metadata.max.retention.bytes": "0",
  "quorate.history.records": "0",
  "quorate.cleaning.interval.ms": "100",
};

test("an image that a snapshot has overtaken gets all partitions, but refuses to count events", async () => {
  const side = await startQuorate({ properties: CLEANS_AT_ONCE });
  const cluster = await Cluster.on(side);
  onTestFinished(() => cluster.close());
  await cluster.fill(20, 10);

  let image = new PartitionImage(side);
  const countOfNewImage = async () => {
    image = new PartitionImage(side);
    await image.catchUp();
    return image.leaderChanges;
  };
  const outcome = () => countOfNewImage().catch((error) => error.message);
  await expect
    .poll(outcome, { timeout: 60_000 })
    .toBe("A snapshot has replaced a part of the history");
  expect([...image.partitions()]).toHaveLength(20);

  await cluster.fill(30, 10);
  await image.catchUp();
  expect([...image.partitions()]).toHaveLength(30);
});

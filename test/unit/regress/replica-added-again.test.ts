/** A reassignment can leave a removed replica in the ELR, although its broker deletes the log. */

import { expect, test } from "vitest";
import { ELR_FEATURE } from "../../../src/state/features/features.ts";
import { Cluster } from "../../harness/controller/cluster.ts";
import { LONG_SESSIONS, MovingCluster } from "../controller/operations/moving-cluster.ts";

test("a removed replica that is added again is not elected with its empty log", () => {
  const cluster = new Cluster({ seed: 7, controllers: 1, properties: LONG_SESSIONS });
  Object.assign(cluster.document.features, { [ELR_FEATURE]: 1 });
  cluster.format();
  const moving = new MovingCluster([[11, 12]], cluster);
  const partition = () => moving.partitions()[0]!.partition;
  moving.reassign(0, [13, 12]);
  moving.setIsr(0, [11, 13]);
  expect(partition()).toMatchObject({ replicas: [13, 12], isr: [13], elr: [11, 12] });

  moving.reassign(0, [11, 12]);
  expect(partition()).toMatchObject({ addingReplicas: [11], elr: [12] });
  moving.beat(13, { wantFence: true });
  expect(partition().leader).toBe(12);
});

/**
 * Quorate's elections beside those of Apache's PartitionChangeBuilder, for partitions with three
 * and four replicas.
 */

import { test } from "vitest";
import { NEWEST_VERSION } from "../../harness/kafka/releases.ts";
import { expectExplained } from "./expect-explained.ts";

test("with up to four replicas, elections keep their promises and differ from Apache's only as explained", {
  timeout: 30 * 60_000,
}, async () => {
  await expectExplained(NEWEST_VERSION, [
    { replicas: 3, maxReplicas: 3, states: "all" },
    { replicas: 3, maxReplicas: 4, states: "typical" },
    { replicas: 4, maxReplicas: 4, states: "typical" },
  ]);
});

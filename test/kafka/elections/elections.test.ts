/**
 * Quorate's elections beside those of Apache's PartitionChangeBuilder, for partitions with up to
 * three replicas.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { TOOL_VERSION } from "../../harness/kafka/releases.ts";
import { expectExplained } from "./expect-explained.ts";
import { EXPLAINED } from "./explained.ts";

const DIFFERENCES = join(import.meta.dirname, "../../../docs/reference/kafka-differences.md");

test("with up to three replicas, elections keep their promises and differ from Apache's only as explained", async () => {
  await expectExplained(TOOL_VERSION, [
    { replicas: 1, maxReplicas: 2, states: "all" },
    { replicas: 2, maxReplicas: 3, states: "all" },
    { replicas: 3, maxReplicas: 3, states: "typical" },
  ]);
});

test("every explained difference of the elections is documented", () => {
  const docs = readFileSync(DIFFERENCES, "utf8");
  expect(EXPLAINED.map(({ row }) => row).filter((row) => !docs.includes(`| ${row}`))).toEqual([]);
});

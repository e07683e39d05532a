// `quorate start --release` creates a cluster for a Kafka release, and refuses an existing one of
// another release.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { start } from "../../../host/local/start.ts";
import { freeTriple } from "../../support/free-triple.ts";

const data = mkdtempSync(join(tmpdir(), "quorate-release-"));
const print = (): void => undefined;

afterAll(() => rmSync(data, { recursive: true }));

test("quorate start --release creates a cluster of that release, and names the request that changes it later", async () => {
  const httpPort = await freeTriple();
  const options = { data, processes: false, httpPort, kafkaPort: await freeTriple() };
  const created = await start({ ...options, release: "3.9" }, print);
  const client = new QuorateClient({ url: created.baseUrl, clusterId: created.clusterId });
  expect((await client.features.get("metadata.version")).value.finalized_level).toBe(21);
  await created.close();
  const problem = "The cluster exists and has metadata.version 3.9-IV0, not";
  await expect(start({ ...options, release: "4.4" }, print)).rejects.toThrow(
    `${problem} 4.4-IV2; --release applies to new clusters. Start it without --release. When all brokers support the new level, run:

  quorate feature upgrade metadata.version 4.4-IV2 --url ${created.baseUrl}`,
  );
  await expect(start({ ...options, release: "3.7" }, print)).rejects.toThrow(
    "Cannot format with release 3.7",
  );
  const again = await start({ ...options, release: "3.9" }, print);
  expect(again.clusterId).toBe(created.clusterId);
  await again.close();
});

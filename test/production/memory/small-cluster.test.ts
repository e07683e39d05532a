/** A small cluster in an isolate with Cloudflare's memory limit. */

import { test } from "vitest";
import { LoadedCluster } from "./loaded-cluster.ts";
import { HOSTED_MEMORY_MB, OVERRUN, type Run, underLimit } from "./under-limit.ts";

async function useCluster(run: Run): Promise<void> {
  const cluster = await LoadedCluster.create(run, "default");
  await cluster.grow({ brokers: 3, partitions: 10_000 });
  await Promise.all([cluster.fenceBroker(), cluster.readEverything(), cluster.backUpAndRestore()]);
}

test("10,000 partitions are created, changed, read, backed up and restored within 128 MB", (context) =>
  underLimit(context, HOSTED_MEMORY_MB, useCluster));

test("the same load fails with a limit of 16 MB", (context) =>
  context.expect(underLimit(context, 16, useCluster)).rejects.toThrow(OVERRUN));

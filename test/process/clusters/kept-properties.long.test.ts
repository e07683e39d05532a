/** The protections of a cluster under Miniflare survive an update from the release, and back. */

import { join } from "node:path";
import { expect, test } from "vitest";
import { bundleWorker } from "../../../tools/build/worker.ts";
import { extractRevision, PREVIOUS_REVISION } from "../../harness/previous-build.ts";
import { testFolder } from "../../support/command.ts";
import { PROTECTIONS, protectionsOf } from "../../support/kept-cluster.ts";
import { deploy } from "../../support/registry-deployment.ts";

const POLL = { timeout: 30_000 };

function releasedWorker(): Promise<string> {
  const sources = testFolder();
  extractRevision(PREVIOUS_REVISION, sources);
  return bundleWorker(join(sources, "workers/index.ts"));
}

/** Returns a function that deploys a build, and checks the protections of all three voters. */
async function createdByRelease(properties: Record<string, string>) {
  const release = await releasedWorker();
  let current = await deploy({ script: release, vars: { CONTROLLER_PROPERTIES: properties } });
  const { token } = await current.create("default");
  return async (
    build: "release" | "current",
    CONTROLLER_PROPERTIES: Record<string, string>,
    expected: object,
  ) => {
    await current.close();
    const script = build === "release" ? { script: release } : {};
    current = await deploy({ ...script, folder: current.folder, vars: { CONTROLLER_PROPERTIES } });
    await expect
      .poll(() => protectionsOf(current.url, token), POLL)
      .toEqual([expected, expected, expected]);
  };
}

test("an update that names no protection keeps those of the release, and so does its rollback", async () => {
  const expectAfter = await createdByRelease(PROTECTIONS);
  await expectAfter("current", {}, PROTECTIONS);
  await expectAfter("release", {}, PROTECTIONS);
  const changed = { "default.replication.factor": "3" };
  await expectAfter("current", changed, { ...PROTECTIONS, ...changed });
  await expectAfter("current", {}, { ...PROTECTIONS, ...changed });
});

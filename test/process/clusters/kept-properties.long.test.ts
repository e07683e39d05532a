/** The protections of a cluster under Miniflare survive an update from the release, and back. */

import { join } from "node:path";
import { expect, test } from "vitest";
import { saveBackup } from "../../../cli/restore/backup.ts";
import { bundleWorker } from "../../../tools/build/worker.ts";
import { extractRevision, PREVIOUS_REVISION } from "../../harness/previous-build.ts";
import { testFolder } from "../../support/command.ts";
import { PROTECTIONS, protectionsOf } from "../../support/kept-cluster.ts";
import { deploy } from "../../support/registry-deployment.ts";
import { execute } from "../transfer/kafka-files.ts";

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

test("a rollback to a release that names no protection removes none", async () => {
  const expectAfter = await createdByRelease({});
  await expectAfter("current", PROTECTIONS, PROTECTIONS);
  // The release hides the value of super.users.
  await expectAfter("release", {}, { ...PROTECTIONS, "super.users": "null" });
  await expectAfter("current", {}, PROTECTIONS);
  await expectAfter(
    "current",
    { "super.users": "User:admin" },
    { ...PROTECTIONS, "super.users": "User:admin" },
  );
});

test("an update that leaves the authorizer out keeps it, with the administrator as super user", async () => {
  const expectAfter = await createdByRelease(PROTECTIONS);
  const { "authorizer.class.name": authorizer } = PROTECTIONS;
  await expectAfter(
    "current",
    {},
    { "authorizer.class.name": authorizer, "super.users": "User:admin" },
  );
  await expectAfter("current", { "authorizer.class.name": "", "super.users": "" }, {});
  await expectAfter("current", {}, {});
});

test("a restore into the release, which cannot keep the backup's properties, asks first", async () => {
  const vars = { CONTROLLER_PROPERTIES: PROTECTIONS };
  const { client } = await (await deploy({ vars })).create("default");
  const file = join(testFolder(), "backup");
  await saveBackup(client, file);
  const { owner } = await deploy({ script: await releasedWorker(), vars });
  await expect(execute(file, { client: owner })).rejects.toThrow("--accept unprotected");
  const accept = ["unverified", "source-running", "unprotected"] as const;
  const { lines } = await execute(file, { client: owner, accept });
  expect(lines.at(-1)).toContain("Formatted all controllers");
});

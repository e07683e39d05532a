/**
 * Only their owner can read the files that we create with a secret, whatever the umask. For those
 * that need a running cluster, see test/process/security/secrets-at-rest.long.test.ts.
 */

import { mkdirSync, statSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { ENV_FILE, publishDeployment, RUN_FOLDER } from "../../../cli/command/local-deployment.ts";
import { bridgeTokenRecord } from "../../../host/restore/bridge-token.ts";
import type { ReplayedCopy } from "../../../host/restore/replay.ts";
import { writeChunks } from "../../../host/restore/sources/batch-file.ts";
import { openBootstrapToken, openLocalToken } from "../../../host/storage/secrets/local-access.ts";
import { ensureBootstrapToken } from "../../../host/storage/secrets/secret-sources.ts";
import { testFolder } from "../../support/command.ts";

test.each<[string, (path: string) => unknown]>([
  [".dev.vars", ensureBootstrapToken],
  [".env.local", ensureBootstrapToken],
  [ENV_FILE, () => publishDeployment({ url: "http://127.0.0.1:8787", token: "kr_a" }, "id")],
  ["bootstrap-token", () => openBootstrapToken(".")],
  ["local-token", () => openLocalToken(".")],
  ["bridge.token", (path) => bridgeTokenRecord(path, { timestampMs: 0 } as ReplayedCopy)],
  ["snapshot.checkpoint", (path) => writeChunks(path, [])],
])("a new %s is private", async (path, create) => {
  const [cwd, umask] = [process.cwd(), process.umask(0)];
  process.chdir(testFolder());
  onTestFinished(() => {
    process.chdir(cwd);
    process.umask(umask);
  });
  mkdirSync(RUN_FOLDER, { recursive: true });
  await create(path);
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

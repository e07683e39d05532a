/** The build command of wrangler.toml stops a deployment with invalid properties. */

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { wranglerPath } from "../../cli/deploy/wrangler.ts";
import { OFFLINE, project } from "../support/dev-project.ts";

test.each([
  ['"num.partitions" = "none"', "Invalid num.partitions=none"],
  [
    '"authorizer.class.name" = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"',
    "it must include the administrator",
  ],
])("wrangler deploy fails with the property %s", (line, message) => {
  const cwd = project(3);
  const path = join(cwd, "wrangler.toml");
  writeFileSync(path, readFileSync(path, "utf8").replace("PROPERTIES]", `$&\n${line}`));
  const { status, output } = spawnSync(process.execPath, [wranglerPath(), "deploy", "--dry-run"], {
    cwd,
    env: { ...process.env, ...OFFLINE },
  });
  expect([status, output.join()]).toEqual([1, expect.stringContaining(message)]);
});

/** The commands of docs/operating/cloudflare.md that deploy, under Wrangler and Miniflare. */

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { wranglerPath } from "../../cli/deploy/wrangler.ts";
import { quorate } from "../support/command.ts";
import { OFFLINE, project, serve } from "./wrangler-project.ts";

test("the separate Workers of quorate deploy form a quorum with one object in each controller's Worker", async () => {
  const cwd = project(3);
  expect(quorate(["deploy", "init", "--dry-run"], { cwd, env: OFFLINE })).toMatchObject({
    status: 0,
  });
  const controllers = [1, 2, 3].map((id) => `quorate-controller-${id}`);
  const deployment = await serve(
    cwd,
    ["quorate-gateway", ...controllers].map((name) => `.wrangler/workers/${name}.json`),
  );
  expect((await fetch(`${deployment.url}/readyz`)).status).toBe(503);
  expect(deployment.objects()).toEqual([]);
  const env = deployment.createCluster();
  expect(deployment.objects()).toEqual(controllers);
  const caughtUp = () =>
    quorate(["status"], { env }).stdout.match(/^\d +(leader|voter) +\d+ +0 /gm)?.length;
  await expect.poll(caughtUp).toBe(3);
});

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

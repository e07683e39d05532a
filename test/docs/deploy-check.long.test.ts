/** wrangler.toml stops a deployment with invalid properties, or without its secret. */

import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { wranglerPath } from "../../cli/deploy/wrangler.ts";
import { OFFLINE, project } from "../support/dev-project.ts";

test.each([
  ['"num.partitions" = "none"', "Invalid CONTROLLER_PROPERTIES: num.partitions: expected"],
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

test("a first wrangler deploy without the secret uploads nothing, and names the option", async () => {
  const methods = new Set<string | undefined>();
  // Cloudflare's API for an account without Workers.
  const api = createServer(({ method, url = "" }, response) => {
    methods.add(method);
    const success = url.endsWith("/workers/subdomain");
    const errors = success ? [] : [{ code: url.includes("/services/") ? 10090 : 10007 }];
    response
      .writeHead(success ? 200 : 404)
      .end(JSON.stringify({ success, errors, result: { subdomain: "test" } }));
  });
  onTestFinished(() => void api.close());
  await once(api.listen(0, "127.0.0.1"), "listening");
  const env = {
    ...process.env,
    ...OFFLINE,
    CLOUDFLARE_API_BASE_URL: `http://127.0.0.1:${(api.address() as AddressInfo).port}`,
    CLOUDFLARE_API_TOKEN: "test",
    CLOUDFLARE_ACCOUNT_ID: "0".repeat(32),
  };
  await expect(
    promisify(execFile)(process.execPath, [wranglerPath(), "deploy"], { cwd: project(3), env }),
  ).rejects.toThrow(/have not been set: BOOTSTRAP_TOKEN.*wrangler deploy --secrets-file/s);
  expect([...methods]).toEqual(["GET"]);
});

/** The deployment of docs/operating/cloudflare.md as one Worker, under Wrangler and Miniflare. */

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { buildBridge } from "../../tools/build/package.ts";
import { ROUTES } from "../../workers/gateway/route-table.ts";
import { quorate, runUntil, testFolder } from "../support/command.ts";
import { startPrintedBroker } from "./printed-broker.ts";
import { project, serve } from "./wrangler-project.ts";

/** Requests every route without a token and with an invented one; returns the paths that succeed. */
async function scan(url: string): Promise<string[]> {
  const routes = [
    ...ROUTES,
    { method: "GET", path: "/" },
    { method: "GET", path: "/controllers/1/kafka" },
  ];
  const served = new Set<string>();
  for (const [index, { method, path }] of routes.entries()) {
    for (const token of [{}, { Authorization: `Bearer kr_${"a".repeat(12)}_${"a".repeat(43)}` }]) {
      // From many addresses, so that the limit on failed authentications does not end the scan.
      const headers = {
        ...token,
        "CF-Connecting-IP": `10.0.0.${index}`,
        "Content-Type": "application/json",
      };
      const body = method === "POST" && path.endsWith("clusters") ? '{"first_port":9093}' : null;
      const response = await fetch(url + path.replaceAll(/\{\w+\}/g, "1"), {
        method,
        headers,
        body,
      });
      await response.arrayBuffer();
      if (response.ok) served.add(path);
    }
  }
  return [...served].sort();
}

test("anonymous requests create no Durable Object; then one controller serves a stock broker through the bridge as one file", async () => {
  const deployment = await serve(project(1), ["wrangler.toml"]);
  expect(await scan(deployment.url)).toEqual([
    "/",
    "/kafka/v3/clusters",
    "/livez",
    "/metrics",
    "/openapi.json",
  ]);
  // Unlike fetch, curl does not accept gzip by default.
  const document = execFileSync("curl", ["-s", `${deployment.url}/openapi.json`], {
    encoding: "utf8",
  });
  expect(JSON.parse(document).openapi).toBe("3.1.0");
  expect(deployment.objects()).toEqual([]);
  const env = deployment.createCluster();
  expect(deployment.objects()).toEqual(["quorate"]);

  const cwd = testFolder();
  await buildBridge(join(cwd, "bridge.cjs"));
  writeFileSync(
    join(cwd, "token"),
    quorate(["token", "create", "--principal", "Broker:bridge"], { env }).stdout,
  );
  const bridge = await runUntil(
    ["bridge.cjs", "--url", deployment.url, "--token-file", "token"],
    "Press Ctrl-C",
    { cwd },
  );
  const { session } = await startPrintedBroker(bridge.output(), cwd);
  expect(await session.consume("orders", { group: "g", count: 10 })).toMatchObject({
    consumed: 10,
  });
});

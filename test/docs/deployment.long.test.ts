/** One Worker under Wrangler: its public routes, and the bridge of the Cloudflare guide. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { buildBridge } from "../../tools/build/package.ts";
import { ROUTES } from "../../workers/gateway/route-table.ts";
import { runUntil, testFolder } from "../support/command.ts";
import { project } from "../support/dev-project.ts";
import { startPrintedBroker } from "./printed-broker.ts";
import { serve } from "./wrangler-project.ts";

const INVENTED_TOKEN = { Authorization: `Bearer kr_${"a".repeat(12)}_${"a".repeat(43)}` };

/**
 * Requests every route without a token and with an invented one; returns the paths that succeed.
 */
async function scan(url: string): Promise<string[]> {
  const routes = [
    ...ROUTES,
    { method: "GET", path: "/" },
    { method: "GET", path: "/controllers/3000/kafka" },
  ];
  const served = new Set<string>();
  const scanRoute = async ({ method, path }: (typeof routes)[number], index: number) => {
    for (const token of [{}, INVENTED_TOKEN]) {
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
  };
  await Promise.all(routes.map(scanRoute));
  return [...served].sort();
}

async function joinStockBroker(url: string, tokenFile: string): Promise<void> {
  const cwd = testFolder();
  await buildBridge(join(cwd, "bridge.cjs"));
  const args = ["bridge.cjs", "--url", url, "--cluster", "stock", "--token-file", tokenFile];
  const bridge = await runUntil(args, "Press Ctrl-C", { cwd });
  const { session } = await startPrintedBroker(bridge.output(), cwd);
  expect(await session.consume("orders", { group: "g", count: 10 })).toMatchObject({
    consumed: 10,
  });
}

test("anonymous requests create no controller; then one controller serves a stock broker through the bridge as one file", async () => {
  const cwd = project(3);
  const deployment = await serve(cwd);
  expect(await scan(deployment.url)).toEqual([
    "/",
    "/kafka/v3/clusters",
    "/livez",
    "/openapi.json",
  ]);
  // There is no cluster to scrape yet.
  expect((await fetch(`${deployment.url}/metrics`, { headers: INVENTED_TOKEN })).status).toBe(404);
  // Unlike fetch, curl does not accept gzip by default.
  const document = execFileSync("curl", ["-s", `${deployment.url}/openapi.json`], {
    encoding: "utf8",
  });
  expect(JSON.parse(document).openapi).toBe("3.1.0");
  expect(deployment.countObjects()).toBe(0);
  const tokenFile = join(cwd, "bridge.token");
  deployment.createCluster("stock", "--size", "1", "--bridge-token-file", tokenFile);
  expect(deployment.countObjects()).toBe(1);

  await joinStockBroker(deployment.url, tokenFile);
});

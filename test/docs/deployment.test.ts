/** One Worker under Wrangler: "Write a broker", and the bridge of the Cloudflare guide. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { buildBridge } from "../../tools/build/package.ts";
import { ROUTES } from "../../workers/gateway/route-table.ts";
import { runUntil, testFolder } from "../support/command.ts";
import { project } from "../support/dev-project.ts";
import { examplesOf, GuideShell, replaced } from "./guide-shell.ts";
import { startPrintedBroker } from "./printed-broker.ts";
import { serve } from "./wrangler-project.ts";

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
  };
  await Promise.all(routes.map(scanRoute));
  return [...served].sort();
}

/** Replaces what differs between runs: offsets, epochs, and the id of the active controller. */
function masked(output: string): string {
  return output.replaceAll(/(?<=(?:offset|epoch)":)\d+|(?<="leader_id":)300[0-2]\b/g, "N");
}

async function followBrokerGuide(cwd: string, port: string): Promise<void> {
  const shell = new GuideShell(onTestFinished);
  await shell.run(`cd ${cwd}`);
  const examples = examplesOf("docs/getting-started/write-a-broker.md");
  expect(examples.length).toBeGreaterThan(9);
  for (const { command, output } of examples) {
    const run = async () => masked(await shell.run(replaced(command, { 8787: port })));
    // These commands have time limits of their own, which a busy machine can exceed.
    if (/--max-time|quorum\/leader/.test(command))
      await expect.poll(run, { message: command }).toBe(masked(output));
    else expect(await run(), command).toBe(masked(output));
  }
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

test("anonymous requests create no controller; then the documented requests get their responses, and one controller serves a stock broker through the bridge as one file", async () => {
  const cwd = project(3);
  const deployment = await serve(cwd);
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
  expect(deployment.countObjects()).toBe(0);
  const tokenFile = join(cwd, "bridge.token");
  deployment.createCluster("stock", "--size", "1", "--bridge-token-file", tokenFile);
  expect(deployment.countObjects()).toBe(1);

  const { port } = new URL(deployment.url);
  await Promise.all([followBrokerGuide(cwd, port), joinStockBroker(deployment.url, tokenFile)]);
});

/** The deployments of docs/operating/cloudflare.md under Wrangler and Miniflare. */

import { execFileSync, spawnSync } from "node:child_process";
import { globSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { wranglerPath } from "../../cli/deploy/wrangler.ts";
import { newSecret } from "../../cli/secrets/secret-sources.ts";
import { buildBridge } from "../../tools/build/package.ts";
import { ROUTES } from "../../workers/gateway/route-table.ts";
import { quorate, ROOT, runUntil, testFolder } from "../support/command.ts";
import { freeTriple } from "../support/free-triple.ts";
import { startPrintedBroker } from "./printed-broker.ts";

const OFFLINE = { WRANGLER_SEND_METRICS: "false", CLOUDFLARE_CF_FETCH_ENABLED: "false" };

/** A folder with the project's wrangler.toml. */
function project(controllerCount: number): string {
  const cwd = testFolder();
  const config = readFileSync(join(ROOT, "wrangler.toml"), "utf8");
  writeFileSync(
    join(cwd, "wrangler.toml"),
    config.replace('COUNT = "3"', `COUNT = "${controllerCount}"`),
  );
  for (const name of ["cli", "tools", "workers"]) symlinkSync(join(ROOT, name), join(cwd, name));
  return cwd;
}

/** Runs Workers, of which the first is the gateway. */
async function serve(cwd: string, configs: readonly string[]) {
  const port = await freeTriple();
  const env = { ...OFFLINE, QUORATE_URL: `http://127.0.0.1:${port}`, BOOTSTRAP_TOKEN: newSecret() };
  writeFileSync(
    join(cwd, configs[0] ?? "", "../.dev.vars"),
    `BOOTSTRAP_TOKEN=${env.BOOTSTRAP_TOKEN}`,
  );
  const options = `--ip 127.0.0.1 --port ${port} --inspector-port ${port + 1} --persist-to state -c ${configs.join(" -c ")}`;
  await runUntil([wranglerPath(), "dev", ...options.split(" ")], "Ready on", { cwd, env });
  const kafkaPort = await freeTriple();
  return {
    url: env.QUORATE_URL,
    /** The folder of each object's database names its Worker. */
    objects: () =>
      globSync("state/v3/do/*/*.sqlite", { cwd })
        .flatMap((path) => /([^/]+)-ControllerObject\/\w{64}\./.exec(path)?.[1] ?? [])
        .sort(),
    createCluster: () => ({
      ...env,
      QUORATE_TOKEN: quorate(["create-cluster", "--kafka-port", `${kafkaPort}`], { env }).stdout,
    }),
  };
}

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

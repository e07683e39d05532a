/** A deployment on workerd alone, without Miniflare's proxies or R2. */

import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { QuorateClient } from "../../../client/quorate-client.ts";
import { freePorts } from "../../../host/ports.ts";
import { COMPATIBILITY } from "../../../host/workerd/process-config.ts";
import { bundleWorker } from "../../../tools/build/worker.ts";
import { NO_USAGE, USAGE_PATH, type Usage } from "../../harness/deployment/usage.ts";
import { testFolder } from "../../support/command.ts";
import { DEPLOYMENT_TOKEN } from "../../support/registry-deployment.ts";

const WORKERD: string = createRequire(import.meta.url)("workerd").default;
const ENTRY = new URL("../../harness/deployment/metered-worker.ts", import.meta.url);
const QUIET_MS = 300_000;

function configOf(port: number): string {
  return `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [(name = "main", worker = .worker), (name = "storage", disk = (path = "storage", writable = true))],
  sockets = [(name = "http", address = "127.0.0.1:${port}", http = (), service = "main")]
);
const worker :Workerd.Worker = (
  modules = [(name = "worker.js", esModule = embed "worker.js")],
  compatibilityDate = "${COMPATIBILITY.compatibilityDate}",
  compatibilityFlags = ${JSON.stringify(COMPATIBILITY.compatibilityFlags)},
  durableObjectNamespaces = [
    (className = "ControllerObject", uniqueKey = "controllers", enableSql = true),
    (className = "RegistryObject", uniqueKey = "registry", enableSql = true)
  ],
  durableObjectStorage = (localDisk = "storage"),
  bindings = [
    (name = "CONTROLLER", durableObjectNamespace = "ControllerObject"),
    (name = "REGISTRY", durableObjectNamespace = "RegistryObject"),
    (name = "BOOTSTRAP_TOKEN", text = "${DEPLOYMENT_TOKEN}")
  ]
);`;
}

async function startWorkerd() {
  const folder = testFolder();
  const [port = 0] = await freePorts(1);
  mkdirSync(join(folder, "storage"));
  writeFileSync(join(folder, "worker.js"), await bundleWorker(fileURLToPath(ENTRY)));
  writeFileSync(join(folder, "workerd.capnp"), configOf(port));
  const child = spawn(WORKERD, ["serve", "workerd.capnp"], {
    cwd: folder,
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const lines: string[] = [];
  createInterface(child.stdout).on("line", (line) => lines.push(line));
  const url = `http://127.0.0.1:${port}`;
  const takeUsage = async () => (await (await fetch(url + USAGE_PATH)).json()) as Usage;
  await expect.poll(takeUsage, { timeout: 60_000 }).toEqual(NO_USAGE);
  const countOf = (event: string) => lines.filter((one) => one.includes(`"${event}"`)).length;
  return { url, takeUsage, countOf };
}

test("the objects of an idle cluster get no event for five minutes, and then serve a change without a retry", async ({
  annotate,
}) => {
  const { url, takeUsage, countOf } = await startWorkerd();
  const owner = new QuorateClient({ url, token: DEPLOYMENT_TOKEN });
  const properties = { "quorate.park.idle.ms": "1500" };
  const token = (await owner.cluster.create({ name: "a", properties })).value.access_token;
  const client = new QuorateClient({ url, cluster: "a", token, maxTries: 1 });
  await client.caller();
  while (countOf("parked") - countOf("woken") < 3) await sleep(20);
  await sleep(1000);
  await takeUsage();
  await sleep(QUIET_MS);
  expect(await takeUsage()).toEqual(NO_USAGE);

  const startMs = performance.now();
  const { value } = await client.accessTokens.create({ principal: "User:bob" });
  await annotate(`The first change took ${Math.round(performance.now() - startMs)} ms.`);
  expect([value.principal, (await takeUsage()).starts]).toEqual(["User:bob", 3]);
}, 600_000);

/**
 * Runs the unchanged Worker with the bindings of wrangler.toml on an imitation of Cloudflare's
 * hosted platform (docs/internals/testing.md).
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { build } from "esbuild";
import { experimental_readRawConfig as readConfig } from "wrangler";
import { builtWorker } from "#worker";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { newSecret } from "../../../host/storage/secrets/secret-sources.ts";
import { accessTo, DeploymentLog, type DeploymentOptions } from "../deployment/deployment.ts";
import { smallIds } from "../deployment/miniflare-options.ts";
import { waitUntil } from "../kafka/deadline.ts";
import type { Conditions, Control, ObjectUsage, PlatformUsage } from "./conditions.ts";
import { startEdge } from "./edge.ts";
import { hostedWorkerd } from "./install-workerd.ts";

const GATEWAY_ISOLATES = 3;
/** The newest date that the old workerd knows. */
const COMPATIBILITY_DATE = "2026-02-01";
const START_TIMEOUT_MS = 120_000;
/**
 * Another checkout, in which `npm run build` has run. Its Worker and its wrangler.toml replace
 * those of this one.
 */
const OTHER_PROJECT = process.env.QUORATE_WORKER_PROJECT;

interface PlatformOptions
  extends Partial<Pick<DeploymentOptions, "controllerCount" | "properties">> {
  readonly bootstrapToken?: string;
  /** The origin that the Worker sees. On loopback, `quorate doctor` leaves out some checks. */
  readonly publicOrigin?: string;
}

export type Platform = Awaited<ReturnType<typeof startPlatform>>;

/** Resolves when the edge listens on loopback. No cluster exists yet. */
export async function startPlatform(options: PlatformOptions = {}) {
  const { bootstrapToken = newSecret() } = options;
  const folder = mkdtempSync(join(tmpdir(), "quorate-platform-"));
  const [edgePort = 0, controlPort = 0, ...isolatePorts] = await freePorts(2 + GATEWAY_ISOLATES);
  mkdirSync(join(folder, "storage"));
  await writeModules(folder);
  const config = configOf({ ...options, bootstrapToken }, controlPort, isolatePorts);
  writeFileSync(join(folder, "config.capnp"), config);
  const child = spawn(hostedWorkerd(), ["serve", "config.capnp"], {
    cwd: folder,
    stdio: ["ignore", "pipe", process.env.QUORATE_TEST_LOG ? "inherit" : "ignore"],
  });
  const exited = once(child, "exit");
  const kill = (): void => void child.kill("SIGKILL");
  process.once("exit", kill);
  const log = new DeploymentLog();
  let counts = { workerRequests: 0, logBytes: 0 };
  createInterface(child.stdout).on("line", (line) => {
    log.add(line);
    counts.logBytes += Buffer.byteLength(line);
  });
  const send = async (control: Control): Promise<unknown> => {
    const init = { method: "POST", body: JSON.stringify(control) };
    return (await fetch(`http://${LOOPBACK}:${controlPort}`, init)).json();
  };
  await waitUntil("workerd listens", START_TIMEOUT_MS, () => {
    if (child.exitCode !== null) throw new Error("workerd has exited. Set QUORATE_TEST_LOG=1.");
    return send({ kind: "usage" }).then(Boolean, () => false);
  });
  const stopEdge = await startEdge(edgePort, isolatePorts, () => counts.workerRequests++);
  return {
    ...accessTo(
      `http://${LOOPBACK}:${edgePort}`,
      bootstrapToken,
      log,
      options.controllerCount ?? 3,
    ),
    /** The usage since the previous call. */
    async takeUsage(): Promise<PlatformUsage> {
      const usage = { ...((await send({ kind: "usage" })) as ObjectUsage), ...counts };
      counts = { workerRequests: 0, logBytes: 0 };
      return usage;
    },
    setConditions: (conditions: Partial<Conditions>) => send({ kind: "conditions", conditions }),
    /** Restarts the controller with this id in every cluster. */
    async abortObject(controllerId: number): Promise<void> {
      await send({ kind: "restart", controllerId });
    },
    /** Restarts all Durable Objects, as a deployment does. */
    restartObjects: () => send({ kind: "restart" }),
    /** Stops the clock of the controller with this id in every cluster, until its restart. */
    stopClock: (controllerId: number) => send({ kind: "stop-clock", controllerId }),
    /** Pauses the process with all isolates. */
    async suspend(durationMs: number): Promise<void> {
      child.kill("SIGSTOP");
      await sleep(durationMs);
      child.kill("SIGCONT");
    },
    async close(): Promise<void> {
      stopEdge();
      kill();
      process.off("exit", kill);
      await exited;
      rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
    },
  };
}

/** Writes the bundle of the Worker, and the two modules that import it. */
async function writeModules(folder: string): Promise<void> {
  const worker = OTHER_PROJECT
    ? readFileSync(join(OTHER_PROJECT, "dist/worker.js"))
    : builtWorker();
  writeFileSync(join(folder, "quorate.js"), await worker);
  const unchanged = { path: "./quorate.js", external: true };
  await build({
    entryPoints: ["gateway", "objects"].map((name) =>
      join(import.meta.dirname, `${name}-worker.ts`),
    ),
    outdir: folder,
    bundle: true,
    format: "esm",
    external: ["cloudflare:*", "node:async_hooks"],
    plugins: [
      {
        name: "unchanged-worker",
        setup: (bundle) => bundle.onResolve({ filter: /workers\/index\.ts$/ }, () => unchanged),
      },
    ],
  });
}

function configOf(options: PlatformOptions, controlPort: number, isolatePorts: readonly number[]) {
  const project = OTHER_PROJECT ?? join(import.meta.dirname, "../../..");
  const { rawConfig: wrangler } = readConfig({ config: join(project, "wrangler.toml") });
  const variables = {
    ...wrangler.vars,
    CONTROLLER_IDS: smallIds(options.controllerCount ?? 3),
    ...(options.properties && { CONTROLLER_PROPERTIES: options.properties }),
    BOOTSTRAP_TOKEN: options.bootstrapToken,
    ...(options.publicOrigin && { PUBLIC_ORIGIN: options.publicOrigin }),
    KV_BINDINGS: (wrangler.kv_namespaces ?? []).map(({ binding }) => binding),
  };
  const objects = wrangler.durable_objects?.bindings ?? [];
  const bindings = [
    '(name = "NETWORK", service = (name = "objects", entrypoint = "Network"))',
    ...Object.entries(variables).map(
      ([name, value]) => `(name = "${name}", json = ${JSON.stringify(JSON.stringify(value))})`,
    ),
    ...objects.map(
      ({ name, class_name }) =>
        `(name = "${name}", durableObjectNamespace = (className = "${class_name}", serviceName = "objects"))`,
    ),
  ];
  const service = (name: string, main: string, further = "") => `(name = "${name}", worker = (
    modules = [(name = "main.js", esModule = embed "${main}"), (name = "quorate.js", esModule = embed "quorate.js")],
    compatibilityDate = "${COMPATIBILITY_DATE}",
    compatibilityFlags = ${JSON.stringify([...(wrangler.compatibility_flags ?? []), "nodejs_als"])},
    bindings = [${bindings}], ${further}))`;
  const namespaces = objects.map(
    ({ class_name: name }) => `(className = "${name}", uniqueKey = "${name}", enableSql = true)`,
  );
  const storage = `durableObjectNamespaces = [${namespaces}], durableObjectStorage = (localDisk = "storage")`;
  const socket = (name: string, port: number) =>
    `(name = "${name}", service = "${name}", address = "${LOOPBACK}:${port}", http = ())`;
  return `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [
    (name = "storage", disk = (path = "storage", writable = true)),
    (name = "internet", network = (allow = [])),
    ${service("objects", "objects-worker.js", storage)},
    ${isolatePorts.map((port) => service(`gateway-${port}`, "gateway-worker.js"))}
  ],
  sockets = [${socket("objects", controlPort)}, ${isolatePorts.map((port) => socket(`gateway-${port}`, port))}]
);`;
}

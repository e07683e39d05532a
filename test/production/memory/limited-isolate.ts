/**
 * Runs the Worker, as Wrangler bundles it, in one isolate with a memory limit. The gateway and all
 * objects share that isolate, which is the worst case on Cloudflare. Miniflare cannot set the
 * limit, and the workerd of the other tests in this layer is too old for it.
 */

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { wranglerPath } from "../../../cli/deploy/wrangler.ts";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { newSecret } from "../../../host/storage/secrets/secret-sources.ts";
import { COMPATIBILITY } from "../../../host/workerd/process-config.ts";
import { accessTo, DeploymentLog } from "../../harness/deployment/deployment.ts";
import { smallIds } from "../../harness/deployment/miniflare-options.ts";
import { waitUntil } from "../../harness/kafka/deadline.ts";
import { makeTestFolder } from "../../harness/kafka/test-folder.ts";

const WORKERD: string = createRequire(import.meta.url)("workerd").default;
const START_TIMEOUT_MS = 120_000;
/** The control of the tests fails if a release of workerd changes both messages. */
const OVERRUN_LINE = /due to memory pressure|exceeded memory limit/;
const REPORTED_LINES = 20;
const CONTROLLER_COUNT = 3;
/** A busy machine must neither get a broker fenced, nor a leader replaced. */
const PROPERTIES = {
  "broker.session.timeout.ms": "3600000",
  "controller.quorum.fetch.timeout.ms": "60000",
};

export type LimitedIsolate = Awaited<ReturnType<typeof startLimitedIsolate>>;

let bundle: Promise<string> | undefined;

/** Wrangler keeps the whitespace, so its bundle is larger than the one that other tests use. */
async function bundleWithWrangler(): Promise<string> {
  const { path, remove } = makeTestFolder("bundle");
  const entry = join(import.meta.dirname, "scheduled-worker.ts");
  const args = [wranglerPath(), "deploy", entry, "--dry-run", "--outdir", path];
  try {
    await promisify(execFile)(process.execPath, args);
    return readFileSync(join(path, "scheduled-worker.js"), "utf8");
  } finally {
    remove();
  }
}

/** Resolves when the gateway listens on loopback. No cluster exists yet. `memoryMb` is in MiB. */
export async function startLimitedIsolate(memoryMb: number) {
  bundle ??= bundleWithWrangler();
  const source = await bundle;
  const folder = makeTestFolder("memory");
  const [port = 0] = await freePorts(1);
  const url = `http://${LOOPBACK}:${port}`;
  const bootstrapToken = newSecret();
  mkdirSync(join(folder.path, "files"));
  writeFileSync(join(folder.path, "worker.js"), source);
  writeFileSync(join(folder.path, "config.capnp"), configOf(memoryMb, port, bootstrapToken));

  const log = new DeploymentLog();
  const overrun = Promise.withResolvers<string>();
  const died = Promise.withResolvers<string>();
  const listeners = { onOverrun: overrun.resolve, onDeath: died.resolve };
  const start = () => startWorkerd(folder.path, url, log, listeners);
  let stop = await start();
  return {
    ...accessTo(url, bootstrapToken, log, CONTROLLER_COUNT),
    /** Resolves with the message of workerd when it restarts the isolate because of the limit. */
    overrun: overrun.promise,
    /** Resolves with a description when workerd exits without being stopped. */
    died: died.promise,
    /** Fires the Cron Trigger, and returns the path of the backup of the cluster `default`. */
    async backUp(): Promise<string> {
      const response = await fetch(`${url}/cdn-cgi/scheduled`);
      if (!response.ok) throw new Error(`The scheduled backup has failed with ${response.status}.`);
      return join(folder.path, "files/default.backup");
    },
    /** Restarts the gateway and all objects, as a deployment does. */
    async restart(): Promise<void> {
      await stop();
      stop = await start();
    },
    async close(): Promise<void> {
      await stop();
      folder.remove();
    },
  };
}

/** Returns the function that kills the process. */
async function startWorkerd(
  cwd: string,
  url: string,
  log: DeploymentLog,
  { onOverrun, onDeath }: Record<"onOverrun" | "onDeath", (message: string) => void>,
): Promise<() => Promise<void>> {
  const child = spawn(WORKERD, ["serve", "--verbose", "config.capnp"], { cwd });
  const closed = once(child, "close");
  const kill = (): void => void child.kill("SIGKILL");
  process.once("exit", kill);
  createInterface(child.stdout).on("line", (line) => log.add(line));
  let lastLines: string[] = [];
  createInterface(child.stderr).on("line", (line) => {
    lastLines = [...lastLines, line].slice(-REPORTED_LINES);
    if (process.env.QUORATE_TEST_LOG) process.stderr.write(`${line}\n`);
    if (OVERRUN_LINE.test(line)) onOverrun(line);
  });
  child.once("close", (status, signal) => {
    if (!child.killed)
      onDeath([`workerd has exited with ${signal ?? status}.`, ...lastLines].join("\n"));
  });
  await waitUntil("workerd listens", START_TIMEOUT_MS, () => {
    if (child.exitCode !== null || child.signalCode !== null)
      throw new Error("workerd has exited. Set QUORATE_TEST_LOG=1.");
    return fetch(url, { method: "HEAD" }).catch(() => null);
  });
  return async () => {
    kill();
    process.off("exit", kill);
    await closed;
  };
}

function configOf(memoryMb: number, port: number, bootstrapToken: string): string {
  const namespaces = ["ControllerObject", "RegistryObject"].map(
    (name) => `(className = "${name}", uniqueKey = "${name}", enableSql = true)`,
  );
  return `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  sockets = [(name = "http", service = "quorate", address = "${LOOPBACK}:${port}", http = ())],
  services = [
    (name = "files", disk = (path = "files", writable = true)),
    (name = "internet", network = (allow = [])),
    (name = "quorate", worker = (
      limits = (memoryMb = ${memoryMb}),
      modules = [(name = "worker.js", esModule = embed "worker.js")],
      compatibilityDate = "${COMPATIBILITY.compatibilityDate}",
      compatibilityFlags = ${JSON.stringify(COMPATIBILITY.compatibilityFlags)},
      durableObjectNamespaces = [${namespaces}],
      durableObjectStorage = (localDisk = "files"),
      bindings = [
        (name = "BOOTSTRAP_TOKEN", text = "${bootstrapToken}"),
        (name = "CONTROLLER_IDS", text = "${smallIds(CONTROLLER_COUNT)}"),
        (name = "CONTROLLER_PROPERTIES", json = ${JSON.stringify(JSON.stringify(PROPERTIES))}),
        (name = "CONTROLLER", durableObjectNamespace = "ControllerObject"),
        (name = "REGISTRY", durableObjectNamespace = "RegistryObject"),
        (name = "FILES", service = "files")]))]
);`;
}

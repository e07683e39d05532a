/** The bare Worker in a workerd process of its own, like a controller. */

import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Socket } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { COMPATIBILITY } from "../../../host/workerd/process-config.ts";
import { bundleWorker } from "../../../tools/build/worker.ts";

const WORKERD: string = createRequire(import.meta.url)("workerd").default;
export const BARE_WORKER = fileURLToPath(new URL("bare-worker.ts", import.meta.url));
const MODULE = "worker.js";

/** A running bare Worker. */
export interface BareServer {
  readonly port: number;
  close(): Promise<void>;
}

export async function startBareServer(dataPath: string): Promise<BareServer> {
  const [port = 0] = await freePorts(1);
  mkdirSync(dataPath, { recursive: true });
  writeFileSync(join(dataPath, MODULE), await bundleWorker(BARE_WORKER));
  const config = join(dataPath, "workerd.capnp");
  writeFileSync(config, bareConfig(port, dataPath));
  const child = spawn(WORKERD, ["serve", "--control-fd=3", config, "config"], {
    stdio: ["ignore", "inherit", "inherit", "pipe"],
  });
  const kill = (): boolean => child.kill("SIGKILL");
  process.once("exit", kill);
  await firstSocket(child);
  return {
    port,
    close: async () => {
      process.removeListener("exit", kill);
      if (child.exitCode !== null || child.signalCode !== null) return;
      const gone = new Promise((resolve) => child.once("exit", resolve));
      kill();
      await gone;
    },
  };
}

function firstSocket(child: ChildProcess): Promise<void> {
  return new Promise((listening, reject) => {
    (child.stdio[3] as Socket).once("data", () => listening());
    child.once("error", reject);
    child.once("exit", (code) => reject(new Error(`the bare workerd ended with code ${code}`)));
  });
}

function bareConfig(port: number, dataPath: string): string {
  return `using Workerd = import "/workerd/workerd.capnp";

const config :Workerd.Config = (
  services = [
    (name = "worker", worker = .worker),
    (name = "storage", disk = (path = ${JSON.stringify(dataPath)}, writable = true))
  ],
  sockets = [(name = "http", address = "${LOOPBACK}:${port}", http = (), service = "worker")]
);

const worker :Workerd.Worker = (
  modules = [(name = "${MODULE}", esModule = embed "${MODULE}")],
  compatibilityDate = "${COMPATIBILITY.compatibilityDate}",
  compatibilityFlags = ${JSON.stringify(COMPATIBILITY.compatibilityFlags)},
  bindings = [(name = "OBJECT", durableObjectNamespace = "ConstantObject")],
  durableObjectNamespaces = [
    (className = "ConstantObject", uniqueKey = "constant", enableSql = true)
  ],
  durableObjectStorage = (localDisk = "storage")
);
`;
}

// `quorate start` without `--processes`: keeps one workerd process with all controllers running.

import { join, resolve } from "node:path";
import { openSocketFolder } from "../controller/socket-folder.ts";
import { serveListenerChecks } from "../network/listener-checker.ts";
import { readCreatedPort } from "../storage/data/created-port.ts";
import { databaseOf, singleFolder } from "../storage/databases/controller-databases.ts";
import { lossOf } from "../storage/databases/quarantine.ts";
import { monitorClock } from "../workerd/clock-monitor.ts";
import { lostMajorityMessage } from "../workerd/recoveries.ts";
import { startSingleProcess } from "../workerd/single-process.ts";
import { DATABASE_MISSING, unsupportedStorageIn } from "../workerd/storage-guard.ts";
import { Supervisor } from "../workerd/supervisor.ts";
import { afterThisProcess } from "../workerd/watchdog.ts";
import type { Host, HostOptions } from "./host.ts";
import { lostClusterMessage, openCluster } from "./open-cluster.ts";

const NAME = "the process";

/**
 * Resolves when the controllers accept connections. `workerSource` replaces Quorate's Worker, for
 * tests.
 */
export async function startSingleHost(options: HostOptions, workerSource?: string): Promise<Host> {
  const { data, controllers } = options;
  const folder = singleFolder(data);
  const isCreated = readCreatedPort(data) !== null;
  const supervisor = new Supervisor(options);
  const unusable = Promise.withResolvers<string>();
  const sockets = openSocketFolder(resolve(folder, "sockets"));
  process.once("exit", sockets.remove);
  const checksPath = join(sockets.path, "checks.sock");
  const checks = await serveListenerChecks(checksPath);
  const workerd = await startSingleProcess({
    dataPath: folder,
    checksPath,
    lockDescriptor: options.lockDescriptor,
    httpPort: options.httpPort,
    kafkaPorts: new Map(controllers.map(({ id, port }) => [id, port])),
    properties: options.properties,
    bootstrapToken: options.bootstrap?.text,
    localToken: options.localToken,
    lossIfEmpty: isCreated ? DATABASE_MISSING : undefined,
    workerSource,
    onSpawn: (child) => child.once("exit", afterThisProcess("kill", String(child.pid))),
    onLine: (line) => {
      const refusal = unsupportedStorageIn(line);
      if (refusal === null) options.printOutput(line);
      else unusable.resolve(refusal);
    },
    onMajorityLost: (ids) => unusable.resolve(lostMajorityMessage(data, ids)),
    onExit: (reason) => supervisor.onExit(NAME, reason),
  });
  const { baseUrl } = workerd;
  supervisor.add(NAME, workerd);
  const stopMonitoring = monitorClock(baseUrl, (reason) => supervisor.restart(NAME, reason));
  return {
    baseUrl,
    failed: supervisor.failed,
    async open() {
      const hasLoss = controllers.some(({ id }) => lossOf(databaseOf(folder, id)) !== null);
      const ifMissing = isCreated || hasLoss ? lostClusterMessage(data) : undefined;
      const opening = openCluster(baseUrl, { ...options, ifMissing });
      const cluster = await Promise.race([opening, unusable.promise]);
      if (typeof cluster === "string") throw new Error(cluster);
      // If storage becomes unusable later, keep running, so that an intact controller can be read.
      void unusable.promise.then(options.print);
      return cluster;
    },
    close() {
      supervisor.close();
      stopMonitoring();
      checks.close();
      process.off("exit", sockets.remove);
      sockets.remove();
      return workerd.stop();
    },
  };
}

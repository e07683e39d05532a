// The controller processes of `quorate start`: one for all controllers, or one for each. They are restarted when they exit.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { firstIdsOf, slotsOf } from "../storage/data/controller-ids.ts";
import { createSocketFolder } from "../storage/secrets/private-files.ts";
import { Supervisor } from "../workerd/supervisor.ts";
import type { HostOptions, Layout } from "./voters/host-options.ts";
import { LifecycleServer } from "./voters/lifecycle-server.ts";
import { PortForwarder } from "./voters/port-forwarder.ts";
import { startProcessesLayout } from "./voters/processes-layout.ts";
import { startSingleLayout } from "./voters/single-layout.ts";

/** Running controllers. */
export interface Host {
  readonly baseUrl: string;
  /** Resolves with the reason when no majority of the controllers can run. */
  readonly failed: Promise<string>;
  close(): Promise<void>;
}

/** Starts the controllers of the data folder; resolves when they accept connections. */
export async function startHost(options: HostOptions): Promise<Host> {
  const supervisor = new Supervisor(options);
  const forwarder = new PortForwarder();
  const socketFolder = createSocketFolder(join(options.data, "sockets"));
  const lifecyclePath = join(socketFolder, "lifecycle.sock");
  let layout: Layout | undefined;
  let server: LifecycleServer | undefined;
  const close = async (): Promise<void> => {
    supervisor.close();
    await server?.close();
    forwarder.close();
    await layout?.close();
    rmSync(socketFolder, { recursive: true, force: true });
  };
  try {
    const startLayout = options.processes ? startProcessesLayout : startSingleLayout;
    layout = await startLayout({ ...options, supervisor, forwarder, lifecyclePath });
    await keepFirstPortsOpen(layout, options);
    server = new LifecycleServer({ ...options, runner: layout });
    rmSync(lifecyclePath, { force: true });
    await server.listen(lifecyclePath);
    return { baseUrl: layout.baseUrl, failed: supervisor.failed, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Brokers have the ports of the first voters as their bootstrap servers. */
async function keepFirstPortsOpen(layout: Layout, { data, print }: HostOptions): Promise<void> {
  const used = [...slotsOf(data).values()];
  for (const [slot, id] of firstIdsOf(data).entries()) {
    if (used.includes(slot) || (await layout.keepOpen(slot))) continue;
    print(
      `Warning: a port of the former controller ${id} is in use. Brokers and clients that connect to it do not reach the quorum.`,
    );
  }
}

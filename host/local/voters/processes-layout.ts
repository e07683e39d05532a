// `quorate start --processes`. The host forwards the ports of a removed controller to the others, because brokers and clients
// keep using them.

import { randomInt } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import { isPortFree, LOOPBACK } from "../../network/ports.ts";
import { isEventLine } from "../../output/log-event.ts";
import { slotsOf } from "../../storage/data/controller-ids.ts";
import { watchClock } from "../../workerd/clock-watch.ts";
import { processesFolder, removeControllerFiles } from "../../workerd/controller-databases.ts";
import { type ControllerProcess, type Processes, startProcesses } from "../../workerd/processes.ts";
import type { HostParts, Layout } from "./host-options.ts";
import { SLOT_COUNT } from "./lifecycle-server.ts";

const PORT_KINDS = ["kafkaPort", "httpPort"] as const;
/** As after SIGTERM, the process of a deleted controller finishes its HTTP requests. */
const GRACE_MS = 500;

export async function startProcessesLayout(parts: HostParts): Promise<Layout> {
  const { data, kafkaPort, httpPort, supervisor, print } = parts;
  const slots = [...slotsOf(data).values()];
  const spareSlots = Array.from({ length: SLOT_COUNT }, (_, slot) => slot)
    .filter((slot) => !slots.includes(slot))
    .map((slot) => ({ kafkaPort: kafkaPort + slot, httpPort: httpPort + slot }));
  const processes = await startProcesses({
    ...parts,
    dataPath: processesFolder(data),
    controllerIds: [...slotsOf(data).keys()],
    kafkaPorts: slots.map((slot) => kafkaPort + slot),
    httpPorts: slots.map((slot) => httpPort + slot),
    spareSlots,
    onLine: (id, line) => parts.printOutput(isEventLine(line) ? line : `controller ${id}: ${line}`),
    onStartFailed: (id, reason) =>
      print(`controller ${id} cannot start, and joins when its folder is usable: ${reason}`),
    onExit: (id, reason) => supervisor.onExit(`controller ${id}`, reason),
  });
  return new ProcessesLayout(parts, processes);
}

class ProcessesLayout implements Layout {
  readonly removesDatabase = true;
  readonly baseUrl: string;
  readonly #parts: HostParts;
  readonly #processes: Processes;
  /** By controller id, the function that ends the watch of its clock. */
  readonly #watches = new Map<number, () => void>();

  constructor(parts: HostParts, processes: Processes) {
    this.#parts = parts;
    this.#processes = processes;
    for (const process of processes.controllers) this.#supervise(process);
    const running = this.#running().toSorted((a, b) => a.httpPort - b.httpPort);
    this.baseUrl = running[0]?.baseUrl ?? "";
  }

  async keepOpen(slot: number): Promise<boolean> {
    const opened = PORT_KINDS.map((kind) =>
      this.#parts.forwarder.open(this.#parts[kind] + slot, () => {
        const running = this.#running();
        // Port 1 refuses the connection.
        return { host: LOOPBACK, port: running[randomInt(running.length || 1)]?.[kind] ?? 1 };
      }),
    );
    return !(await Promise.all(opened)).includes(false);
  }

  async isFree(slot: number): Promise<boolean> {
    const ports = PORT_KINDS.map((kind) => this.#parts[kind] + slot);
    const checks = ports.map((port) => this.#parts.forwarder.has(port) || isPortFree(port));
    return !(await Promise.all(checks)).includes(false);
  }

  async add(id: number, slot: number): Promise<void> {
    for (const kind of PORT_KINDS) this.#parts.forwarder.release(this.#parts[kind] + slot);
    const process = this.#processes.add(id, this.#parts.kafkaPort + slot);
    try {
      await process.restart();
    } finally {
      this.#supervise(process);
    }
  }

  async remove(id: number): Promise<void> {
    const process = this.#processes.controllers.find((one) => one.id === id);
    if (process !== undefined) {
      this.#parts.supervisor.remove(`controller ${id}`);
      this.#watches.get(id)?.();
      this.#watches.delete(id);
      if (process.pid !== null) await wait(GRACE_MS);
      await this.#processes.remove(id);
      await this.keepOpen(process.kafkaPort - this.#parts.kafkaPort);
    }
    removeControllerFiles(this.#parts.data, id, { isOpen: false });
  }

  socketOf(id: number): string {
    return this.#processes.hostPathOf(id);
  }

  close(): Promise<void> {
    for (const endWatch of this.#watches.values()) endWatch();
    return this.#processes.close();
  }

  #running(): ControllerProcess[] {
    return this.#processes.controllers.filter(
      ({ id, pid }) => pid !== null && this.#watches.has(id),
    );
  }

  #supervise(process: ControllerProcess): void {
    const { supervisor, print } = this.#parts;
    const name = `controller ${process.id}`;
    supervisor.add(name, process);
    this.#watches.set(
      process.id,
      watchClock(process.baseUrl, (reason) => supervisor.restart(name, reason)),
    );
    if (process.pid !== null) print(`${name}: process ${process.pid}, HTTP ${process.baseUrl}`);
  }
}

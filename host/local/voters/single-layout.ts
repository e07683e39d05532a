// `quorate start` with one process. workerd cannot open a port while it runs, so the host forwards those of added controllers.

import { dirname, join } from "node:path";
import { slotsOf } from "../../storage/data/controller-ids.ts";
import { watchClock } from "../../workerd/clock-watch.ts";
import { removeControllerFiles, singleFolder } from "../../workerd/controller-databases.ts";
import { startSingleProcess } from "../../workerd/single-process.ts";
import type { HostParts, Layout } from "./host-options.ts";
import { SLOT_COUNT } from "./lifecycle-server.ts";

const NAME = "the process";

export async function startSingleLayout(parts: HostParts): Promise<Layout> {
  const { data, kafkaPort, supervisor, forwarder, lifecyclePath } = parts;
  const socketPath = (name: string | number) => join(dirname(lifecyclePath), `${name}.sock`);
  const portsById = () => new Map([...slotsOf(data)].map(([id, slot]) => [id, kafkaPort + slot]));
  const ownPorts = [...portsById().values()];
  const otherPorts = Array.from({ length: SLOT_COUNT }, (_, slot) => kafkaPort + slot).filter(
    (port) => !ownPorts.includes(port),
  );
  const process = await startSingleProcess({
    ...parts,
    dataPath: singleFolder(data),
    kafkaPorts: portsById(),
    host: {
      lifecyclePath,
      hostPath: socketPath("host"),
      forwardedPorts: new Map(otherPorts.map((port) => [port, socketPath(port - kafkaPort)])),
    },
    onLine: parts.printOutput,
    onExit: (reason) => supervisor.onExit(NAME, reason),
  });
  supervisor.add(NAME, process);
  const endWatch = watchClock(process.baseUrl, (reason) => supervisor.restart(NAME, reason));
  const keepOpen = async (slot: number): Promise<boolean> => {
    const port = kafkaPort + slot;
    return ownPorts.includes(port) || forwarder.open(port, () => ({ path: socketPath(slot) }));
  };
  return {
    baseUrl: process.baseUrl,
    keepOpen,
    isFree: keepOpen,
    add: async () => process.setControllers(portsById()),
    remove: async (id) => {
      process.setControllers(portsById());
      // workerd has the database open, in which the object has left only its tombstone.
      removeControllerFiles(data, id, { isOpen: true });
    },
    removesDatabase: false,
    socketOf: () => socketPath("host"),
    close: () => {
      endWatch();
      return process.close();
    },
  };
}

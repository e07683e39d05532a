// Runs the simulated brokers of `--demo`. `quorate demo silence` runs in another process, so it
// silences a broker by creating a file in the data folder.

import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { QuorateClient } from "../../../client/quorate-client.ts";
import { recordedHost } from "../../storage/data/data-lock.ts";
import { createPrivateFolder, writePrivateFile } from "../../storage/secrets/private-files.ts";
import { DemoCluster } from "./demo-cluster.ts";
import { DEMO_RACKS, SPARE_BROKER_IDS } from "./demo-metadata.ts";

/** The demo has its own default data folder, to keep simulated brokers out of a real cluster. */
export const DEMO_DATA = ".quorate-demo";

const silentFolder = (data: string): string => join(data, "silent-brokers");

/**
 * Starts the brokers, and returns a function that stops them. Spare brokers start silent unless
 * they registered in an earlier run.
 */
export async function startDemo(client: QuorateClient, data: string): Promise<() => Promise<void>> {
  const brokers = await client.brokers.list().all();
  if (
    brokers.length > 0 &&
    !brokers.some(({ broker_id: id, rack }) => DEMO_RACKS.get(id) === rack)
  ) {
    throw new Error(`The cluster in ${data} has real brokers. Use another --data for the demo.`);
  }
  const folder = silentFolder(data);
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true });
  const cluster = new DemoCluster(client);
  const close = (): Promise<void> => cluster.close().then(removeFolder);
  removeFolder();
  createPrivateFolder(folder);
  for (const id of SPARE_BROKER_IDS)
    setSilent(data, id, !brokers.some(({ broker_id }) => broker_id === id));
  try {
    await cluster.start(DEMO_RACKS, (brokerId) => existsSync(join(folder, String(brokerId))), true);
  } catch (error) {
    await close();
    throw error;
  }
  return close;
}

/** Silences or revives a broker. Throws if no demo runs in the data folder. */
export function setSilent(data: string, brokerId: number, isSilent: boolean): void {
  if (!existsSync(silentFolder(data)) || recordedHost(data) === null) {
    throw new Error(
      `No demo runs in ${data}. Start one with \`npm start -- --demo\`, or pass its folder with --data.`,
    );
  }
  const file = join(silentFolder(data), String(brokerId));
  if (isSilent) writePrivateFile(file, "");
  else rmSync(file, { force: true });
}

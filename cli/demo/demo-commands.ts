// `quorate start --demo` and `quorate demo`. A file in the data folder tells the running demo that a broker is silent.

import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Argument, type Command } from "commander";
import type { QuorateClient } from "../../src/client/quorate-client.ts";
import { changeOutput, show } from "../command/output.ts";
import { createPrivateFolder, writePrivateFile } from "../secrets/private-files.ts";
import { DemoCluster } from "./demo-cluster.ts";
import { DEMO_RACKS } from "./demo-metadata.ts";

/** The default data folder. It keeps simulated brokers out of a real cluster. */
export const DEMO_DATA = ".quorate-demo";

const silentFolder = (data: string): string => join(data, "silent-brokers");

/** Starts the brokers, none of them silent; returns the function that stops them. */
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
  try {
    await cluster.start((brokerId) => existsSync(join(folder, String(brokerId))));
  } catch (error) {
    await close();
    throw error;
  }
  return close;
}

/** Silences or revives a broker. Throws if no demo runs in the data folder. */
export function setSilent(data: string, brokerId: number, isSilent: boolean): void {
  if (!existsSync(silentFolder(data))) {
    throw new Error(
      `No demo runs in ${data}. Start one with \`npx quorate start --demo\`, or pass its folder with --data.`,
    );
  }
  const file = join(silentFolder(data), String(brokerId));
  if (isSilent) writePrivateFile(file, "");
  else rmSync(file, { force: true });
}

export function addDemoCommands(program: Command): void {
  const demo = program.command("demo").description("control the brokers of `quorate start --demo`");
  const commands = [
    [
      "silence",
      "stop the heartbeats of a broker",
      "is silent. The controller fences it in a few seconds.",
    ],
    ["revive", "let a silent broker continue", "sends heartbeats again, and rejoins its ISRs."],
  ] as const;
  for (const [name, description, result] of commands) {
    demo
      .command(name)
      .description(description)
      .addArgument(
        new Argument("<broker>", "broker id").choices([...DEMO_RACKS.keys()].map(String)),
      )
      .option("--data <folder>", "data folder of the demo", DEMO_DATA)
      .action((broker: string, { data }: { data: string }) => {
        const fields = { broker_id: Number(broker), is_silent: name === "silence" };
        setSilent(data, fields.broker_id, fields.is_silent);
        show(changeOutput(`Broker ${broker} ${result}`, fields));
      });
  }
}

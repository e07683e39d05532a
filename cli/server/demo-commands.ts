// `quorate demo`: adds, silences and revives the brokers of a running demo.

import { Argument, type Command } from "commander";
import { DEMO_DATA, setSilent } from "../../host/local/demo/demo.ts";
import { DEMO_RACKS, SPARE_BROKER_IDS } from "../../host/local/demo/demo-metadata.ts";
import { localDemoData } from "../command/local-deployment.ts";
import { changeOutput, show } from "../command/output.ts";

const DATA_HELP = `data folder of the demo (default: that of \`npm start\` in this folder, or ${DEMO_DATA})`;

const demoData = (): string => localDemoData() ?? DEMO_DATA;

export function addDemoCommands(program: Command): void {
  const demo = program.command("demo").description("control the brokers of `npm start -- --demo`");
  demo
    .command("add")
    .description("add empty brokers to the demo, for example to try a rebalance")
    .addArgument(new Argument("<broker...>", "broker ids").choices(SPARE_BROKER_IDS.map(String)))
    .option("--data <folder>", DATA_HELP)
    .action((brokers: string[], { data = demoData() }: { data?: string }) => {
      for (const id of brokers.map(Number)) {
        setSilent(data, id, false);
        show(
          changeOutput(`Broker ${id} is joining in rack ${DEMO_RACKS.get(id)}.`, { broker_id: id }),
        );
      }
    });
  const commands = [
    [
      "silence",
      "simulate the failure of a broker by stopping its heartbeats",
      "is silent. The controller fences it in a few seconds.",
    ],
    [
      "revive",
      "resume the heartbeats of a silenced broker",
      "sends heartbeats again, and rejoins its ISRs.",
    ],
  ] as const;
  for (const [name, description, result] of commands) {
    demo
      .command(name)
      .description(description)
      .addArgument(
        new Argument("<broker>", "broker id").choices([...DEMO_RACKS.keys()].map(String)),
      )
      .option("--data <folder>", DATA_HELP)
      .action((broker: string, { data = demoData() }: { data?: string }) => {
        const fields = { broker_id: Number(broker), is_silent: name === "silence" };
        setSilent(data, fields.broker_id, fields.is_silent);
        show(changeOutput(`Broker ${broker} ${result}`, fields));
      });
  }
}

// The `quorate` command.

import { createRequire } from "node:module";
import { Command } from "commander";
import { defineBridgeCommand } from "./bridge/bridge-command.ts";
import { addProperty, controllerIdListOf, logOption, portOf } from "./command/arguments.ts";
import { addClientCommands } from "./command/client-commands.ts";
import { addClusterCommands } from "./command/cluster-commands.ts";
import { exitWithError } from "./command/explain.ts";
import { stopSignal } from "./command/stop-signal.ts";
import { addVoterCommands } from "./command/voter-commands.ts";
import { addContainerCommand } from "./container/container-command.ts";
import { addControllerCommand } from "./controller/controller-command.ts";
import { addDemoCommands, DEMO_DATA } from "./demo/demo-commands.ts";
import { addDeployCommands } from "./deploy/deploy-commands.ts";
import { addDoctorCommand } from "./doctor/doctor-command.ts";
import { addFollowCommand } from "./follow/follow-command.ts";
import { addFormatCommands } from "./format/format-commands.ts";
import { killAllWorkerd } from "./hosts/workerd.ts";
import { addMigrateCommand } from "./migrate/migrate-command.ts";
import { formatLine } from "./output/event-lines.ts";
import { DELEGATION_SECRET_PROPERTY, secretFromEnvironment } from "./secrets/secret-sources.ts";
import { addSetupCommands } from "./setup-commands.ts";
import { start } from "./start.ts";
import { addTransferCommands } from "./transfer/transfer-commands.ts";
import { addVerifyCommand } from "./verify/verify-command.ts";

const program = new Command("quorate")
  .description("A KRaft controller quorum without servers")
  .version(createRequire(import.meta.url)("../package.json").version)
  .showHelpAfterError();

program
  .command("start")
  .description("run a quorum of three controllers on this machine")
  .option("--data <folder>", `data folder (default: .quorate, or ${DEMO_DATA} with --demo)`)
  .option("--demo", "add three simulated brokers and some topics; needs no Java")
  .option("--http-port <port>", "port of the HTTP API", portOf, 8080)
  .option(
    "--kafka-port <port>",
    "Kafka port of the first controller; the others use the next ports (default: 9093, or that of the existing cluster)",
    portOf,
  )
  .option("--cluster-id <id>", "id of a new cluster, any text (default: a random UUID)")
  .option(
    "--controller-ids <id,...>",
    "node ids of the controllers of a new cluster (default: 1,2,3)",
    controllerIdListOf,
  )
  .option("--processes", "run each controller in its own process", false)
  .option(
    "--release <version>",
    "Kafka release of a new cluster, such as 3.9 or 4.4 (default: 4.0)",
  )
  .option(
    "--property <name=value>",
    "set a controller property, as in server.properties; repeatable",
    addProperty,
    {},
  )
  .option("--restrict-anonymous", "allow an authorizer without User:ANONYMOUS in super.users")
  .addOption(logOption())
  .action(async ({ property, log, ...options }) => {
    options.data ??= options.demo ? DEMO_DATA : ".quorate";
    const stopped = stopSignal().then(() => null);
    // With `--log json` the standard output contains nothing but JSON.
    const print = (line: string): void =>
      log === "json" ? console.error(line) : console.log(line);
    const format = log ?? (process.stdout.isTTY ? "text" : "json");
    const printEvent = (line: string, receivedAt = new Date()): void => {
      const formatted = formatLine(line, format, receivedAt);
      if (formatted !== null) console.log(formatted);
    };
    const secret = secretFromEnvironment("DELEGATION_TOKEN_SECRET_KEY");
    if (secret !== undefined) property[DELEGATION_SECRET_PROPERTY] = secret;
    const quorum = await Promise.race([
      stopped,
      start({ ...options, properties: property }, print, printEvent),
    ]);
    const failure = await Promise.race([stopped, quorum?.failed ?? null]);
    if (quorum === null) await killAllWorkerd();
    else await quorum.close();
    // Writes to a pipe are asynchronous, and an exit would drop the last lines of the log.
    await new Promise((flushed) => process.stdout.write("", flushed));
    if (failure !== null) throw new Error(failure);
    process.exit(0);
  });

addFormatCommands(program);
addControllerCommand(program);
addContainerCommand(program);
addFollowCommand(program);
defineBridgeCommand(program.command("bridge"));
addClusterCommands(program);
addClientCommands(program);
addVoterCommands(program);
addDemoCommands(program);
addSetupCommands(program);
addVerifyCommand(program);
addDoctorCommand(program);
addTransferCommands(program);
addMigrateCommand(program);
addDeployCommands(program);

program.parseAsync().catch(exitWithError);

// Defines `quorate start`, and runs its quorum (see host/local/start.ts) until a stop signal.

import { resolve } from "node:path";
import { type Command, Option } from "commander";
import { DEMO_DATA } from "../../host/local/demo/demo.ts";
import { type StartOptions, start } from "../../host/local/start.ts";
import { temporaryFolder } from "../../host/local/temporary-folder.ts";
import { writeEvent } from "../../host/output/write-event.ts";
import {
  DELEGATION_SECRET_PROPERTY,
  secretFromEnvironment,
} from "../../host/storage/secrets/secret-sources.ts";
import { killAllWorkerd } from "../../host/workerd/workerd.ts";
import { addProperty, controllerIdListOf, logOption, portOrZeroOf } from "../command/arguments.ts";
import { openServiceLog, write } from "../command/output.ts";
import { stopSignal } from "../command/stop-signal.ts";
import { formatLine, type LogFormat } from "./event-lines.ts";

interface Options extends Omit<StartOptions, "data"> {
  readonly data?: string;
  readonly property: Record<string, string>;
  readonly log?: LogFormat;
}

export function addStartCommand(program: Command): void {
  program
    .command("start")
    .description("run all controllers of a cluster as one service, without Wrangler")
    .option("--data <folder>", `data folder (default: .quorate, or ${DEMO_DATA} with --demo)`)
    .addOption(
      new Option("--temporary", "use a new data folder, and delete it on exit").conflicts("data"),
    )
    .option("--demo", "add three simulated brokers and some topics; needs no Java")
    .option("--http-port <port>", "port of the HTTP API, or 0 for a free one", portOrZeroOf, 8080)
    .option(
      "--kafka-port <port>",
      "Kafka port of the first controller, or 0 for a free one; the others use the next ports (default: 9093, or that of the existing cluster)",
      portOrZeroOf,
    )
    .option("--cluster-id <id>", "id of a new cluster, any text (default: a random UUID)")
    .option(
      "--controller-ids <id,...>",
      "controller IDs for a new cluster; pass a single ID to run one controller (default: " +
        "3000,3001,3002)",
      controllerIdListOf,
    )
    .option(
      "--processes",
      "run each controller as a separate process, to try failovers; needs its own --data folder",
      false,
    )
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
    .option(
      "--restrict-anonymous",
      "start with an authorizer even though User:ANONYMOUS, the principal of local brokers, is not in super.users",
    )
    .addOption(logOption())
    .action(runStart);
}

async function runStart({ property, log, ...options }: Options): Promise<void> {
  const temporary = options.temporary ? temporaryFolder() : null;
  const data = temporary?.path ?? options.data ?? (options.demo ? DEMO_DATA : ".quorate");
  const stopped = stopSignal().then(() => null);
  // With `--log json` the standard output contains nothing but JSON.
  const print = (line: string): void => (log === "json" ? console.error(line) : write(line));
  const format = log ?? (process.stdout.isTTY ? "text" : "json");
  const serviceLog = openServiceLog(format);
  const printEvent = (line: string, receivedAt = new Date()): void => {
    const formatted = formatLine(line, format, receivedAt);
    if (formatted !== null) write(formatted);
  };
  const secret = secretFromEnvironment("DELEGATION_TOKEN_SECRET_KEY");
  if (secret !== undefined) property[DELEGATION_SECRET_PROPERTY] = secret;
  const quorum = await Promise.race([
    stopped,
    start({ ...options, data, properties: property }, print, printEvent),
  ]);
  if (quorum !== null) {
    const { baseUrl: url, clusterId, endpoints: controllers } = quorum;
    writeEvent(printEvent, "ready", { url, clusterId, controllers, data: resolve(data) });
  }
  const failure = await Promise.race([stopped, quorum?.failed ?? null]);
  if (quorum === null) await killAllWorkerd();
  else await quorum.close();
  temporary?.remove();
  await serviceLog.flush();
  if (failure !== null) throw new Error(failure);
  process.exit(0);
}

#!/usr/bin/env node

// The `quorate` command.

import { Command } from "commander";
import { QuorateClient } from "../src/client/quorate-client.ts";
import { type Bridge, startBridge, warnOfPermissions } from "./bridge.ts";
import { BridgePorts } from "./bridge-ports.ts";
import { accessTokenOf, withTokenOptions } from "./command/access-token.ts";
import { addProperty, countOf, portOf, urlOf } from "./command/arguments.ts";
import { addClientCommands } from "./command/client-commands.ts";
import { printable } from "./command/table.ts";
import { checkPortsFree } from "./hosts/ports.ts";
import { killAllWorkerd } from "./hosts/workerd.ts";
import { DELEGATION_SECRET_PROPERTY, secretFromEnvironment } from "./secrets/secret-sources.ts";
import { addSetupCommands } from "./setup-commands.ts";
import { start } from "./start.ts";
import { stopSignal } from "./stop-signal.ts";

/** The time in which the gateway must say which ports the cluster uses; otherwise the bridge asks again later. */
const PORTS_TIMEOUT_MS = 6000;
/** The port is part of the cluster, so another one would not help. */
const BRIDGE_PORT_ADVICE = "Stop the process that uses it: brokers connect to this port.";

interface BridgeCommand {
  url: string;
  kafkaPort: number;
  controllers: number;
  tokenFile?: string;
}

const program = new Command("quorate")
  .description("A KRaft controller quorum without servers")
  .showHelpAfterError();

program
  .command("start")
  .description("run a quorum of three controllers on this machine")
  .option("--data <folder>", "data folder", ".quorate")
  .option("--http-port <port>", "port of the HTTP API", portOf, 8080)
  .option(
    "--kafka-port <port>",
    "Kafka port of the first controller; the others use the next ports (default: 9093, or that of the existing cluster)",
    portOf,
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
  .action(async ({ property, ...options }) => {
    const stopped = stopSignal().then(() => null);
    const print = (line: string): void => console.log(line);
    const secret = secretFromEnvironment("DELEGATION_TOKEN_SECRET_KEY");
    if (secret !== undefined) property[DELEGATION_SECRET_PROPERTY] = secret;
    const quorum = await Promise.race([
      stopped,
      start({ ...options, properties: property }, print),
    ]);
    const failure = await Promise.race([stopped, quorum?.failed ?? null]);
    if (quorum === null) await killAllWorkerd();
    else await quorum.close();
    exit(failure);
  });

withTokenOptions(program.command("bridge"))
  .description("forward local Kafka ports to remote controllers")
  .requiredOption("--url <url>", "base URL of the gateway", urlOf)
  .option(
    "--kafka-port <port>",
    "local port of the first controller; the others use the next ports",
    portOf,
    9093,
  )
  .option("--controllers <count>", "number of controllers", countOf, 3)
  .action(async (options: BridgeCommand) => {
    const bridge = await runBridge(options);
    const failure = await Promise.race([stopSignal().then(() => null), bridge.failed]);
    await bridge.close();
    exit(failure);
  });

addClientCommands(program);
addSetupCommands(program);

program.parseAsync().catch((error: unknown) => {
  const message = error instanceof Error ? error.message : String(error);
  for (const line of message.split("\n")) console.error(printable(line));
  process.exit(1);
});

/** Starts the bridge; `failed` resolves when it turns out that brokers cannot use it. */
async function runBridge(
  options: BridgeCommand,
): Promise<Bridge & { readonly failed: Promise<string> }> {
  const { url, kafkaPort, controllers } = options;
  const ids = Array.from({ length: controllers }, (_, index) => index + 1);
  const ports = new Map(ids.map((id) => [id, kafkaPort + id - 1]));
  const gateway = { url, token: accessTokenOf(options.tokenFile) };
  const httpGateway = { ...gateway, url: url.replace(/^ws/, "http") };
  const client = new QuorateClient({ ...httpGateway, timeoutMs: PORTS_TIMEOUT_MS, maxTries: 1 });
  const bridgePorts = new BridgePorts(ports, client);
  const problem = await bridgePorts.problem();
  if (problem !== null) throw new Error(problem);
  await checkPortsFree([...ports.values()].map((port) => ({ port, advice: BRIDGE_PORT_ADVICE })));
  const { promise: failed, resolve: fail } = Promise.withResolvers<string>();
  const onConnected = async (): Promise<void> => {
    const found = await bridgePorts.problem();
    if (found !== null) fail(found);
  };
  const print = (line: string): void => console.log(line);
  const bridge = await startBridge({ ...gateway, ports, onConnected, print });
  for (const [id, port] of ports) print(`controller ${id}: 127.0.0.1:${port} -> ${url}`);
  if (gateway.token !== undefined) void warnOfPermissions(client, print);
  return { ...bridge, failed };
}

/** Exits with status 1 after a failure. */
function exit(failure: string | null): never {
  if (failure !== null) console.error(failure);
  process.exit(failure === null ? 0 : 1);
}

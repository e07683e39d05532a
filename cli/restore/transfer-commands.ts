// The commands that move metadata between clusters: backup, recover, restore, import and export.

import { type Command, InvalidArgumentError, Option } from "commander";
import { QuorateError } from "../../client/http/quorate-error.ts";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { readControllerFile } from "../../host/controller/controller-file.ts";
import { gatewayClient } from "../../host/network/outbound/gateway-client.ts";
import { printable } from "../../host/output/table.ts";
import { RISK_NAMES, type RiskName } from "../../host/restore/risk-names.ts";
import type { TransferOptions } from "../../host/restore/transfer.ts";
import { requireNodeSqlite } from "../../host/storage/databases/node-version.ts";
import { deploymentTokenFor } from "../../host/storage/secrets/secret-sources.ts";
import type { ControllerEndpoint } from "../../src/controller/call-data/controller-facts.ts";
import { isControllerId } from "../../workers/bindings/env.ts";
import { accessTokenOf, withTokenOptions } from "../command/access-token.ts";
import { controllerIdListOf, portOf, urlOf, withClusterOption } from "../command/arguments.ts";
import { addClientCommand, run } from "../command/client-command.ts";
import { usageError } from "../command/exit-status.ts";
import { note, show } from "../command/output.ts";
import { saveBackup } from "./backup.ts";

type RecoverOptions = TransferOptions & {
  readonly config?: string;
  readonly use?: string;
  readonly tokenFile?: string;
};

const SOURCES =
  "Kafka metadata directories, stopped data folders, backups or the URL of a follower; the most recent one is used";

export function addTransferCommands(program: Command): void {
  addClientCommand(program, "backup <file>", "save the metadata of a running cluster").action(
    run(saveBackup),
  );
  addRecoverCommand(program);
  withReplaceableTarget(program.command("restore"))
    .description(
      "create a new quorum from a backup alone (after a failure, use `recover`); a dry run without --execute",
    )
    .argument("<file>", "the backup");
}

/** Adds `import` and `export` below `quorate migrate`. */
export function addImportAndExportCommands(migrate: Command): void {
  withReplaceableTarget(migrate.command("import"))
    .description(
      "create a Quorate quorum from the metadata of Apache Kafka controllers or brokers; a dry run without --execute",
    )
    .argument("<sources...>", SOURCES)
    .option(
      "--token-file <path>",
      "file with the token that `quorate follow` requires, if its URL is a source",
    )
    .option("--command-config <file>", "client properties for the TLS listeners of the brokers")
    .option(
      "--bridge-token-file <path>",
      "file with an access token that bridges can use in the new cluster; created if " +
        "missing, even in a dry run",
    );
  withBrokers(withPlan(migrate.command("export")))
    .description(
      "write metadata directories for Apache Kafka controllers; a dry run without --execute",
    )
    .argument("<sources...>", SOURCES)
    .option(
      "--token-file <path>",
      "file with the token that `quorate follow` requires, if its URL is a source",
    )
    .requiredOption("--output <folder>", "new folder for the directories");
}

function addRecoverCommand(program: Command): void {
  const config = new Option(
    "--config <file>",
    "properties file of a controller on this machine, which becomes the only voter",
  );
  const command = program
    .command("recover")
    .description(
      "create a new quorum from the newest surviving metadata after most controllers are lost; a dry run without --execute",
    )
    .argument(
      "[sources...]",
      "everything that survives: directories of controllers, all log directories of brokers, URLs of running controllers, and backups; existing data at the target is included",
    )
    .addOption(
      config.conflicts(["data", "output", "url", "controllers", "controllerIds", "kafkaPort"]),
    )
    .option("--data <folder>", "replace the controllers in this data folder of `quorate start`");
  withTokenOptions(withQuorateTarget(command))
    .option("--use <source>", "select this source instead of the most recent one")
    .action(runRecover);
}

async function runRecover(
  paths: string[],
  { config, use, ...options }: RecoverOptions,
): Promise<void> {
  if (config === undefined && !["data", "output", "url"].some((name) => name in options)) {
    throw usageError(
      "Choose where to write the new quorum: --config <file> for one controller on its machine, --output <folder> for all of them, --data <folder> for `quorate start`, or --url <gateway> for a new deployment.",
    );
  }
  if ("url" in options && paths.length === 0) {
    throw usageError(
      "--url must be a new, empty deployment. Pass the former deployment as a source: quorate recover <former URL> --url <new URL>",
    );
  }
  const clientOf = (url: string, clusterId?: string) =>
    gatewayClient({ url, clusterId, token: accessTokenOf(options.tokenFile), maxTries: 2 });
  const target = config === undefined ? { replace: true } : { file: readControllerFile(config) };
  await runTransfer(paths, { ...options, ...target, recovery: { clientOf, use } });
}

function withBrokers(command: Command): Command {
  return command
    .option(
      "--broker <folder>",
      "log directory of a broker, to check that the source lacks none of its metadata and partitions; repeatable",
      (path: string, before: string[] = []) => [...before, path],
    )
    .action(runTransfer);
}

function withReplaceableTarget(command: Command): Command {
  return withBrokers(withQuorateTarget(command))
    .option("--data <folder>", "write to this data folder", ".quorate")
    .option("--replace", "replace the cluster in the data folder");
}

function withQuorateTarget(command: Command): Command {
  // QUORATE_URL is ignored, because it usually names the cluster that was backed up.
  const url = new Option(
    "--url <url>",
    "write to the empty deployment at this URL; needs its BOOTSTRAP_TOKEN",
  );
  const output = new Option(
    "--output <folder>",
    "write a directory for each `quorate controller` to this new folder",
  );
  return withClusterOption(withPlan(command), { usesVariable: false })
    .addOption(
      output
        .implies({ server: "quorate" })
        .conflicts(["data", "replace", "url", "controllerIds", "kafkaPort"]),
    )
    .addOption(url.argParser(urlOf).conflicts(["data", "replace", "controllerIds"]))
    .option(
      "--controller-ids <id,...>",
      "node ids of the new controllers (default: those in the source, or ids that no broker has)",
      controllerIdListOf,
    )
    .option(
      "--kafka-port <port>",
      "port of the first controller (default: as in the source)",
      portOf,
    )
    .option("--admin-principal <name>", "with --url: the administrator (default: User:admin)");
}

function withPlan(command: Command): Command {
  return command
    .option("--execute", "make the change")
    .option(
      "--accept <risks>",
      `continue despite these risks, which the dry run explains (separated by commas): ${RISK_NAMES.join(", ")}`,
      risksOf,
    )
    .option(
      "--controllers <id@host:port,...>",
      "addresses at which brokers reach the new controllers",
      controllersOf,
    );
}

async function runTransfer(
  paths: string | string[],
  { url, ...options }: TransferOptions & { readonly url?: string },
): Promise<void> {
  if (url === undefined && "adminPrincipal" in options)
    throw usageError("--admin-principal needs --url.");
  requireNodeSqlite();
  const { transfer } = await import("../../host/restore/transfer.ts");
  const target = url === undefined ? options : { ...options, client: bootstrapClient(url) };
  const report: string[] = [];
  const print = (line: string): void => {
    report.push(line);
    note(line);
  };
  const token = await transfer([paths].flat(), target, print).catch((error: unknown) => {
    if (error instanceof QuorateError)
      print("The request to the deployment failed. Repeat the command once the cause is removed.");
    // The message may quote names from the source. Escape it, so that they cannot forge output
    // lines.
    throw new Error(printable((error as Error).message), { cause: error });
  });
  if (token !== null) note("The output is an access token of the administrator.");
  const value = { is_dry_run: options.execute !== true, access_token: token, report };
  show({ value, lines: token === null ? [] : [token] });
}

function bootstrapClient(url: string): QuorateClient {
  const token = deploymentTokenFor(url);
  return gatewayClient({ url, token });
}

function risksOf(text: string, before: RiskName[] = []): RiskName[] {
  const names = text.split(",").map((word) => RISK_NAMES.find((name) => name === word));
  if (names.every((name) => name !== undefined)) return [...before, ...names];
  throw new InvalidArgumentError(`Allowed: ${RISK_NAMES.join(", ")}.`);
}

export function controllersOf(text: string): ControllerEndpoint[] {
  const byId = new Map<number, ControllerEndpoint>();
  for (const entry of text.split(",")) {
    const [, id, host, port = ""] = /^(\d{1,10})@\[?([\w.:-]{1,255})\]?:(\d+)$/.exec(entry) ?? [];
    if (host === undefined || !isControllerId(Number(id)) || byId.has(Number(id))) {
      throw new InvalidArgumentError(
        "Expected id@host:port with distinct ids, separated by commas.",
      );
    }
    byId.set(Number(id), { id: Number(id), host, port: portOf(port) });
  }
  return [...byId.values()].sort((a, b) => a.id - b.id);
}

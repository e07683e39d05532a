// `quorate follow`: copies the metadata of a running Kafka cluster, and serves the console and the HTTP reads for it.

import { type Command, InvalidArgumentError } from "commander";
import { FOLLOWER_ID } from "../../src/controller/api/follower.ts";
import {
  type Address,
  BOOTSTRAP_SERVERS,
  bootstrapServersOf,
} from "../../src/controller/properties/node-config.ts";
import { addProperty, logOption, portOf } from "../command/arguments.ts";
import { printable } from "../command/table.ts";
import { runInForeground } from "../controller/controller-command.ts";
import type { LogFormat } from "../output/event-lines.ts";
import { type FollowOptions, type RunningFollower, startFollower } from "./follower-host.ts";

const DEFAULT_HTTP_PORT = 8080;

export function addFollowCommand(program: Command): void {
  program
    .command("follow")
    .description("copy the metadata of a running Kafka cluster, and serve it read-only")
    .requiredOption(
      "--bootstrap-controller <host:port,...>",
      "controllers of the cluster",
      addressesOf,
    )
    .option("--command-config <file>", "client properties for TLS and SASL, as for Kafka's tools")
    .option("--cluster-id <id>", "id of the cluster, if its controllers do not reveal it")
    .option("--data <folder>", "data folder", ".quorate-follow")
    .option("--http-port <port>", "port of the console and the HTTP API", portOf, DEFAULT_HTTP_PORT)
    .option(
      "--property <name=value>",
      "set a retention, or a default of the cluster's configs; repeatable",
      addProperty,
      {},
    )
    .addOption(logOption())
    .action(follow);
}

function addressesOf(text: string): Address[] {
  try {
    const addresses = bootstrapServersOf(new Map([[BOOTSTRAP_SERVERS, text]]));
    if (addresses.length > 0 && addresses.every(({ host }) => host !== "")) return addresses;
  } catch {
    // Its message names a property.
  }
  throw new InvalidArgumentError("Expected host:port, or several with commas.");
}

function follow({ log, ...options }: FollowOptions & { readonly log?: LogFormat }): Promise<void> {
  const rename = (line: string) =>
    line.replace(new RegExp(`controller ${FOLLOWER_ID}`, "i"), "the follower");
  return runInForeground(
    { log, stopEvent: "follower-stopped", rename },
    async (writeLine, format) => {
      const follower = await startFollower(options, writeLine);
      if (format === "text") console.log(summaryOf(follower, options).join("\n"));
      return follower;
    },
  );
}

function summaryOf(
  { clusterId, httpUrl, data }: RunningFollower,
  { httpPort }: FollowOptions,
): string[] {
  const url = httpPort === DEFAULT_HTTP_PORT ? "" : ` --url ${httpUrl}`;
  return [
    "",
    `Console     ${httpUrl}`,
    `Cluster id  ${printable(clusterId)}`,
    `Data        ${data}`,
    "",
    "The follower only reads from the cluster. Its HTTP API is reachable from this machine only. Try:",
    "",
    `  quorate status${url}`,
    `  quorate log --follow${url}`,
    "",
    "Press Ctrl-C to stop. The copy is kept.",
  ];
}

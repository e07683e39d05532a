// The options with which a command reaches the controllers of a running Kafka cluster.

import { type Command, InvalidArgumentError } from "commander";
import {
  type Address,
  BOOTSTRAP_SERVERS,
  bootstrapServersOf,
} from "../../src/controller/config/properties/node-config.ts";

export function withClusterOptions(command: Command): Command {
  return command
    .requiredOption(
      "--bootstrap-controller <host:port,...>",
      "controllers of the cluster",
      addressesOf,
    )
    .option("--command-config <file>", "client properties for TLS and SASL, as for Kafka's tools")
    .option(
      "--cluster-id <id>",
      "id of the cluster; needed only if the command cannot get it from the controllers",
    );
}

function addressesOf(text: string): Address[] {
  try {
    const addresses = bootstrapServersOf(new Map([[BOOTSTRAP_SERVERS, text]]));
    if (addresses.length > 0 && addresses.every(({ host }) => host !== "")) return addresses;
  } catch {
    // Use our own message below, because this error refers to a property instead of the option.
  }
  throw new InvalidArgumentError("Expected host:port, or several with commas.");
}

// `quorate container`: the default command of the image. It takes the place of the start scripts of
// `apache/kafka`.

import { devNull } from "node:os";
import { type Command, Option } from "commander";
import {
  type DirectoryOptions,
  prepareDirectory,
} from "../../host/controller/container/prepare-directory.ts";
import { containerProperties } from "../../host/controller/container/variables.ts";
import { PermanentError, startController } from "../../host/machine/controller-host.ts";
import { propertiesText } from "../../src/state/java/java-properties.ts";
import { logOption } from "../command/arguments.ts";
import { show } from "../command/output.ts";
import { runInForeground } from "./controller-command.ts";
import type { LogFormat } from "./event-lines.ts";

interface ContainerOptions extends DirectoryOptions {
  readonly printProperties?: boolean;
  readonly log?: LogFormat;
}

export function addContainerCommand(program: Command): void {
  const option = (flags: string, variable: string, description: string): Option =>
    new Option(flags, description).env(variable);
  program
    .command("container")
    .description(
      "run one controller with the KAFKA_* environment variables, formatting its directory if it is empty",
    )
    .addOption(option("--cluster-id <id>", "CLUSTER_ID", "cluster id; the same on all nodes"))
    .addOption(
      option(
        "--initial-controllers <id@host:port,...>",
        "QUORATE_INITIAL_CONTROLLERS",
        "first voters of a dynamic quorum; the same on all controllers",
      ),
    )
    .addOption(
      option(
        "--release-version <version>",
        "QUORATE_RELEASE_VERSION",
        "Kafka release of a new cluster, such as 3.9 or 4.4 (default: 4.0)",
      ),
    )
    .addOption(
      option(
        "--new-cluster <boolean>",
        "QUORATE_NEW_CLUSTER",
        "whether to create a new cluster if all controllers are empty (default: true)",
      ).choices(["true", "false"]),
    )
    .addOption(
      option(
        "--adopt <boolean>",
        "QUORATE_ADOPT",
        "whether to convert the directory of an Apache controller (default: false)",
      ).choices(["true", "false"]),
    )
    .option("--print-properties", "print the properties, including secrets, and exit")
    .addOption(logOption())
    .action(runContainer);
}

async function runContainer({ printProperties, log, ...options }: ContainerOptions): Promise<void> {
  const properties = [...containerProperties(process.env)];
  if (printProperties) {
    const lines = propertiesText(properties).trimEnd().split("\n");
    show({ value: Object.fromEntries(properties), lines });
    return;
  }
  const overrides = properties.map((property) => property.join("="));
  await runInForeground({ log, stopEvent: "controller-stopped" }, async (writeLine) => {
    await prepareDirectory(overrides, options, writeLine).catch((cause: Error) => {
      throw new PermanentError(cause.message, { cause });
    });
    return await startController(
      devNull,
      { override: overrides, adopt: options.adopt === "true" },
      writeLine,
    );
  });
}

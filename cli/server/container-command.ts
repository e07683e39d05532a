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
import { integerOf, logOption } from "../command/arguments.ts";
import { usageError } from "../command/exit-status.ts";
import { KafkaStyleCommand } from "../command/kafka-spellings.ts";
import { show } from "../command/output.ts";
import { runInForeground } from "./controller-command.ts";
import type { LogFormat } from "./event-lines.ts";
import { withStorageOptions } from "./format-commands.ts";

interface ContainerOptions extends DirectoryOptions {
  readonly newClusterUntil?: number;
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
        "--new-cluster-until <time>",
        "QUORATE_NEW_CLUSTER_UNTIL",
        "allow a new cluster only if the container starts before this time, in seconds since 1970; overrides --new-cluster",
      ).argParser(integerOf),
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

async function runContainer({ printProperties, log, ...given }: ContainerOptions): Promise<void> {
  const properties = [...containerProperties(process.env)];
  if (printProperties) {
    const lines = propertiesText(properties).trimEnd().split("\n");
    show({ value: Object.fromEntries(properties), lines });
    return;
  }
  const options = directoryOptionsOf(given, process.env.STORAGE_FORMAT_ARGS);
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

/**
 * Adds the options that Apache's image passes to kafka-storage.sh, which it splits at whitespace.
 * Throws if they are invalid, or contradict our own variables.
 */
export function directoryOptionsOf(
  { newClusterUntil: untilSeconds, ...given }: ContainerOptions,
  formatArguments = "",
): DirectoryOptions {
  const refuse = (problem: string): never => {
    throw usageError(`Invalid STORAGE_FORMAT_ARGS: ${problem.replace(/^error: /, "")}`);
  };
  const stored = withStorageOptions(new KafkaStyleCommand("format"))
    .helpOption(false)
    .configureOutput({ outputError: () => {} })
    .exitOverride(({ message }) => refuse(message))
    .parse(formatArguments.match(/\S+/g) ?? [], { from: "user" })
    .opts<DirectoryOptions & { readonly noInitialControllers?: true }>();
  const hasVoters = stored.initialControllers || stored.standalone || stored.noInitialControllers;
  if (hasVoters && given.initialControllers)
    refuse("QUORATE_INITIAL_CONTROLLERS also chooses the voters. Remove one of them.");
  if (stored.releaseVersion && given.releaseVersion)
    refuse("QUORATE_RELEASE_VERSION also names a release. Remove one of them.");
  const options = { ...given, ...stored };
  if (untilSeconds === undefined) return options;
  return { ...options, newCluster: Date.now() < untilSeconds * 1000 ? "true" : "false" };
}

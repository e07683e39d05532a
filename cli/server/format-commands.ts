// The commands that take the place of `kafka-storage.sh`: format and random-uuid.

import { type Command, Option } from "commander";
import { readControllerFile } from "../../host/controller/controller-file.ts";
import { type FormatOptions, format } from "../../host/controller/format/format.ts";
import { newUuid } from "../../workers/gateway/http/kafka-uuid.ts";
import { addValue } from "../command/arguments.ts";
import { report, show } from "../command/output.ts";

export function addFormatCommands(program: Command): void {
  const command = program
    .command("format")
    .description("format the directories of one controller, as kafka-storage.sh does")
    .requiredOption("-c, --config <file>", "properties file of the controller")
    .requiredOption("-t, --cluster-id <id>", "cluster id; the same on all nodes");
  withStorageOptions(command)
    .addOption(
      new Option(
        "--recover",
        "format a new disk for a voter that has lost its data; it then copies the log from the other voters",
      ).conflicts("standalone"),
    )
    .action(async (options: FormatOptions) => {
      await format({ ...options, isStorageTool: true }, report);
      const { node, directories } = readControllerFile(options.config);
      const value = { cluster_id: options.clusterId, node_id: node.nodeId, directories };
      show({ value, lines: [] });
    });
  program
    .command("random-uuid")
    .description("print a random UUID, for use as a cluster id or directory id")
    .action(() => {
      const uuid = newUuid();
      show({ value: { uuid }, lines: [uuid] });
    });
}

/** Adds the options of kafka-storage.sh that describe the new cluster. */
export function withStorageOptions(command: Command): Command {
  const none = new Option(
    "-N, --no-initial-controllers",
    "join an existing dynamic quorum as an observer",
  ).conflicts(["standalone", "initialControllers"]);
  // Commander would treat it as the negation of --initial-controllers, and let the last of the two
  // win.
  none.negate = false;
  return command
    .addOption(
      new Option(
        "-s, --standalone",
        "make this controller the only voter of a dynamic quorum",
      ).conflicts("initialControllers"),
    )
    .option(
      "-I, --initial-controllers <id@host:port:directory,...>",
      "voters of a new dynamic quorum; the same on all controllers",
    )
    .addOption(none)
    .option(
      "-r, --release-version <version>",
      "Kafka release, such as 3.9 or 4.4, with Apache's defaults (default: 4.0, with eligible leader replicas and min.insync.replicas=2)",
    )
    .option("-f, --feature <name=level>", "level of a feature; repeatable", addValue)
    .option(
      "-S, --add-scram <credential>",
      "SCRAM credential, such as SCRAM-SHA-256=[name=alice,password=secret]; repeatable",
      addValue,
    )
    .option("-g, --ignore-formatted", "skip directories that are already formatted");
}

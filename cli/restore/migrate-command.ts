// Defines `quorate migrate`, which moves a cluster from Apache's controllers to Quorate or back.

import { type Command, Option } from "commander";
import { readControllerFile } from "../../host/controller/controller-file.ts";
import type { RevertOptions } from "../../host/migration/adopt/revert.ts";
import type { CheckOptions } from "../../host/migration/check/migration-check.ts";
import { addValue } from "../command/arguments.ts";
import { withClusterOptions } from "../command/cluster-options.ts";
import { report, show } from "../command/output.ts";
import { addImportAndExportCommands, controllersOf } from "./transfer-commands.ts";

export function addRevertCommand(migrate: Command): void {
  migrate
    .command("revert")
    .description(
      "convert a stopped controller's directory to Apache Kafka's format; a dry run without " +
        "--execute",
    )
    .argument("<file>", "properties file of the controller")
    .option("--override <name=value>", "override a property from the file; repeatable", addValue)
    .option(
      "--apache-upgraded",
      "confirm that the installed Apache release supports the feature levels raised since --adopt",
    )
    .option("--execute", "make the change")
    .action(async (path: string, options: RevertOptions & { readonly override?: string[] }) => {
      const { revertDirectory } = await import("../../host/migration/adopt/revert.ts");
      const file = readControllerFile(path, options.override);
      await revertDirectory(file, options, report);
      show({ value: { is_dry_run: options.execute !== true }, lines: [] });
    });
}

const BLOCKED_STATUS = 2;

export function addMigrateCommand(program: Command): void {
  const migrate = program
    .command("migrate")
    .description("move a cluster from Apache Kafka's controllers to Quorate, or back");
  withClusterOptions(migrate.command("check"))
    .description("check whether a running Kafka cluster can move to Quorate, and print the steps")
    .argument("[files...]", "properties files of the controllers")
    .addOption(
      new Option("--to <target>", "where the new controllers run")
        .choices(["machines", "cloudflare"])
        .default("machines"),
    )
    .option(
      "--controllers <id@host:port,...>",
      "the new controllers, if the migration has to add some (default: free ids and ports)",
      controllersOf,
    )
    .action(async (files: string[], options: CheckOptions) => {
      const { checkMigration } = await import("../../host/migration/check/migration-check.ts");
      const { lines, isBlocked } = await checkMigration(files, options);
      show({ value: { is_blocked: isBlocked, report: lines }, lines });
      if (isBlocked) process.exitCode = BLOCKED_STATUS;
    });
  addImportAndExportCommands(migrate);
  addRevertCommand(migrate);
}

// `quorate migrate`.

import { type Command, Option } from "commander";
import { requireNodeSqlite } from "../../host/storage/databases/node-version.ts";
import type { CheckOptions } from "../../host/transfer/migrate/migration-check.ts";
import { withClusterOptions } from "../command/cluster-options.ts";
import { show } from "../command/output.ts";
import { addRevertCommand } from "./revert-command.ts";
import { addImportAndExportCommands, controllersOf } from "./transfer-commands.ts";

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
      requireNodeSqlite();
      const { checkMigration } = await import("../../host/transfer/migrate/migration-check.ts");
      const { lines, isBlocked } = await checkMigration(files, options);
      show({ value: { is_blocked: isBlocked, report: lines }, lines });
      if (isBlocked) process.exitCode = BLOCKED_STATUS;
    });
  addImportAndExportCommands(migrate);
  addRevertCommand(migrate);
}

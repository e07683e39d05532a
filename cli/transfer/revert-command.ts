// The command line of `quorate migrate revert`.

import type { Command } from "commander";
import { readControllerFile } from "../../host/controller/controller-file.ts";
import { requireNodeSqlite } from "../../host/storage/databases/node-version.ts";
import type { RevertOptions } from "../../host/transfer/adopt/revert.ts";
import { addValue } from "../command/arguments.ts";
import { report, show } from "../command/output.ts";

export function addRevertCommand(migrate: Command): void {
  migrate
    .command("revert")
    .description(
      "convert the directory of a stopped controller for Apache Kafka; a dry run without --execute",
    )
    .argument("<file>", "properties file of the controller")
    .option("--override <name=value>", "replace a property of the file; repeatable", addValue)
    .option(
      "--apache-upgraded",
      "confirm that the installed Apache release supports the feature levels raised since --adopt",
    )
    .option("--execute", "make the change")
    .action(async (path: string, options: RevertOptions & { readonly override?: string[] }) => {
      requireNodeSqlite();
      const { revertDirectory } = await import("../../host/transfer/adopt/revert.ts");
      const file = readControllerFile(path, options.override);
      await revertDirectory(file, options, report);
      show({ value: { is_dry_run: options.execute !== true }, lines: [] });
    });
}

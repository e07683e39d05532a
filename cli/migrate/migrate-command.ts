// `quorate migrate`.

import type { Command } from "commander";
import { show } from "../command/output.ts";
import { requireNodeSqlite } from "../data/node-version.ts";
import { type ClusterOptions, withClusterOptions } from "../follow/cluster-options.ts";

const BLOCKED_STATUS = 2;

export function addMigrateCommand(program: Command): void {
  const migrate = program
    .command("migrate")
    .description("prepare the move of a Kafka cluster to Quorate");
  withClusterOptions(migrate.command("check"))
    .description("read a running cluster, and print its blockers and the steps of its move")
    .argument("[files...]", "properties files of the controllers")
    .action(async (files: string[], options: ClusterOptions) => {
      await requireNodeSqlite();
      const { checkMigration } = await import("./migration-check.ts");
      const { lines, isBlocked } = await checkMigration(files, options);
      show({ value: { is_blocked: isBlocked, report: lines }, lines });
      if (isBlocked) process.exitCode = BLOCKED_STATUS;
    });
}

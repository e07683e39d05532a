// `quorate doctor`: checks a running cluster, and says what to change.

import { type Command, InvalidArgumentError } from "commander";
import { baseUrlsOf } from "../../client/http/addresses.ts";
import { verdictOf } from "../../client/http/verdict.ts";
import { MAX_BACKUP_AGE_HOURS } from "../../client/sentences/backups.ts";
import { gatewayClient } from "../../host/network/outbound/gateway-client.ts";
import { integerOf } from "../command/arguments.ts";
import { addClientCommand, clientOf, type GatewayOptions, run } from "../command/client-command.ts";
import { show } from "../command/output.ts";
import { collectFacts } from "./collect-facts.ts";
import { type Facts, Missing } from "./facts.ts";
import { CHECK_NAMES, type CheckName, EXIT_STATUS, reportLines, reportOf } from "./report.ts";

interface DoctorOptions extends GatewayOptions {
  readonly skip?: readonly CheckName[];
  readonly backup?: string;
  readonly maxBackupAge: number;
}

export function addDoctorCommand(program: Command): void {
  addClientCommand(program, "doctor", "check a running cluster for risks, and suggest remedies")
    .option(
      "--skip <checks>",
      `checks to skip, separated by commas: ${CHECK_NAMES.join(", ")}`,
      addCheckNames,
    )
    .option(
      "--backup <path>",
      "the backup to check: a file, or a folder of *.backup files (default: the R2 bucket of the deployment)",
    )
    .option(
      "--max-backup-age <hours>",
      "warn if the newest backup is older than this",
      integerOf,
      MAX_BACKUP_AGE_HOURS,
    )
    .action(
      run(async (client, options: DoctorOptions) => {
        // Certificates and metrics belong to one gateway, so each address gets a client that does
        // not fail over.
        const gatewayAt = (url: string) => ({ url, client: clientOf({ ...options, url }) });
        const chosen = await client.gateway.url();
        const facts = await collectFacts(gatewayAt(chosen), {
          others: baseUrlsOf(options.url)
            .filter((url) => url !== chosen)
            .map(gatewayAt),
          backupPath: options.backup,
          maxBackupAgeMs: options.maxBackupAge * 3_600_000,
        });
        const report = reportOf(
          { ...facts, hasLocalToken: await hasLocalToken(facts) },
          options.skip,
        );
        show({ value: report, lines: reportLines(report) });
        process.exitCode = EXIT_STATUS[report.status];
      }),
    );
}

/** The gateway does not know of the local token, so find out by leaving it out. */
async function hasLocalToken({ url, diagnostics }: Facts): Promise<boolean> {
  if (diagnostics instanceof Missing || diagnostics.is_authentication_required) return false;
  return gatewayClient({ url, maxTries: 1 })
    .caller()
    .then(
      () => false,
      (error: unknown) => verdictOf(error) === 401,
    );
}

function addCheckNames(text: string, before: readonly CheckName[] = []): CheckName[] {
  const names = text.split(",").map((word) => {
    const name = CHECK_NAMES.find((known) => known === word.trim());
    if (name !== undefined) return name;
    throw new InvalidArgumentError(`Expected some of ${CHECK_NAMES.join(", ")}.`);
  });
  return [...before, ...names];
}

// `quorate verify`: checks the storage of all controllers and compares their states, in a running
// quorum or in a data folder. It also tests backup files.

import { type Command, Option } from "commander";
import type { QuorateClient } from "../../client/quorate-client.ts";
import { throwIfOutdated } from "../../host/output/outdated-build.ts";
import {
  isIntact,
  type Result,
  resultLines,
  resultValue,
} from "../../host/restore/verify/result.ts";
import { addClientCommand, clientOf, type GatewayOptions } from "../command/client-command.ts";
import { usageError } from "../command/exit-status.ts";
import { note, show } from "../command/output.ts";

interface VerifyOptions extends GatewayOptions {
  readonly data?: string;
}

const NOT_INTACT_STATUS = 2;
/** A shorter verification prints no progress. */
const PROGRESS_INTERVAL_MS = 3000;

export function addVerifyCommand(program: Command): void {
  addClientCommand(
    program,
    "verify",
    "check that all controllers have the same, undamaged metadata, or test a backup",
  )
    .argument("[backup]", "test this backup file instead; needs no cluster")
    .addOption(
      new Option(
        "--data <folder>",
        "check a stopped quorum's data folder instead, without changing it",
      ),
    )
    .action(async (backup: string | undefined, options: VerifyOptions) => {
      const { data } = options;
      if (backup !== undefined && data !== undefined)
        throw usageError("Pass either a backup or --data, but not both.");
      if (backup !== undefined) return await testBackup(backup);
      const print = (result: Result): void => {
        show({ value: resultValue(result), lines: resultLines(result) });
        if (!isIntact(result)) process.exitCode = NOT_INTACT_STATUS;
      };
      const onProgress = progressPrinter();
      if (data === undefined) return print(await verifyQuorum(clientOf(options), onProgress));
      const { verifyFolder } = await import("../../host/restore/verify/verify-folder.ts");
      print(await verifyFolder(data, onProgress));
    });
}

/** Verifies a running quorum. Damage that is repaired during the verification is still reported. */
export async function verifyQuorum(
  client: QuorateClient,
  onProgress: (line: string) => void,
  nowMs: () => number = () => performance.now(),
): Promise<Result> {
  const startedMs = nowMs();
  const verification = client.quorum.verify({
    onProgress({ voters }) {
      const parts = voters.map(({ controller_id, state, detail }) => {
        return `controller ${controller_id}: ${state}${detail === null ? "" : ` (${detail})`}`;
      });
      onProgress(parts.join("; "));
    },
  });
  const { value } = await verification.catch(async (error) => {
    await throwIfOutdated(client, error);
    throw error;
  });
  const elapsedMs = nowMs() - startedMs;
  const controllers = value.voters.map(
    ({ controller_id: id, state, digest, detail, last_repair }) => {
      if (state !== "equal" || last_repair === null || last_repair.age_ms > elapsedMs) {
        return { id, state, digest, detail };
      }
      return { id, state: "repaired", digest, detail: last_repair.fault } as const;
    },
  );
  return { isRunning: true, endOffset: value.end_offset, controllers };
}

async function testBackup(path: string): Promise<void> {
  const { verifyBackup } = await import("../../host/restore/verify/verify-backup.ts");
  const { isRestorable, lines } = verifyBackup(path);
  show({ value: { path, is_restorable: isRestorable, report: lines }, lines });
  if (!isRestorable) process.exitCode = NOT_INTACT_STATUS;
}

function progressPrinter(): (line: string) => void {
  let printedMs = performance.now();
  return (line) => {
    if (performance.now() - printedMs < PROGRESS_INTERVAL_MS) return;
    printedMs = performance.now();
    note(line);
  };
}

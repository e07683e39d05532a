// `quorate controller`: runs one controller in the foreground, as `kafka-server-start.sh` does.

import type { Command } from "commander";
import type { RunningController } from "../../host/controller/recovered-directory.ts";
import {
  PermanentError,
  type StartOptions,
  startController,
} from "../../host/machine/controller-host.ts";
import { type WriteLine, writeEvent } from "../../host/output/write-event.ts";
import { killAllWorkerd } from "../../host/workerd/workerd.ts";
import { addValue, logOption } from "../command/arguments.ts";
import { exitWithError } from "../command/exit-status.ts";
import { openServiceLog, write } from "../command/output.ts";
import { stopSignal } from "../command/stop-signal.ts";
import { formatLine, type LogFormat } from "./event-lines.ts";

interface ControllerOptions extends StartOptions {
  readonly log?: LogFormat;
}

/** EX_CONFIG of sysexits.h. The systemd unit does not restart the controller after it. */
const PERMANENT_STATUS = 78;

export function addControllerCommand(program: Command): void {
  program
    .command("controller")
    .description("run one controller of a quorum, as kafka-server-start.sh does")
    .argument("<file>", "properties file of the controller")
    .option("--override <name=value>", "override a property from the file; repeatable", addValue)
    .option("--adopt", "convert and use the directory of a stopped Apache Kafka controller")
    .addOption(logOption())
    .action(runController);
}

function runController(path: string, { log, ...options }: ControllerOptions): Promise<void> {
  return runInForeground({ log, stopEvent: "controller-stopped" }, (writeLine) =>
    startController(path, options, writeLine),
  );
}

interface Foreground {
  readonly log: LogFormat | undefined;
  readonly stopEvent: string;
  /** Changes each line of the text format. */
  readonly rename?: (line: string) => string;
}

/** Prints the log of a controller until it fails or gets a signal, and then ends the process. */
export async function runInForeground(
  { log, stopEvent, rename }: Foreground,
  start: (writeLine: WriteLine, format: LogFormat) => Promise<RunningController>,
): Promise<void> {
  const format = log ?? (process.stdout.isTTY ? "text" : "json");
  const serviceLog = openServiceLog(format);
  const writeLine = (line: string): void => {
    const formatted = formatLine(line, format, new Date());
    if (formatted !== null) write(format === "text" && rename ? rename(formatted) : formatted);
  };
  const stopped = stopSignal().then(() => null);
  let failure: unknown = null;
  try {
    const controller = await Promise.race([stopped, start(writeLine, format)]);
    failure = await Promise.race([stopped, controller?.failed ?? null]);
    await controller?.stop();
  } catch (error) {
    failure = error;
  }
  await killAllWorkerd();
  if (failure === null) writeEvent(writeLine, stopEvent, {});
  await serviceLog.flush();
  if (failure === null) process.exit(0);
  exitWithError(failure, failure instanceof PermanentError ? PERMANENT_STATUS : 1);
}

/**
 * The steps of an operator around `quorate recover`, for controllers that run as on their own
 * machines.
 */

import { execFile } from "node:child_process";
import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { format } from "../../host/controller/format/format.ts";
import type { Controllers, HostedController } from "../harness/controllers.ts";
import { MAIN } from "./command.ts";

/** Runs the command without blocking this process, which reads the output of the controllers. */
export function runQuorate(
  ...args: readonly string[]
): Promise<{ status: number; output: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, ["--no-warnings", MAIN, ...args], (error, stdout, stderr) =>
      resolve({ status: Number(error?.code ?? 0), output: stderr + stdout }),
    );
  });
}

/** Kills the controllers together, and takes their directories away. */
export async function loseDisks(...controllers: readonly HostedController[]): Promise<void> {
  await Promise.all(controllers.map((controller) => controller.stop("SIGKILL")));
  for (const { directory } of controllers) {
    rmSync(`${directory}.lost`, { recursive: true, force: true });
    renameSync(directory, `${directory}.lost`);
  }
}

/**
 * Starts a controller on a copy of its lost directory, and waits until it has found the new quorum.
 */
export async function returnWithLostDisk(
  controller: HostedController,
  ...args: readonly string[]
): Promise<void> {
  const { directory } = controller;
  rmSync(directory, { recursive: true, force: true });
  cpSync(`${directory}.lost`, directory, {
    recursive: true,
    filter: (path) => !path.endsWith(".sock"),
  });
  await controller.start(...args);
  await controller.waitFor("quorum-conflict");
}

/**
 * Formats a stopped controller anew, starts it, and makes it a voter through the gateway of
 * `leader`.
 */
export async function rejoin(
  controller: HostedController,
  { clusterId, bootstrap }: Controllers,
  leader: HostedController,
  change: "add" | "replace" = "add",
) {
  const { file: config, directory, id } = controller;
  const servers = `controller.quorum.bootstrap.servers=${bootstrap}`;
  writeFileSync(
    config,
    readFileSync(config, "utf8").replace(/^controller\.quorum\.voters=.*$/m, servers),
  );
  rmSync(directory, { recursive: true, force: true });
  await format({ config, clusterId, noInitialControllers: true }, () => undefined);
  await controller.start();
  const ids = change === "add" ? [id] : [id, id];
  const { status, output } = await runQuorate(
    "voter",
    change,
    ...ids.map(String),
    "--url",
    leader.baseUrl,
  );
  if (status !== 0) throw new Error(output);
}

/** The commands in the steps for a restored ISR, for one stopped broker and without `quorate`. */
export function printedSteps(output: string, stoppedId: number): string[] {
  const [steps] = /Stop each broker.*Start the stopped brokers/s.exec(output) ?? [];
  if (steps === undefined) throw new Error(`The output has no steps: ${output}`);
  return [...steps.matchAll(/`quorate (.*?)`/g)].map(
    ([, line]) => `${line!.replace("<id>", String(stoppedId))} --yes`,
  );
}

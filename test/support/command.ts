/** Runs the `quorate` command as a user does. */

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { MAIN } from "../harness/command.ts";
import { freeTriple } from "./free-triple.ts";

export const ROOT = join(import.meta.dirname, "../..");
export { MAIN };

interface Surroundings {
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly cwd?: string;
}

export interface Running {
  readonly child: ChildProcess;
  /** Everything that the command has printed so far. */
  output(): string;
  stop(): Promise<void>;
}

/** A folder that is removed after the test. */
export function testFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-security-"));
  onTestFinished(() => rmSync(folder, { recursive: true, maxRetries: 10 }));
  return folder;
}

/** Runs the command to its end. */
export function quorate(args: readonly string[], { env, cwd }: Surroundings = {}) {
  const options = {
    env: { ...process.env, NODE_NO_WARNINGS: "1", ...env },
    cwd,
    encoding: "utf8",
  } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, ...args], options);
  return { status, stdout: stdout.trim(), stderr: stderr.trim() };
}

/** Runs a Node script until the test ends; resolves when it has printed `ready`. */
export async function runUntil(
  args: readonly string[],
  ready: string,
  { env, cwd }: Surroundings = {},
): Promise<Running> {
  const child = spawn(process.execPath, args, { env: { ...process.env, ...env }, cwd });
  const exited = once(child, "exit");
  const stop = async (): Promise<void> => {
    child.kill();
    await exited;
  };
  onTestFinished(stop);
  let output = "";
  await new Promise<void>((resolve, reject) => {
    const onData = (bytes: Buffer): void => {
      output += bytes;
      if (output.includes(ready)) resolve();
    };
    child.stdout.on("data", onData);
    child.stderr.on("data", onData);
    void exited.then(() => reject(new Error(`the command exited: ${output}`)));
  });
  return { child, stop, output: () => output };
}

/** The arguments of `quorate start` with a new data folder, free ports and small node IDs. */
export async function startArguments(...options: readonly string[]) {
  const data = join(testFolder(), "data");
  const [httpPort, kafkaPort] = [await freeTriple(), await freeTriple()];
  const controllerIds = [1, 2, 3];
  const args = [
    MAIN,
    "start",
    "--data",
    data,
    "--http-port",
    `${httpPort}`,
    "--kafka-port",
    `${kafkaPort}`,
    `--controller-ids=${controllerIds}`,
    ...options,
  ];
  return { args, data, httpPort, kafkaPort, controllerIds, url: `http://127.0.0.1:${httpPort}` };
}

/** Options that make Node report an unsupported version. */
export const ON_NODE_25 = [
  "--import",
  'data:text/javascript,Object.defineProperty(process.versions, "node", { value: "25.9.0" })',
];

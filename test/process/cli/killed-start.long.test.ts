// `quorate start` ends without leaving processes, and continues after it was killed.

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, onTestFinished, test } from "vitest";
import { workerdProcessesOf } from "../../../host/storage/data/data-lock.ts";
import { runningProcesses } from "../../../host/storage/data/running-processes.ts";
import { MAIN } from "../../harness/command.ts";
import { freeTriple } from "../../support/free-triple.ts";

const ENDED_CONTROLLERS =
  "Stopped the controllers that an earlier run left behind when it was killed.";

test("quorate start ends when the shell of its npm script has ended", async () => {
  const data = mkdtempSync(join(tmpdir(), "quorate-killed-"));
  onTestFinished(() => rmSync(data, { recursive: true, maxRetries: 10 }));
  const [httpPort, kafkaPort] = [await freeTriple(), await freeTriple()];
  const options = `--data ${data} --http-port ${httpPort} --kafka-port ${kafkaPort}`;
  // The second command prevents that the shell replaces itself with the first one.
  const script = `"${process.execPath}" "${MAIN}" start ${options}; true`;
  const env = { ...process.env, npm_lifecycle_event: "start" };
  const shell = spawn("sh", ["-c", script], { env, stdio: ["ignore", "pipe", "inherit"] });
  for await (const line of createInterface(shell.stdout)) {
    if (line.startsWith("Press Ctrl-C")) break;
  }
  expect(controllerCount(data)).toBe(1);
  shell.kill("SIGTERM");
  // The command still writes to the databases after its controllers have exited.
  await expect
    .poll(() => runningProcesses().filter(({ command }) => command.includes(data)))
    .toEqual([]);
});

/** Runs the command until it has printed the cluster id. */
async function runStart(
  options: readonly string[],
): Promise<{ command: ChildProcess; lines: string[]; clusterId: string }> {
  const command = spawn(process.execPath, [MAIN, "start", ...options], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void command.kill("SIGKILL"));
  const lines: string[] = [];
  for await (const line of createInterface(command.stdout!)) {
    lines.push(line);
    const clusterId = /^Cluster id +(.+)$/.exec(line)?.[1];
    if (clusterId !== undefined) return { command, lines, clusterId };
  }
  throw new Error(`quorate start exited: ${lines.join("\n")}`);
}

function controllerCount(folder: string): number {
  return runningProcesses().filter(({ command }) => {
    return command.includes("workerd serve") && command.includes(folder);
  }).length;
}

test.each([
  { mode: [], signal: "SIGTERM" },
  { mode: ["--processes"], signal: "SIGINT" },
] as const)(
  "quorate start $mode leaves no controller after SIGKILL, continues, and exits with status 0 after $signal",
  async ({ mode, signal }) => {
    const data = mkdtempSync(join(tmpdir(), "quorate-killed-"));
    onTestFinished(() => rmSync(data, { recursive: true, maxRetries: 10 }));
    const ports = [await freeTriple(), await freeTriple()].map(String) as [string, string];
    const options = [...mode, "--data", data, "--http-port", ports[0], "--kafka-port", ports[1]];
    const killed = await runStart(options);
    killed.command.kill("SIGKILL");
    await once(killed.command, "exit");
    await expect.poll(() => controllerCount(data)).toBe(0);
    const next = await runStart(options);
    expect(next.lines).not.toContain(ENDED_CONTROLLERS);
    expect(next.clusterId).toBe(killed.clusterId);
    next.command.kill(signal);
    expect(await once(next.command, "exit")).toEqual([0, null]);
    expect(controllerCount(data)).toBe(0);
  },
);

test("quorate start ends the controllers of a start that was killed together with its watchdog", async () => {
  const data = mkdtempSync(join(tmpdir(), "quorate-killed-"));
  onTestFinished(() => rmSync(data, { recursive: true, maxRetries: 10 }));
  const options = ["--data", data, "--http-port", "0", "--kafka-port", "0"];
  const killed = await runStart(options);
  const name = `quorate-watchdog ${workerdProcessesOf(data)[0]!.pid}`;
  process.kill(runningProcesses().find(({ command }) => command.endsWith(name))!.pid, "SIGKILL");
  killed.command.kill("SIGKILL");
  await once(killed.command, "exit");
  expect(controllerCount(data)).toBe(1);
  const next = await runStart(options);
  expect(next.lines).toContain(ENDED_CONTROLLERS);
  expect(next.clusterId).toBe(killed.clusterId);
  next.command.kill("SIGTERM");
  await once(next.command, "exit");
  expect(controllerCount(data)).toBe(0);
});

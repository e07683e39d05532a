/** `npm start` from the sources, and new terminals for the commands that its console shows. */

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Locator, Page } from "playwright-core";
import { ROOT, runUntil } from "../support/command.ts";
import { OFFLINE } from "../support/dev-project.ts";

/** The link is printed only on a terminal. */
const ENV = { ...OFFLINE, NODE_OPTIONS: "--import=data:text/javascript,process.stdout.isTTY=true" };

/** The tests' own build of the command has no `ops` folder that a shell could put on its PATH. */
export async function npmStart(options: readonly string[], cwd: string) {
  const args = [join(ROOT, "cli/bin.js"), "dev", ...options];
  const running = await runUntil(args, "Press Ctrl-C", { cwd, env: ENV });
  return { ...running, link: /^Console +(\S+)$/m.exec(running.output())![1]! };
}

export function commandsIn(scope: Page | Locator): Promise<string[]> {
  return scope.locator(".command code").allTextContents();
}

/** Runs commands in a new shell, into which the user pastes `input` if it asks. */
export async function run(commands: readonly string[], cwd: string, input = ""): Promise<string> {
  const running = promisify(execFile)("bash", ["--norc", "-ec", commands.join("\n")], { cwd });
  running.child.stdin!.end(input);
  return (await running).stdout;
}

/** Runs a command on a pseudo-terminal, which `script` of util-linux provides. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { onTestFinished } from "vitest";

export function openTerminal(command: string, env: Readonly<Record<string, string>> = {}) {
  const child = spawn("script", ["--quiet", "--return", "--command", command, "/dev/null"], {
    env: { ...process.env, TERM: "xterm", SHELL: "/bin/sh", NODE_NO_WARNINGS: "1", ...env },
  });
  const closed = once(child, "close");
  onTestFinished(() => void child.kill("SIGKILL"));
  let output = "";
  let position = 0;
  child.stdout.on("data", (bytes) => {
    output += bytes;
  });
  return {
    type: (keys: string): void => void child.stdin.write(keys),
    /** Waits for a text, and returns the output between the previous such text and this one. */
    async until(text: string): Promise<string> {
      while (!output.includes(text, position)) {
        const hasEnded = await Promise.race([once(child.stdout, "data").then(() => false), closed]);
        if (hasEnded && !output.includes(text, position))
          throw new Error(`No ${text} in ${output}`);
      }
      const start = position;
      position = output.indexOf(text, start) + text.length;
      return output.slice(start, position - text.length);
    },
    ended: () => closed.then(([status]) => ({ status, output })),
  };
}

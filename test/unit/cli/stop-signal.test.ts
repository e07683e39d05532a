/** How many signals stop a command. */

import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

const MODULE = new URL("../../../cli/command/stop-signal.ts", import.meta.url);

test.each([
  { name: "the copy of a Ctrl-C that npm forwards is ignored", delayMs: 20, status: 0 },
  { name: "a later Ctrl-C ends the process", delayMs: 1001, status: 1 },
])("$name", ({ delayMs, status }) => {
  const script = `const { stopSignal } = await import("${MODULE}");
    setInterval(() => {}, 1000);
    performance.now = () => 0;
    const stopped = stopSignal();
    process.kill(process.pid, "SIGINT");
    await stopped;
    console.log("stopping");
    performance.now = () => ${delayMs};
    process.on("SIGINT", () => process.exit(0));
    process.kill(process.pid, "SIGINT");`;
  const args = ["--input-type=module", "--eval", script];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
    status,
    stdout: "stopping\n",
  });
});

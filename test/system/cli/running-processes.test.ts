/** A killed process counts as running until it has released its ports. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { freePorts } from "../../../host/ports.ts";
import { identityOf } from "../../../host/storage/data/running-processes.ts";
import { runUntil } from "../../support/command.ts";

test("a killed process with several threads has an identity until its port is free", async () => {
  for (const port of await freePorts(5)) {
    // The last thread frees the memory before it closes the sockets, so much memory widens the gap.
    const script = `globalThis.kept = Buffer.alloc(1e8, 1);
      require("net").createServer().listen(${port}, "127.0.0.1", () => console.log("ready"));`;
    const { child } = await runUntil(["-e", script], "ready");
    const listening = `:${port.toString(16).toUpperCase()} 00000000:0000 0A`;
    const isListening = () => readFileSync("/proc/net/tcp", "utf8").includes(listening);
    expect(isListening()).toBe(true);
    child.kill("SIGKILL");
    while (identityOf(child.pid ?? 0) !== null);
    expect(isListening()).toBe(false);
  }
});

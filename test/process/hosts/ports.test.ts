// Free ports for the hosts.

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { afterEach, expect, test } from "vitest";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";

const PORTS = new URL("../../../host/ports.ts", import.meta.url);
const OUTGOING = "/proc/sys/net/ipv4/ip_local_port_range";
const taken: Server[] = [];

afterEach(() => {
  for (const server of taken.splice(0)) server.close();
});

function take(port: number): void {
  // If another process has the port, it is taken as well.
  taken.push(
    createServer()
      .on("error", () => {})
      .listen(port, LOOPBACK),
  );
}

test("freePorts returns no ephemeral ports", async () => {
  const first = existsSync(OUTGOING) ? Number.parseInt(readFileSync(OUTGOING, "utf8"), 10) : 49_152;
  for (const port of await freePorts(50)) expect(port).toBeLessThan(first);
});

test("freePorts returns each port once, even if it is free again", async () => {
  const ports = [...(await freePorts(700)), ...(await freePorts(700))];
  expect(new Set(ports).size).toBe(1400);
});

test("freePorts returns no port that another running process has chosen", async () => {
  const ours = await freePorts(700);
  const script = `console.log(JSON.stringify(await (await import("${PORTS}")).freePorts(3000)))`;
  const theirs: number[] = JSON.parse(execFileSync(process.execPath, ["-e", script]).toString());
  expect(theirs.filter((port) => ours.includes(port))).toEqual([]);
});

test("freePorts skips ports in use", async () => {
  const [first = 0] = await freePorts(1);
  take(first + 1);
  take(first + 2);
  const ports = await freePorts(2);
  expect(ports).not.toContain(first + 1);
  expect(ports).not.toContain(first + 2);
});

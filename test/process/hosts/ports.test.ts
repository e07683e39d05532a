// Free ports for the hosts, and starts during which a chosen port is taken.

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { freePorts, LOOPBACK } from "../../../host/network/ports.ts";
import { type ProcessesOptions, startProcesses } from "../../../host/workerd/processes.ts";
import { workerSource } from "./echo-source.ts";

const PORTS = new URL("../../../host/network/ports.ts", import.meta.url);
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

/** Starts two controllers while the first port that is chosen for them is taken; returns the chosen and the final ports. */
async function startWhilePortIsTaken(
  options: Partial<ProcessesOptions>,
): Promise<{ readonly picked: readonly number[]; readonly got: readonly number[] }> {
  const dataPath = mkdtempSync(join(tmpdir(), "quorate-ports-"));
  const picked: number[] = [];
  try {
    const processes = await startProcesses({
      dataPath,
      workerSource,
      controllerIds: [1, 2],
      choosePorts: async (count) => {
        const ports = await freePorts(count);
        if (picked.length === 0) take(ports[0]!);
        picked.push(...ports);
        return ports;
      },
      ...options,
    });
    const got = processes.controllers.flatMap((one) => [
      one.kafkaPort,
      one.httpPort,
      one.voterPort,
    ]);
    await processes.close();
    return { picked, got };
  } finally {
    rmSync(dataPath, { recursive: true });
  }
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

test("controller processes start on other ports when a chosen one is taken", async () => {
  const { picked, got } = await startWhilePortIsTaken({});
  expect(picked).toHaveLength(12);
  expect(new Set(picked).size).toBe(12);
  expect([...got].sort()).toEqual(picked.slice(6).sort());
});

test("the start fails when a port that the caller has specified is in use", async () => {
  const kafkaPorts = await freePorts(2);
  take(kafkaPorts[1]!);
  const started = startWhilePortIsTaken({ kafkaPorts });
  await expect(started).rejects.toThrow(
    /^Cannot start controller 2: .*\n.*"kafka-\d+".*Address already in use/,
  );
});

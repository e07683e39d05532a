// The host with one workerd process per controller, with killed, suspended and restarted processes.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type ControllerProcess,
  type Processes,
  startProcesses,
} from "../../../cli/hosts/processes.ts";
import { call, EchoClient, eventually, frameOf, TIMEOUT_MS } from "./echo-client.ts";
import { workerSource } from "./echo-source.ts";

const dataPath = mkdtempSync(join(tmpdir(), "quorate-processes-"));
const lines: string[] = [];
let processes: Processes;
let first: ControllerProcess;
let second: ControllerProcess;

interface Outcome {
  outcome: string;
}

function callPeer(voterId: number, text: string, timeoutMs = TIMEOUT_MS): Promise<Outcome> {
  return call(first.baseUrl, 1, { kind: "call-peer", voterId, timeoutMs, text });
}

beforeAll(async () => {
  const onLine = (_id: number, line: string) => lines.push(line);
  processes = await startProcesses({ dataPath, workerSource, onLine });
  [first, second] = processes.controllers as [ControllerProcess, ControllerProcess];
});

afterAll(async () => {
  await processes.close();
  rmSync(dataPath, { recursive: true });
});

test("the gateway of each process reaches every controller", async () => {
  for (const { id, baseUrl } of processes.controllers) {
    await call(baseUrl, id, { kind: "put", key: "id", value: String(id) });
  }
  for (const { baseUrl } of processes.controllers) {
    for (const { id } of processes.controllers) {
      expect(await call(baseUrl, id, { kind: "get", key: "id" })).toEqual({
        value: String(id),
      });
    }
  }
  expect((await callPeer(3, "hello")).outcome).toBe("3 heard hello");
});

test("each controller process accepts Kafka connections on its own port", async () => {
  const client = await EchoClient.open(second.kafkaPort);
  client.socket.write(frameOf("hello"));
  expect(await client.texts(1)).toEqual(["hello"]);
  client.socket.destroy();
});

test("requests to a killed controller process fail without a timeout, and succeed after its restart", async () => {
  await callPeer(2, "hello");
  await call(second.baseUrl, 2, { kind: "put", key: "k", value: "kept" });
  const pending = callPeer(2, "never");
  await eventually(
    () => callPeer(2, "hello"),
    ({ outcome }) => outcome === "2 heard hello",
  );
  const killedPid = second.pid;
  await second.kill();
  expect(second.pid).toBeNull();
  const rejected = await pending;
  expect(rejected.outcome).toBe("failed: the peer closed the link");
  const down = await callPeer(2, "hello");
  expect(down.outcome).toMatch(/^failed: (?!no response in)/);
  await second.restart();
  expect(second.pid).not.toBe(killedPid);
  expect((await callPeer(2, "hello")).outcome).toBe("2 heard hello");
  expect(await call(second.baseUrl, 2, { kind: "get", key: "k" })).toEqual({ value: "kept" });
});

test("a request to a suspended controller process times out, and its late response is ignored", async () => {
  second.stop();
  const paused = await callPeer(2, "hello", 100);
  expect(paused.outcome).toBe("failed: no response in 100 ms");
  second.cont();
  expect((await callPeer(2, "hello")).outcome).toBe("2 heard hello");
});

test("a restarted process starts its controller without a request", async () => {
  await second.restart();
  const stats = await call<{ events: number }>(second.baseUrl, 2, { kind: "stats" });
  // This call is one event; the rest came from the connection that woke the controller.
  expect(stats.events).toBeGreaterThan(1);
});

test("a request to an unknown controller fails", async () => {
  expect((await callPeer(7, "hello")).outcome).toBe("failed: no controller 7 in this deployment");
});

test("controller processes print nothing unexpected", () => {
  expect(lines).toEqual([]);
});

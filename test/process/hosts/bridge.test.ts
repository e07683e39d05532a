// `quorate bridge` forwards TCP connections over WebSockets, and closes both sides together.

import { on, once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { type Bridge, startBridge } from "../../../host/bridge/bridge.ts";
import { freePorts } from "../../../host/ports.ts";
import { type SingleProcess, startSingleProcess } from "../../../host/workerd/single-process.ts";
import { APIS } from "../../../src/protocol/apis.ts";
import { ECHO_HEADER } from "../../../workers/controller/connections/websocket-connection.ts";
import { call, EchoClient, frameOf } from "./echo-client.ts";
import { workerSource } from "./echo-source.ts";

const dataPath = mkdtempSync(join(tmpdir(), "quorate-bridge-"));
const lines: string[] = [];
let controller: SingleProcess;
let bridge: Bridge;
let ports: number[];

beforeAll(async () => {
  const [httpPort = 0, kafkaPort = 0] = await freePorts(2);
  const kafkaPorts = new Map([[1, kafkaPort]]);
  controller = await startSingleProcess({ dataPath, workerSource, httpPort, kafkaPorts });
  ports = await freePorts(1);
  bridge = await startBridge({
    url: controller.baseUrl,
    ports: new Map(ports.map((port, index) => [index + 1, port])),
    print: (line) => lines.push(line),
  });
});

afterAll(async () => {
  await bridge.close();
  await controller.kill();
  rmSync(dataPath, { recursive: true });
});

test("quorate bridge forwards frames in order, independent of how TCP splits them", async () => {
  const client = await EchoClient.open(ports[0]!);
  const bytes = Buffer.concat([frameOf("one"), frameOf(""), frameOf("three"), frameOf("4")]);
  for (const cut of [0, 1, 5, 9, bytes.length - 1]) {
    client.socket.write(bytes.subarray(0, cut));
    client.socket.write(bytes.subarray(cut));
    expect(await client.texts(4)).toEqual(["one", "", "three", "4"]);
  }
  client.socket.destroy();
});

test("a new voter takes over the port of a removed one without interrupting the heartbeats on it", async () => {
  const [leaderPort = 0, reusedPort = 0] = await freePorts(2);
  const voters = new Map([[1, leaderPort]]);
  const own = await startBridge({ url: controller.baseUrl, ports: voters, print: () => {} });
  onTestFinished(own.close);
  await own.follow(voters, [reusedPort]);
  const send = async (client: EchoClient, apiKey: number) => {
    const request = String.fromCharCode(0, apiKey);
    client.socket.write(frameOf(request));
    expect(await client.texts(1)).toEqual([request]);
  };
  const heartbeats = await EchoClient.open(reusedPort);
  const fetches = await EchoClient.open(reusedPort);
  await send(heartbeats, APIS.apiVersions.key);
  await send(heartbeats, APIS.brokerHeartbeat.key);
  await send(fetches, APIS.fetch.key);

  const closed = once(fetches.socket, "close");
  await own.follow(new Map([...voters, [2, reusedPort]]), [reusedPort]);
  await closed;
  await send(heartbeats, APIS.brokerHeartbeat.key);
});

test("quorate bridge applies backpressure in both directions", async () => {
  const client = await EchoClient.open(ports[0]!);
  client.socket.pause();
  const large = "z".repeat(100_000);
  // More than the 4 MiB of unconfirmed responses that close a connection.
  for (let sent = 0; sent < 120; sent += 1) client.socket.write(frameOf(large));
  client.socket.resume();
  const texts = await client.texts(120);
  expect(texts.every((text) => text === large)).toBe(true);
  client.socket.destroy();
});

test("quorate bridge closes each side when the other one closes", async () => {
  const stats = () => call<{ connections: number }>(controller.baseUrl, 1, { kind: "stats" });
  await expect.poll(stats).toMatchObject({ connections: 0 });
  const client = await EchoClient.open(ports[0]!);
  client.socket.write(frameOf("hello"));
  await client.texts(1);
  expect((await stats()).connections).toBe(1);
  client.socket.write(frameOf("close"));
  await client.closed;
  await expect.poll(stats).toMatchObject({ connections: 0 });
});

test("quorate bridge prints one line when a controller becomes unreachable, and one when it is reachable again", async () => {
  const open = await EchoClient.open(ports[0]!);
  open.socket.write(frameOf("hello"));
  await open.texts(1);
  await controller.kill();
  await open.closed;
  lines.length = 0;
  for (let attempt = 0; attempt < 3; attempt += 1) {
    const refused = await EchoClient.open(ports[0]!);
    await refused.closed;
  }
  expect(lines).toHaveLength(1);
  expect(lines[0]).toContain("controller 1 is unreachable");
  await controller.restart();
  const client = await EchoClient.open(ports[0]!);
  client.socket.write(frameOf("hello again"));
  expect(await client.texts(1)).toEqual(["hello again"]);
  expect(lines[1]).toBe("controller 1 is reachable again");
  client.socket.destroy();
});

test("a controller answers empty messages with one text at a time", async () => {
  const socket = await openWebSocket();
  const messages = on(socket, "message");
  for (let round = 0; round < 2; round++) {
    for (const bytes of [Buffer.alloc(0), Buffer.alloc(0), frameOf("hello")]) socket.send(bytes);
    const [text, isBinary] = (await messages.next()).value!;
    expect(isBinary).toBe(false);
    expect((await messages.next()).value).toEqual([frameOf("hello"), true]);
    socket.send(String(text));
  }
  socket.close();
});

async function openWebSocket(): Promise<WebSocket> {
  const headers = { [ECHO_HEADER]: "true" };
  const socket = new WebSocket(`${controller.baseUrl}/controllers/1/kafka`, { headers });
  await once(socket, "open");
  return socket;
}

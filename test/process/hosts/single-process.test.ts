// The host of `quorate start`: all controllers in one workerd process, with Kafka connections over
// TCP.

import { on, once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { freePorts } from "../../../host/ports.ts";
import { type SingleProcess, startSingleProcess } from "../../../host/workerd/single-process.ts";
import {
  MAX_MESSAGE_BYTES,
  MAX_SMALL_MESSAGES,
} from "../../../workers/controller/connections/message-limits.ts";
import {
  VOTERS_CHANGED,
  VOTERS_HEADER,
} from "../../../workers/controller/connections/websocket-connection.ts";
import { call, EchoClient, frameOf, TIMEOUT_MS } from "./echo-client.ts";
import { workerSource } from "./echo-source.ts";

const dataPath = mkdtempSync(join(tmpdir(), "quorate-single-"));
let ports: number[];
let host: SingleProcess;

function startHost(): Promise<SingleProcess> {
  const [httpPort, ...kafka] = ports;
  const kafkaPorts = new Map(kafka.map((port, index) => [index + 1, port]));
  return startSingleProcess({ dataPath, httpPort: httpPort!, kafkaPorts, workerSource });
}

beforeAll(async () => {
  ports = await freePorts(4);
  host = await startHost();
});

afterAll(async () => {
  await host.kill();
  rmSync(dataPath, { recursive: true });
});

test("a controller handles frames in order, however TCP splits them", async () => {
  const client = await EchoClient.open(ports[1]!);
  const bytes = Buffer.concat([frameOf("one"), frameOf(""), frameOf("three"), frameOf("4")]);
  for (const cut of [0, 1, 5, 9, bytes.length - 1]) {
    client.socket.write(bytes.subarray(0, cut));
    client.socket.write(bytes.subarray(cut));
    expect(await client.texts(4)).toEqual(["one", "", "three", "4"]);
  }
  client.socket.destroy();
});

test("a controller handles a frame that is larger than the read buffer", async () => {
  const client = await EchoClient.open(ports[1]!);
  const large = "x".repeat(600_000);
  client.socket.write(frameOf(large));
  const [text] = await client.texts(1);
  expect(text === large).toBe(true);
  client.socket.destroy();
});

test("responses to many connections arrive in order, after their storage writes", async () => {
  const clients = await Promise.all(Array.from({ length: 16 }, () => EchoClient.open(ports[1]!)));
  const rounds = Array.from({ length: 20 }, (_, round) => ["stored", `${round}`]);
  const frames = async () => {
    return (await call<{ frames: number }>(host.baseUrl, 1, { kind: "stats" })).frames;
  };
  const before = await frames();
  for (const round of rounds) {
    for (const { socket } of clients) socket.write(Buffer.concat(round.map(frameOf)));
    const texts = await Promise.all(clients.map((client) => client.texts(2)));
    expect(texts).toEqual(clients.map(() => round));
  }
  expect((await frames()) - before).toBe(16 * 20);
  for (const { socket } of clients) socket.destroy();
});

test("a controller receives the client address of TCP and WebSocket connections", async () => {
  const stats = () => call<{ hosts: string[] }>(host.baseUrl, 3, { kind: "stats" });
  expect((await stats()).hosts).toEqual([]);
  const client = await EchoClient.open(ports[3]!);
  client.socket.write(frameOf("hello"));
  await client.texts(1);
  expect((await stats()).hosts).toEqual(["127.0.0.1"]);
  const upgrade = connect(ports[0]!, "127.0.0.1");
  upgrade.write(
    "GET /controllers/3/kafka HTTP/1.1\r\nHost: controller\r\nUpgrade: websocket\r\n" +
      "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\nQuorate-Client-Host: 2001:db8::7\r\n" +
      "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n",
  );
  const [answer] = await once(upgrade, "data");
  expect(String(answer)).toContain("101 Switching Protocols");
  expect((await stats()).hosts).toEqual(["127.0.0.1", "2001:db8::7"]);
  client.socket.destroy();
  upgrade.destroy();
  await expect.poll(stats).toMatchObject({ hosts: [] });
});

async function openWebSocket(headers = {}): Promise<WebSocket> {
  const socket = new WebSocket(`ws://127.0.0.1:${ports[0]}/controllers/1/kafka`, { headers });
  onTestFinished(() => socket.terminate());
  await once(socket, "open");
  return socket;
}

test("a WebSocket has no compression, and carries any number of small requests in turn", async () => {
  const socket = await openWebSocket();
  expect(socket.extensions).toBe("");
  for (let i = 0; i <= MAX_SMALL_MESSAGES; i++) {
    socket.send(frameOf("a"));
    expect((await once(socket, "message"))[0]).toEqual(frameOf("a"));
  }
});

test.each([
  [1, MAX_MESSAGE_BYTES + 1, "a message has more than 1048576 bytes"],
  [MAX_SMALL_MESSAGES + 1, 0, "too many small messages"],
])("a WebSocket is closed after %i messages of %i bytes", async (count, bytes, expected) => {
  const socket = await openWebSocket();
  for (let i = 0; i < count; i++) socket.send(Buffer.alloc(bytes));
  const [code, reason] = await once(socket, "close");
  expect([code, String(reason)]).toEqual([1008, expected]);
});

test("a client that keeps sending on a closed WebSocket is disconnected, and others are served", async () => {
  const other = await openWebSocket();
  const socket = new WebSocket(other.url);
  const [[response]] = await Promise.all([once(socket, "upgrade"), once(socket, "open")]);
  // The library would answer the close frame.
  const tcp = response.socket.removeAllListeners("data").resume();
  const emptyText = Buffer.from("818000000000", "hex");
  tcp.write(Buffer.concat(Array(100).fill(emptyText)));
  await new Promise((resolve) => tcp.once("close", resolve));
  other.send(frameOf("a"));
  expect((await once(other, "message"))[0]).toEqual(frameOf("a"));
});

test("a WebSocket carries a large request in pieces of the size that the bridge sends", async () => {
  const socket = await openWebSocket();
  const frame = frameOf("x".repeat(600_000));
  for (let at = 0; at < frame.length; at += 65_536) socket.send(frame.subarray(at, at + 65_536));
  expect(frame.equals((await once(socket, "message"))[0])).toBe(true);
});

test("the effect voters-changed reaches a bridge before the responses, and a log line does not", async () => {
  const socket = await openWebSocket({ [VOTERS_HEADER]: "true" });
  const messages = on(socket, "message");
  socket.send(frameOf("log voters"));
  expect((await messages.next()).value).toEqual([frameOf("log voters"), true]);
  socket.send(frameOf("change voters"));
  expect((await messages.next()).value).toEqual([Buffer.from(VOTERS_CHANGED), false]);
  expect((await messages.next()).value).toEqual([frameOf("change voters"), true]);
});

test("each Kafka port belongs to one controller", async () => {
  const client = await EchoClient.open(ports[2]!);
  client.socket.write(frameOf("stored"));
  await client.texts(1);
  const connections = (id: number) =>
    call<{ connections: number }>(host.baseUrl, id, { kind: "stats" });
  expect((await connections(2)).connections).toBe(1);
  expect((await connections(3)).connections).toBe(0);
  client.socket.destroy();
  await expect.poll(() => connections(2)).toMatchObject({ connections: 0 });
});

test("a controller can close a connection, and idle connections do not affect others", async () => {
  const silent = await EchoClient.open(ports[1]!);
  const halfFrame = await EchoClient.open(ports[1]!);
  halfFrame.socket.write(Buffer.from([0x7f, 0xff, 0xff, 0xff, 1]));
  const client = await EchoClient.open(ports[1]!);
  client.socket.write(frameOf("close"));
  await client.closed;
  const other = await EchoClient.open(ports[1]!);
  other.socket.write(frameOf("still here"));
  expect(await other.texts(1)).toEqual(["still here"]);
  for (const { socket } of [silent, halfFrame, other]) socket.destroy();
});

test("a client that does not read gets backpressure, and other clients are served", async () => {
  const greedy = await EchoClient.open(ports[1]!);
  greedy.socket.pause();
  const chunk = frameOf("y".repeat(100_000));
  for (let sent = 0; sent < 200; sent += 1) greedy.socket.write(chunk);
  const other = await EchoClient.open(ports[1]!);
  other.socket.write(frameOf("still here"));
  expect(await other.texts(1)).toEqual(["still here"]);
  expect(greedy.socket.writableLength).toBeGreaterThan(0);
  greedy.socket.resume();
  expect(await greedy.texts(200)).toHaveLength(200);
  greedy.socket.destroy();
  other.socket.destroy();
});

test.each(["throw-after-put", "read"] as const)(
  "an exception in %s rolls back the storage, closes the connections and restarts the object",
  async (kind) => {
    await call(host.baseUrl, 3, { kind: "put", key: "k", value: "before" });
    const client = await EchoClient.open(ports[3]!);
    client.socket.write(frameOf("hello"));
    await client.texts(1);
    const failed = await call<{ error: string }>(host.baseUrl, 3, {
      kind,
      key: "k",
      value: "after",
    });
    expect(failed.error).toContain("told to throw");
    await client.closed;
    expect(await call(host.baseUrl, 3, { kind: "get", key: "k" })).toEqual({ value: "before" });
    const again = await EchoClient.open(ports[3]!);
    again.socket.write(frameOf("hello"));
    expect(await again.texts(1)).toEqual(["hello"]);
    again.socket.destroy();
  },
);

test("a peer request gets a response, fails when the peer aborts, or times out", async () => {
  const callPeer = (text: string, timeoutMs = TIMEOUT_MS) =>
    call<{ outcome: string }>(host.baseUrl, 1, {
      kind: "call-peer",
      voterId: 2,
      timeoutMs,
      text,
    });
  expect((await callPeer("hello")).outcome).toBe("2 heard hello");
  const late = await callPeer("never", 60);
  expect(late.outcome).toBe("failed: no response in 60 ms");
  const pending = callPeer("never");
  await expect.poll(() => callPeer("hello")).toMatchObject({ outcome: "2 heard hello" });
  await call(host.baseUrl, 2, { kind: "throw-after-put", key: "k", value: "v" });
  const rejected = await pending;
  expect(rejected.outcome).toBe("failed: the peer closed the link");
  expect((await callPeer("hello")).outcome).toBe("2 heard hello");
});

test("the host sends a tick at the node's deadline", async () => {
  const reply = await call(host.baseUrl, 1, { kind: "tick-after", waitMs: 30 });
  expect(reply).toEqual({ hasTicked: true });
});

test("the storage of a controller survives a restart of the host", async () => {
  await call(host.baseUrl, 2, { kind: "put", key: "k", value: "kept" });
  await host.kill();
  host = await startHost();
  expect(await call(host.baseUrl, 2, { kind: "get", key: "k" })).toEqual({ value: "kept" });
});

/** The bridge on slow and broken links. The test acts as the gateway, and controls the timers. */

import { on, once } from "node:events";
import { createServer } from "node:http";
import { connect, type Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { type WebSocket, WebSocketServer } from "ws";
import { RECONNECT_WAIT_MS, startBridge } from "../../../host/bridge/bridge.ts";
import { MAX_SILENCE_MS } from "../../../host/bridge/keep-alive.ts";
import { UNUSED_TIMEOUT_MS } from "../../../host/bridge/link.ts";
import { OVERDUE_MS } from "../../../host/bridge/local-connection.ts";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { withLengthPrefix } from "../../../src/protocol/frame-splitter.ts";
import { CLIENT_ENDED_CODE } from "../../../workers/controller/websocket-connection.ts";

/** Close codes of RFC 6455. */
const NO_CODE = 1005;
const NO_CLOSE_FRAME = 1006;

beforeEach(() => {
  vi.useFakeTimers({
    toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance"],
  });
});
afterEach(() => void vi.useRealTimers());

const frameOf = (text: string) => withLengthPrefix(Buffer.from(text));
const nextText = async (remote: WebSocket) =>
  String((await once(remote, "message"))[0].subarray(4));
const closeCode = async (remote: WebSocket) => (await once(remote, "close"))[0];
/** Resolves when the bridge has handled the end. */
const end = (socket: Socket) => once(socket.end(), "close");
/** Resolves when the bridge has read all that was sent before. */
async function roundTrip(remote: WebSocket): Promise<void> {
  remote.ping();
  await once(remote, "pong");
}

async function start() {
  const [httpPort = 0, port = 0, otherPort = 0] = await freePorts(3);
  const gateway = createServer();
  const upgrades = on(gateway, "upgrade");
  const server = new WebSocketServer({ noServer: true });
  await once(gateway.listen(httpPort, LOOPBACK), "listening");
  const lines: string[] = [];
  const bridge = await startBridge({
    url: `http://${LOOPBACK}:${httpPort}`,
    ports: new Map([
      [1, port],
      [2, otherPort],
    ]),
    print: (line) => lines.push(line),
  });
  onTestFinished(() => bridge.close().then(() => void gateway.close()));
  const send = (text: string, to = port): Socket => {
    const socket = connect(to, LOOPBACK).on("error", () => {});
    socket.write(frameOf(text));
    return socket.resume();
  };
  /** Sends a request on a new connection. Its handshake hangs until `accept` is called. */
  const begin = async (text: string, to = port) => {
    const socket = send(text, to);
    const [request, stream, head] = (await upgrades.next()).value;
    stream.on("error", () => {});
    onTestFinished(() => void stream.destroy());
    const accept = () =>
      new Promise<WebSocket>((resolve) => server.handleUpgrade(request, stream, head, resolve));
    return { socket, accept };
  };
  /** Returns a connection whose request waits at the controller. */
  const open = async (to = port) => {
    const { socket, accept } = await begin("request", to);
    const remote = await accept();
    await nextText(remote);
    return { socket, remote };
  };
  return { bridge, lines, otherPort, send, begin, open };
}

test.each(["end", "resetAndDestroy"] as const)(
  "the bridge reports a client that has closed its socket with %s()",
  async (close) => {
    const { socket, remote } = await (await start()).open();
    const timers = vi.getTimerCount();
    socket[close]();
    while (vi.getTimerCount() === timers) await nextTurn();
    vi.advanceTimersByTime(RECONNECT_WAIT_MS);
    expect(await closeCode(remote)).toBe(CLIENT_ENDED_CODE);
  },
);

test("the bridge does not report a client that connects again, even to another controller", async () => {
  const { open, otherPort } = await start();
  const { socket, remote } = await open();
  await end(socket);
  await open(otherPort);
  vi.advanceTimersByTime(RECONNECT_WAIT_MS);
  expect(await closeCode(remote)).toBe(NO_CODE);
});

test("the bridge does not report a client while an earlier connection waits for its handshake", async () => {
  const { open, begin } = await start();
  const { socket, remote } = await open();
  await begin("waiting");
  await end(socket);
  vi.advanceTimersByTime(RECONNECT_WAIT_MS);
  expect(await closeCode(remote)).toBe(NO_CODE);
});

test("the bridge does not report a client that gives up an overdue request", async () => {
  const { socket, remote } = await (await start()).open();
  const code = closeCode(remote);
  vi.advanceTimersByTime(OVERDUE_MS);
  await end(socket);
  vi.advanceTimersByTime(RECONNECT_WAIT_MS);
  expect(await code).toBe(NO_CODE);
});

test("the bridge does not report a connection that it closes because the port has another voter", async () => {
  const { bridge, open, otherPort } = await start();
  const { socket, remote } = await open(otherPort);
  const code = closeCode(remote);
  await Promise.all([once(socket, "close"), bridge.follow(new Map([[3, otherPort]]), [])]);
  vi.advanceTimersByTime(RECONNECT_WAIT_MS);
  expect(await code).toBe(NO_CODE);
});

test("a bridge that stops reports no client and prints nothing", async () => {
  const { bridge, open, begin, lines } = await start();
  const code = closeCode((await open()).remote);
  await begin("waiting");
  await bridge.close();
  expect([await code, lines]).toEqual([NO_CLOSE_FRAME, []]);
});

test("a handshake that is too slow for one connection serves the one that waits by then", async () => {
  const { begin } = await start();
  const first = await begin("given up");
  await end(first.socket);
  await begin("second");
  expect(await nextText(await first.accept())).toBe("second");
});

test("a WebSocket that has opened too late serves the next connection without a handshake", async () => {
  const { begin, send } = await start();
  const first = await begin("given up");
  await end(first.socket);
  const remote = await first.accept();
  await roundTrip(remote);
  send("second");
  expect(await nextText(remote)).toBe("second");
});

test("an unused WebSocket is closed after 10 s", async () => {
  const first = await (await start()).begin("given up");
  await end(first.socket);
  const remote = await first.accept();
  for (let passedMs = 0; passedMs < UNUSED_TIMEOUT_MS; passedMs += 1000) {
    await roundTrip(remote);
    vi.advanceTimersByTime(1000);
  }
  expect(await closeCode(remote)).toBe(NO_CODE);
});

test("a handshake that hangs does not delay a later connection", async () => {
  const { begin } = await start();
  await begin("hanging");
  const second = await begin("second");
  expect(await nextText(await second.accept())).toBe("second");
});

test("the bridge disconnects a broker from a controller that has been silent for 5 s, without a report", async () => {
  const { open, lines } = await start();
  const { socket, remote } = await open();
  const code = closeCode(remote);
  vi.advanceTimersByTime(MAX_SILENCE_MS);
  await once(socket, "close");
  expect(await code).toBe(NO_CLOSE_FRAME);
  expect(lines).toEqual([
    expect.stringMatching(/^controller 1 is unreachable: \S+ no response for 5 s\./),
  ]);
});

test("the bridge waits for a slow response while the controller answers its empty messages", async () => {
  const { socket, remote } = await (await start()).open();
  for (let probes = 0; probes < 20; probes++) {
    vi.advanceTimersByTime(MAX_SILENCE_MS / 2);
    expect(await once(remote, "message")).toEqual([Buffer.alloc(0), true]);
    remote.send("alive");
    await once(remote, "message");
  }
  remote.send(frameOf("response"));
  expect(await once(socket, "data")).toEqual([Buffer.from(frameOf("response"))]);
});

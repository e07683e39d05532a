/** The bridge on slow and broken links. The test acts as the gateway, and controls the timers. */

import { on, once } from "node:events";
import { createServer } from "node:http";
import { connect, type Socket } from "node:net";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { type WebSocket, WebSocketServer } from "ws";
import { startBridge } from "../../../host/bridge/bridge.ts";
import { MAX_SILENCE_MS } from "../../../host/bridge/keep-alive.ts";
import { UNUSED_TIMEOUT_MS } from "../../../host/bridge/link.ts";
import { freePorts, LOOPBACK } from "../../../host/ports.ts";
import { withLengthPrefix } from "../../../src/protocol/frame-splitter.ts";
import { openListener } from "../../harness/network/open-listener.ts";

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
    const [request, stream, head] = (await upgrades.next()).value!;
    stream.on("error", () => {});
    onTestFinished(() => void stream.destroy());
    const accept = () =>
      new Promise<WebSocket>((resolve) => server.handleUpgrade(request, stream, head, resolve));
    return { socket, stream, accept };
  };
  /** Returns a connection whose request waits at the controller. */
  const open = async (to = port) => {
    const { socket, accept } = await begin("request", to);
    const remote = await accept();
    await nextText(remote);
    return { socket, remote };
  };
  /** Returns a connection on which the controller has had the listener of broker 11 checked. */
  const watched = async () => {
    const [{ socket, remote }, listener] = [await open(), await openListener()];
    const request = { brokerId: 11, epoch: 5, addresses: [listener], isSuspected: false };
    remote.send(`check ${JSON.stringify(request)}`);
    expect(String((await once(remote, "message"))[0])).toBe("listeners 11 5 open");
    return { socket, remote, listener };
  };
  /** The path and the first message of the next WebSocket. */
  const nextReport = async () => {
    const [request, stream, head] = (await upgrades.next()).value!;
    const text = await new Promise((resolve) =>
      server.handleUpgrade(request, stream, head, (remote) => remote.once("message", resolve)),
    );
    return `${request.url}: ${text}`;
  };
  return { bridge, lines, send, begin, open, watched, nextReport };
}

test.each([
  ["end", true, ["listeners 11 5 closed"]],
  ["resetAndDestroy", true, ["listeners 11 5 closed"]],
  ["end", false, []],
] as const)(
  "after %s() of a broker whose listener has closed (%s), the bridge sends %j and closes the WebSocket",
  async (close, hasCrashed, expected) => {
    const { socket, remote, listener } = await (await start()).watched();
    const texts: string[] = [];
    remote.on("message", (text) => texts.push(String(text)));
    if (hasCrashed) listener.close();
    socket[close]();
    expect([await closeCode(remote), texts]).toEqual([NO_CODE, expected]);
  },
);

test("the bridge tells every voter of a broker that crashes with the active controller", async () => {
  const { watched, nextReport } = await start();
  const { socket, remote, listener } = await watched();
  remote.terminate();
  await once(socket, "close");
  listener.close();
  expect([await nextReport(), await nextReport()].sort()).toEqual([
    "/controllers/1/kafka: listeners 11 5 closed",
    "/controllers/2/kafka: listeners 11 5 closed",
  ]);
});

test("the bridge ignores an invalid request for a check", async () => {
  const { socket, remote } = await (await start()).open();
  for (const text of ["check {", "check null", "check {}"]) remote.send(text);
  await roundTrip(remote);
  socket.end();
  expect(await closeCode(remote)).toBe(NO_CODE);
});

test("a bridge that stops prints nothing", async () => {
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

test("a handshake that fails after a later one has succeeded does not make the controller unreachable", async () => {
  const { begin, open, lines } = await start();
  const [timedOut, reset] = [await begin("first"), await begin("second")];
  vi.advanceTimersByTime(9000);
  const { remote } = await open();
  await Promise.all([once(reset.socket, "close"), reset.stream.destroy()]);
  vi.advanceTimersByTime(1000);
  await once(timedOut.socket, "close");
  await roundTrip(remote);
  expect(lines).toEqual([]);
  const later = await begin("third");
  await Promise.all([once(later.socket, "close"), later.stream.destroy()]);
  expect(lines).toEqual([expect.stringMatching(/^controller 1 is unreachable: /)]);
});

test("the bridge disconnects a broker from a controller that has been silent for 5 s", async () => {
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

test("the bridge names a limit of the Cloudflare account", async () => {
  const { lines, begin } = await start();
  const { socket, stream } = await begin("request");
  const body = "error code: 1027";
  stream.end(`HTTP/1.1 429 Too Many Requests\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
  await once(socket, "close");
  await expect
    .poll(() => lines.at(-1))
    .toMatch(
      / Free plan's daily requests .* See \S+#when-you-reach-a-limit\. The bridge keeps trying/,
    );
});
